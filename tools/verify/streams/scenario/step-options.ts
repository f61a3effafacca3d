// The options of a step, like java/Step.java.
import { type KStream, type KTable, Serdes, type UntilTimeLimit } from "@moldau/streams";
import type { Text } from "./functions";
import type { Step, Store, Suppression } from "./scenario";

/** Keys can be null at run time, whatever these types say. */
export type Stream = KStream<string, Text>;
export type Table = KTable<string, Text>;
export type StepOf<Operation> = Step & Operation;

export const TEXT = { key: Serdes.string, value: Serdes.nullable(Serdes.string) };

export const nameOf = (step: Step): string => `step${step.id}`;
export const optionalName = (step: Step): string | undefined => (step.named ? nameOf(step) : undefined);

export function storeOf(step: Step, { caching, logging, retentionMs, historyMs }: Store) {
  const options = { name: `store${step.id}`, logging, retentionMs, historyRetentionMs: historyMs, ...TEXT };
  // Java ignores the cache of a versioned store, and Moldau rejects it.
  return { ...options, caching: caching && historyMs === undefined };
}

export function timeLimitOf(step: Step, { timeLimitMs, recordsMax }: Suppression): UntilTimeLimit {
  return { name: `suppress${step.id}`, timeLimitMs: timeLimitMs!, recordsMax };
}
