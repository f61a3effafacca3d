import type { Given } from "./given";

const FACTORS = [
  "offsets.topic.replication.factor",
  "transaction.state.log.replication.factor",
  "default.replication.factor",
];

/** Whether a setting asks for more replicas than one broker can hold. */
export function asksForReplicas({ settings }: Given): boolean {
  return FACTORS.some((key) => Number(settings.get(key)) > 1);
}
