// Keeps the target's retention from deleting restored records unnoticed.
import type { ConfigEntry } from "@moldau/client";
import { OWN_SOURCE } from "../configs";
import { filesOf, type SavedTopic } from "../format/snapshot";

/** A backup saves these keys unless they had Kafka's built-in values. */
const BUILT_IN = { "cleanup.policy": "delete", "retention.ms": "604800000", "retention.bytes": "-1" };
const UNITS_MS = new Map([
  ["log.retention.hours", 3_600_000],
  ["log.retention.minutes", 60_000],
]);

/**
 * A saved topic without these keys had Kafka's built-in values. Returns those that it needs as its own settings, because the
 * target's defaults would keep fewer records.
 */
export function protectingConfigs(
  entries: readonly ConfigEntry[],
  isGiven: (key: string) => boolean,
): Record<string, string> {
  const keepsLess = (key: string): boolean => {
    const inherited = entries
      .find(({ name }) => name === key)
      ?.synonyms.find(({ source, value }) => source !== OWN_SOURCE.topic && value !== null);
    if (!inherited) return false;
    if (key === "cleanup.policy") return inherited.value!.includes("compact");
    const limit = Number(inherited.value) * (UNITS_MS.get(inherited.name) ?? 1);
    return limit >= 0 && (key === "retention.bytes" || limit < Number(BUILT_IN["retention.ms"]));
  };
  return Object.fromEntries(Object.entries(BUILT_IN).filter(([key]) => !isGiven(key) && keepsLess(key)));
}

/** Whether the topic has records that are older than the retention in `configs`. */
export function isExpiring(topic: SavedTopic, configs: Readonly<Record<string, string>>): boolean {
  const config = { ...BUILT_IN, ...configs };
  const retentionMs = config["cleanup.policy"].includes("delete") ? Number(config["retention.ms"]) : -1;
  return retentionMs >= 0 && filesOf([topic]).some((file) => file.oldestTimestampMs < Date.now() - retentionMs);
}
