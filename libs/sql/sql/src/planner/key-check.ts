// Reports the records of a source whose keys are not where the plan assumes them. Such a record is still processed, in its own partition.
import { BoundedMap, partitionOfKey } from "@moldau/base";
import type { Row } from "@moldau/rows";
import { type InputRecord, inspectKeys, toBytes } from "@moldau/topology";
import type { Source } from "../catalog";
import type { PlanContext } from "./context";
import type { Keying, Stream, StreamFlow } from "./flow";
import type { KeyCheck } from "./logical/nodes";
import { keyRowOf } from "./record-rows";

/** How many recent keys are remembered. The tasks of a query on one server share that memory. */
const RECENT_KEYS_MAX = 10_000;
const KEY_CHARACTERS_MAX = 256;
const UNVERIFIED =
  "The keys are not in the partitions of their hashes, and are too many or too long to compare. If one is in two partitions, the results are wrong.";

/** The partition that the hash of a key gives. The serdes of keys in stores and internal topics are synchronous. */
export function partitionOf({ serde }: Keying, key: Row, topic: string, partitionCount: number): number {
  const data = serde.serialize(key, { topic, isKey: true }) as Uint8Array | string | null;
  return data === null ? 0 : partitionOfKey(toBytes(data), partitionCount);
}

/**
 * Adds a step that checks the partition of each key. With "hash", it must be the partition of the key's hash. With
 * "onePartition", it must be the one in which the key was seen before. The 1st, 10th and 100th misplaced record are logged,
 * and so on.
 */
export function checkKeys(
  { stream, keying }: StreamFlow,
  { topic }: Source,
  check: KeyCheck,
  context: PlanContext,
): Stream {
  const report = (problem: string, { partition, offset }: InputRecord): void => {
    const message = `${problem} To repartition topic ${topic}, drop the query and create it again, without moldau.key.placement = 'murmur2'.`;
    context.log?.({ stage: "processing", message, topic, partition, offset, isKept: true, isMisplaced: true });
  };
  const recent = new BoundedMap<string, number>(RECENT_KEYS_MAX);
  // Keys that are all in the partitions of their hashes need not be remembered.
  let areHashed = true;
  let hasReportedUnverified = false;
  const expectedOf = (key: Row, record: InputRecord, partitionCount: number): number => {
    if (check === "hash") return partitionOf(keying, key, topic, partitionCount);
    const { partition } = record;
    const data = keying.serde.serialize(key, { topic, isKey: true }) as Uint8Array | string | null;
    if (data === null) return partition;
    const text = typeof data === "string" ? data : context.environment.toText(data, "latin1");
    const earlier = recent.get(text);
    if (earlier !== undefined) return earlier;
    const isLong = text.length > KEY_CHARACTERS_MAX;
    areHashed &&= partitionOfKey(record.key!, partitionCount) === partition;
    const cannotRememberAll = isLong || recent.size >= RECENT_KEYS_MAX;
    if (!areHashed && !hasReportedUnverified && cannotRememberAll) {
      hasReportedUnverified = true;
      report(UNVERIFIED, record);
    }
    if (!isLong) recent.set(text, partition);
    return partition;
  };
  let misplacedCount = 0;
  let nextReport = 1;
  return inspectKeys(stream, (key, record, partitionCount) => {
    const row = keyRowOf(key);
    if (row === null || partitionCount === 1 || row.every((value) => value === null)) return;
    const expected = expectedOf(row, record, partitionCount);
    // With another partitioner, most records are misplaced.
    if (expected === record.partition || ++misplacedCount < nextReport) return;
    nextReport *= 10;
    report(
      `The query expects this key in partition ${expected}, so its results may be wrong (misplaced records so far: ${misplacedCount}).`,
      record,
    );
  });
}
