// The records that make a partition of `__share_group_state` agree with the restored partitions.
import type { Uuid } from "@moldau/base";
import { type EncodedRecord, type ShareRecord, type ShareRecords, shareRecords } from "@moldau/protocol";
import type { LoggedRecord } from "./committed-records";
import type { Corrections, CutOffset } from "./group-corrections";

type Update = ShareRecords["ShareUpdate"]["value"];

/** Returns undefined for a partition that the restored cluster does not have. */
type EndOf = (topicId: Uuid, partition: number) => { topic: string; endOffset: number } | undefined;

/**
 * Discards the delivery state of offsets after the end of each partition, because new records get these offsets and would
 * count as acknowledged. The snapshot and its updates are written again, each cut to the end. Source: KIP-932.
 */
export async function shareCorrections(
  log: AsyncIterable<readonly LoggedRecord[]>,
  endOf: EndOf,
): Promise<Corrections> {
  const records: EncodedRecord[] = [];
  const cutOffsets: CutOffset[] = [];
  const groups = new Set<string>();
  for (const history of await historiesOf(log)) {
    const { key } = history[0]!;
    groups.add(key.groupId);
    const end = endOf(key.topicId, key.partition);
    if (end === undefined) {
      records.push(shareRecords.write("ShareSnapshot", key, null));
      continue;
    }
    const reached = history.reduce((highest, { value }) => Math.max(highest, reachOf(value!)), -1);
    if (reached <= end.endOffset) continue;
    for (const { name, value } of history) records.push(shareRecords.write(name, key, cut(value!, end.endOffset)));
    const { groupId: group, partition } = key;
    cutOffsets.push({ group, topic: end.topic, partition, from: reached, to: end.endOffset });
  }
  return { records, cutOffsets, groups };
}

/** For each share-partition, its latest snapshot and the updates after it. */
async function historiesOf(log: AsyncIterable<readonly LoggedRecord[]>): Promise<Iterable<ShareRecord[]>> {
  const histories = new Map<string, ShareRecord[]>();
  for await (const records of log) {
    for (const { key, value } of records) {
      const decoded = shareRecords.read(key, value);
      if (decoded === null) continue;
      const id = `${decoded.key.topicId}:${decoded.key.partition}:${decoded.key.groupId}`;
      if (decoded.value === null) histories.delete(id);
      else if (decoded.name === "ShareSnapshot" && !(decoded.value.isPartial && histories.has(id))) {
        // When it is written again, it has to replace the uncut state.
        histories.set(id, [{ ...decoded, value: { ...decoded.value, isPartial: false } }]);
      } else histories.get(id)?.push(decoded);
    }
  }
  return histories.values();
}

/** The offset after the last one that a record describes. */
function reachOf({ startOffset, stateBatches }: Update): number {
  return stateBatches.reduce((highest, { lastOffset }) => Math.max(highest, lastOffset + 1), startOffset);
}

function cut<T extends Update>(value: T, endOffset: number): T {
  return {
    ...value,
    startOffset: Math.min(value.startOffset, endOffset),
    // Unknown. The leader counts again when it loads the state.
    deliveryCompleteCount: -1,
    stateBatches: value.stateBatches
      .filter(({ firstOffset }) => firstOffset < endOffset)
      .map((batch) => ({ ...batch, lastOffset: Math.min(batch.lastOffset, endOffset - 1) })),
  };
}
