import type { Given } from "./given";

const OFFSETS = "offsets.topic.replication.factor";
const TRANSACTIONS = "transaction.state.log.replication.factor";
const MIN_ISR = "transaction.state.log.min.isr";
const KAFKA_DEFAULT = 3;

/** The replication of the internal topics that the user has not set, for a cluster with this number of brokers. */
export function internalTopicSettings({ settings }: Given, brokers: number): [string, string][] {
  const replicas = settings.get(OFFSETS) ?? String(Math.min(KAFKA_DEFAULT, brokers));
  const minIsr = Number(settings.get(TRANSACTIONS) ?? replicas) >= KAFKA_DEFAULT ? "2" : "1";
  const defaults: [string, string][] = [
    [OFFSETS, replicas],
    [TRANSACTIONS, replicas],
    [MIN_ISR, minIsr],
  ];
  return defaults.filter(([key]) => !settings.has(key));
}

/** Whether a setting asks for more replicas than one broker can hold. */
export function asksForReplicas({ settings }: Given): boolean {
  return [OFFSETS, TRANSACTIONS, "default.replication.factor"].some((key) => Number(settings.get(key)) > 1);
}
