// Checks of arguments. Errors for invalid calls have the same messages as in kafkajs, because they have no code by which programs could tell them apart.
import type { OffsetToCommit } from "@moldau/client";
import { KafkaJSNonRetriableError, type Offsets, type TopicPartitionOffset } from "./api";

/** The offsets that stand for the start and the end of a partition. */
export const EARLIEST = -2;
export const LATEST = -1;

export function ensure(condition: unknown, message: string): asserts condition {
  if (!condition) throw new KafkaJSNonRetriableError(message);
}

export function isString(value: unknown): boolean {
  return typeof value === "string";
}

export function ensureArray(value: unknown, what: string): void {
  ensure(Array.isArray(value), `Invalid ${what} ${String(value)}`);
}

export function ensureTopic(topic: unknown): void {
  ensure(topic && isString(topic), `Invalid topic ${String(topic)}`);
}

/** Returns NaN unless the value is a safe integer, as a number, a bigint or digits. */
export function integerOf(value: unknown): number {
  const number = Number(value);
  return value !== null && value !== "" && Number.isSafeInteger(number) ? number : NaN;
}

export function readOffset(given: TopicPartitionOffset & { metadata?: unknown }, offsetMin = 0): OffsetToCommit {
  const { topic, metadata = null } = given;
  const [partition, offset] = [integerOf(given.partition), integerOf(given.offset)];
  ensureTopic(topic);
  ensure(partition >= 0, `Invalid partition, expected a number received ${given.partition}`);
  ensure(!Number.isNaN(offset), `Invalid offset, expected a long received ${given.offset}`);
  ensure(offset >= offsetMin, "Offset must not be a negative number");
  ensure(
    metadata === null || typeof metadata === "string",
    `Invalid offset metadata, expected string or null, received ${String(metadata)}`,
  );
  return { topic, partition, offset, metadata };
}

export function readOffsets({ topics }: Offsets): OffsetToCommit[] {
  ensureArray(topics, "topics array");
  return topics.flatMap(({ topic, partitions }) => partitions.map((each) => readOffset({ topic, ...each }, EARLIEST)));
}
