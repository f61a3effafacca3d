import type { ConfigEntry } from "@moldau/client";

/** `ConfigSource` of values that are set for a topic, for all brokers, for client metrics or for a group. */
export const OWN_SOURCE = { topic: 1, broker: 3, "client-metrics": 7, group: 8, "broker-logger": 6 };
/** Keys that decide which records a topic keeps. A topic takes them along, also if it has them from its brokers. */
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

/** Without passwords, which a cluster does not hand out. */
export function valuesOf(entries: readonly ConfigEntry[]): Record<string, string> {
  return Object.fromEntries(entries.flatMap(({ name, value }) => (value === null ? [] : [[name, value]])));
}

/** A restore brings back topics as they were, so topic policies must not reject them. */
export const AS_RESTORE = { ignorePolicies: true };
