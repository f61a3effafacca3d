import type { Given } from "./given";

const FACTORS = [
  "offsets.topic.replication.factor",
  "transaction.state.log.replication.factor",
  "default.replication.factor",
];

/** The number of brokers that the replication factors of the settings need. */
export function brokersNeeded({ settings }: Given): number {
  return Math.max(...FACTORS.map((key) => Number(settings.get(key)) || 1), 1);
}
