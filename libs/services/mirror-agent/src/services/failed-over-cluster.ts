// After a failover, the mirrored topics and offsets may be from slightly different moments, which can make the state of a query
// or connector inconsistent. A restore from a backup has the same problem, so this file describes the cluster in the form that
// the restore's check takes. `exact` is the period during which the source had exactly the local content, and `completeMs` the
// time up to which the copy is complete.
import { addTo, readCleanupPolicy } from "@moldau/base";
import { decompress } from "@moldau/compression";
import {
  belongsToSource,
  copiedConfigsOf,
  groupsOfMirror,
  mirrorStopOf,
  type TopicImage,
  topicsOfMirror,
  workloadsOf,
} from "@moldau/metadata";
import { offsetKeyOf } from "@moldau/mirror";
import {
  batchesOf,
  isControl,
  isTransactional,
  lastOffset,
  readControlMarker,
  readRecords,
} from "@moldau/record-batch";
import {
  NEVER,
  overlapOf,
  type RestoredCluster,
  type RestoredGroup,
  type RestoredTopic,
  type TextRecord,
  textRecordOf,
} from "@moldau/workloads";
import { localOffsetsOf } from "../groups/local-groups";
import type { OffsetHistory } from "../groups/offset-history";
import type { LocalCluster } from "../local-cluster";
import { notYet } from "../mirror-error";
import { partitionsOf } from "../mirrored-partitions";
import type { Session } from "../session";
import { readHere, succeeded } from "../supervise/compare-logs";

const READ_BYTES = 1024 * 1024;

/** @throws MirrorError if a coordinator is unavailable */
export async function describeFailedOver({ local, name }: Session, history: OffsetHistory): Promise<RestoredCluster> {
  const topics = new Map<string, RestoredTopic>();
  for (const { topic, mirrored } of topicsOfMirror(local.image, name)) {
    const isDeleted = mirrorStopOf(local.image, { topicId: topic.id, partition: 0 })?.kind === "deleted";
    if (mirrored.savedFrom === undefined && !isDeleted)
      topics.set(
        topic.name,
        await describeTopic(local, topic, mirrored.hasCaughtUp ? mirrored.completeAtMs : -Infinity),
      );
  }
  const groups = new Map<string, RestoredGroup>();
  for (const [groupId, entry] of groupsOfMirror(local.image, name)) {
    if (entry.isShareGroup || !belongsToSource(entry)) continue;
    const here = await localOffsetsOf(local, { groupId, isShareGroup: false });
    const copied = new Map(here.map((each) => [offsetKeyOf(each), each.offset]));
    const { offsets = here, exact = NEVER } = history.of(groupId) ?? {};
    groups.set(groupId, {
      exact,
      committedMs: exact.fromMs,
      offsets: offsets.map((each) => ({ ...each, isAhead: each.offset > (copied.get(offsetKeyOf(each)) ?? -1) })),
    });
  }
  return {
    topics,
    groups,
    records: workloadsOf(local.image),
    read: (topic) => readCommitted(local, local.image.topicsByName.get(topic)!),
  };
}

/** A leader that has started after the loss of the source knows only `storedCompleteMs`. */
async function describeTopic(local: LocalCluster, topic: TopicImage, storedCompleteMs: number): Promise<RestoredTopic> {
  const { image, context } = local;
  const refs = partitionsOf(topic);
  const nowMs = context.clock.nowMs();
  const states = await local.describe(refs);
  const partitions = states.map(({ end, sourceEndOffset, completeAgeMs, unchangedMs }, i) => {
    if (end === undefined || mirrorStopOf(image, refs[i]!)) return { exact: NEVER, completeMs: -Infinity };

    const isKnown = completeAgeMs >= 0 && unchangedMs !== undefined;
    const completeMs = isKnown ? nowMs - completeAgeMs : storedCompleteMs;
    return {
      exact: isKnown && sourceEndOffset === end.endOffset ? { fromMs: nowMs - unchangedMs, toMs: completeMs } : NEVER,
      completeMs,
    };
  });
  return {
    name: topic.name,
    partitions: refs.length,
    isCompacted: readCleanupPolicy(copiedConfigsOf(image, topic.id)["cleanup.policy"]).compacts,
    isEmpty: states.every(({ end }) => end?.endOffset === 0),
    isCopied: true,
    exact: overlapOf(partitions.map(({ exact }) => exact)),
    completeMs: partitions.reduce((least, { completeMs }) => Math.min(least, completeMs), Infinity),
    // The source may have accepted records after the last fetch.
    keepsOffsets: false,
  };
}

/** Reads a topic as `read_committed` would, except that a transaction's records are returned at its commit marker. */
async function* readCommitted(local: LocalCluster, topic: TopicImage): AsyncGenerator<TextRecord> {
  for (const partition of partitionsOf(topic)) {
    const { logStartOffset, highWatermark } = succeeded((await local.describe([partition]))[0]);
    const undecided = new Map<number, TextRecord[][]>();
    for (let fetchOffset = logStartOffset; fetchOffset < highWatermark;) {
      const bytes = await readHere(local, partition, { fetchOffset, maxBytes: READ_BYTES });
      if (bytes.length === 0) throw notYet(`${topic.name} cannot be read now`);
      for (const { header, position } of batchesOf(bytes)) {
        const { attributes, producerId } = header;
        fetchOffset = lastOffset(header) + 1;
        if (isControl(attributes)) {
          if (readControlMarker(bytes, position, header)?.kind === "commit")
            yield* undecided.get(producerId)?.flat() ?? [];
          undecided.delete(producerId);
          continue;
        }
        const records = readRecords(bytes, position, decompress).map(({ key, value, timestamp }) =>
          textRecordOf({ key, value, timestampMs: timestamp }),
        );
        if (!isTransactional(attributes)) yield* records;
        else addTo(undecided, producerId, records);
      }
    }
  }
}
