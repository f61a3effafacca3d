import { fieldsOf, KafkaError } from "@moldau/base";
import type { OffsetToCommit } from "./api";
import { KafkaClientError } from "./client-error";
import type { TopicPartition } from "./topic-partition";

/**
 * Reads a non-negative integer, also from a string or a bigint, which other clients use for offsets. Returns undefined
 * otherwise.
 */
export function wholeNumberOf(given: unknown): number | undefined {
  const isDigits = typeof given === "bigint" || (typeof given === "string" && /^\d+$/.test(given));
  const number = isDigits ? Number(given) : given;
  return typeof number === "number" && Number.isSafeInteger(number) && number >= 0 ? number : undefined;
}

/** A partition that the program names in `call`. @throws KafkaClientError */
export function readPartition(call: string, given: TopicPartition): TopicPartition {
  const partition = wholeNumberOf(given?.partition);
  if (typeof given?.topic === "string" && partition !== undefined) return { topic: given.topic, partition };
  const shown = `${String(given?.topic)} and ${String(given?.partition)}`;
  throw refusal(`${call}: expected { topic, partition } with a name and a whole number, not ${shown}`);
}

/** Validates offsets to commit, because an invalid one would move the group to a wrong position. @throws KafkaClientError */
export function readOffsets(call: string, given: readonly OffsetToCommit[]): OffsetToCommit[] {
  if (!Array.isArray(given)) throw refusal(`${call}: expected a list of { topic, partition, offset }`);
  return given.map((each: OffsetToCommit) => {
    const at = readPartition(call, each);
    // Kafka stores a negative offset as "no offset"; `assignment()` reports -1 for a position that is not known yet.
    const offset = Number.isSafeInteger(each.offset) ? each.offset : wholeNumberOf(each.offset);
    if (offset === undefined) throw refusal(`${call}: an offset is a whole number, not ${String(each.offset)}`);
    return { ...fieldsOf(each, ["leaderEpoch", "metadata"]), ...at, offset };
  });
}

function refusal(what: string): KafkaClientError {
  return new KafkaClientError(what, KafkaError.INVALID_REQUEST);
}
