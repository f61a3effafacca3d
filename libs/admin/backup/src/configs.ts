import type { ConfigEntry } from "@moldau/client";

/** For each type of resource, the `ConfigSource` of the values that are set on the resource itself. `broker` means all brokers. */
export const OWN_SOURCE = { topic: 1, broker: 3, "client-metrics": 7, group: 8, "broker-logger": 6 };
/** Keys that decide which records a topic keeps. A backup stores them even if the topic inherits them from the brokers. */
const INHERITED = [
  "cleanup.policy",
  "retention.ms",
  "retention.bytes",
  "delete.retention.ms",
  "min.compaction.lag.ms",
  "message.timestamp.type",
  "max.message.bytes",
];

/** The entries that a backup keeps. Throttles belong to a reassignment of the cluster that they were set in. */
export function ownEntries(type: keyof typeof OWN_SOURCE, entries: readonly ConfigEntry[]): ConfigEntry[] {
  const isTiered = entries.some(({ name, value }) => name === "remote.storage.enable" && value === "true");
  const inherited = isTiered ? [...INHERITED, "local.retention.ms", "local.retention.bytes"] : INHERITED;
  return entries
    .filter(({ name, source, isDefault }) => source === OWN_SOURCE[type] || (!isDefault && inherited.includes(name)))
    .filter(({ name }) => !name.includes(".replication.throttled."));
}

/** Returns the values by name. Sensitive values are omitted, because the cluster returns null for them. */
export function valuesOf(entries: readonly ConfigEntry[]): Record<string, string> {
  return Object.fromEntries(entries.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])));
}

/** A restore brings back topics as they were, so topic policies must not reject them. */
export const AS_RESTORE = { ignorePolicies: true };
