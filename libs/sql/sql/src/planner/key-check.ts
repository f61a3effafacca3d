// Reports the records of a source whose keys are not where the plan assumes them. Such a record is still processed, in its own partition.
import { BoundedMap, partitionOfKey } from "@moldau/base";
import type { Row } from "@moldau/rows";
import { inspectKeys, toBytes } from "@moldau/topology";
import type { Source } from "../catalog";
import type { PlanContext } from "./context";
import type { Keying, Stream, StreamFlow } from "./flow";
import type { KeyCheck } from "./logical/nodes";
import { keyRowOf } from "./record-rows";

/** The tasks of a query on one server share them. */
const RECENT_KEYS_MAX = 10_000;
const KEY_CHARACTERS_MAX = 256;

/** The partition that the hash of a key gives. The serdes of keys in stores and internal topics are synchronous. */
export function partitionOf({ serde }: Keying, key: Row, topic: string, partitionCount: number): number {
  const data = serde.serialize(key, { topic, isKey: true }) as Uint8Array | string | null;
  return data === null ? 0 : partitionOfKey(toBytes(data), partitionCount);
}

export function checkKeys(
  { stream, keying }: StreamFlow,
  { topic }: Source,
  check: KeyCheck,
  context: PlanContext,
): Stream {
  const recent = new BoundedMap<string, number>(RECENT_KEYS_MAX);
  const expectedOf = (key: Row, partition: number, partitionCount: number): number => {
    if (check === "hash") return partitionOf(keying, key, topic, partitionCount);
    const data = keying.serde.serialize(key, { topic, isKey: true }) as Uint8Array | string | null;
    if (data === null || data.length > KEY_CHARACTERS_MAX) return partition;
    const id = typeof data === "string" ? data : context.environment.toText(data, "latin1");
    const earlier = recent.get(id);
    if (earlier === undefined) recent.set(id, partition);
    return earlier ?? partition;
  };
  let count = 0;
  let nextReport = 1;
  return inspectKeys(stream, (key, { partition, offset }, partitionCount) => {
    const row = keyRowOf(key);
    if (row === null || partitionCount === 1 || row.every((value) => value === null)) return;
    const expected = expectedOf(row, partition, partitionCount);
    // With another partitioner, most records are misplaced.
    if (expected === partition || ++count < nextReport) return;
    nextReport *= 10;
    const message =
      `The query expects this key in partition ${expected}, so its results may be wrong (misplaced records so far: ${count}). ` +
      `To repartition topic ${topic}, drop the query and create it again, without moldau.key.placement = 'murmur2'.`;
    context.log?.({ stage: "processing", message, topic, partition, offset, isKept: true });
  });
}
