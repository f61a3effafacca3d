import { KafkaError } from "@moldau/base";
import type { MirroredPartitionStatus, MirroredTopicStatus, MirrorStatus } from "@moldau/extensions";
import type { MirroredPartitionState } from "@moldau/contracts";
import {
  groupsOfMirror,
  handoverOf,
  isReadOnly,
  type MetadataImage,
  type Mirror,
  MIRROR_TASKS,
  mirrorNotesOf,
  mirrorReviewOf,
  mirrorSourceOf,
  mirrorStopOf,
  type TopicOfMirror,
  topicsOfMirror,
} from "@moldau/metadata";
import type { LocalCluster, PartitionRef } from "../local-cluster";
import { partitionsOf } from "../mirrored-partitions";
import { credentialNotes } from "../source/stored-source";
import { damageNotes } from "./damage-notes";

type Lag = Pick<MirrorStatus, "lagRecords" | "lagSeconds">;

/** Builds a mirror's status from the metadata and the local leaders, so that it is available without the source. */
export async function describeMirror(
  local: LocalCluster,
  mirror: Mirror,
  includesPartitions = false,
): Promise<MirrorStatus> {
  const { image } = local;
  const {
    // These three fields are internal, and are not part of the status.
    connectionId: _connectionId,
    hasClaimedAcls: _hasClaimedAcls,
    returnedMs: _returnedMs,
    promotion,
    bootstrap,
    ...shown
  } = mirror;
  const all = topicsOfMirror(image, mirror.name).sort((a, b) => (a.topic.name < b.topic.name ? -1 : 1));
  const states = await local.describe(
    all.flatMap(({ topic, mirrored }) => (isReadOnly(mirrored) ? partitionsOf(topic) : [])),
  );
  // `states` has the partitions of all read-only topics in one list, from which each topic takes its own.
  let next = 0;
  const topics = all.map((each) => {
    const count = isReadOnly(each.mirrored) ? each.topic.partitions.length : 0;
    const own = states.slice(next, next + count);
    next += count;
    return topicStatus(image, each, own);
  });
  const isNotable = ({ stop, problem }: MirroredPartitionStatus) => includesPartitions || stop || problem;
  return {
    ...shown,
    bootstrap: [...bootstrap],
    ...(promotion && {
      promotion: {
        id: promotion.id,
        state: promotion.state,
        reasons: promotion.reasons,
        pauseMs: promotion.pauseMs,
        topics: promotion.topics,
      },
    }),
    review: mirrorReviewOf(image, mirror.name),
    ...totalOf(topics),
    bytesPerSecond: states.reduce((sum, { bytesPerSecond }) => sum + bytesPerSecond, 0),
    topics: topics.map((topic) => ({ ...topic, partitions: topic.partitions.filter(isNotable) })),
    groups: [...groupsOfMirror(image, mirror.name)]
      .map(([groupId, { state }]) => ({ groupId, state }))
      .sort((a, b) => (a.groupId < b.groupId ? -1 : 1)),
    notes: [
      ...MIRROR_TASKS.flatMap((task) => mirrorNotesOf(image, mirror.name, task)),
      ...damageNotes(local, mirror),
      ...credentialNotes(mirror.name, mirrorSourceOf(image, mirror.name)),
    ],
  };
}

/** `states` is empty for a topic that this cluster has taken over, which has no lag. */
function topicStatus(
  image: MetadataImage,
  { topic, mirrored: { sourceTopicId, state } }: TopicOfMirror,
  states: readonly MirroredPartitionState[],
): MirroredTopicStatus {
  const partitions = partitionsOf(topic).map((ref, i) => partitionStatus(image, ref, states[i]));
  const lags = partitions.slice(0, states.length).map(({ endOffset, sourceEndOffset, lagSeconds }) => {
    const lagRecords = endOffset === null || sourceEndOffset === null ? null : Math.max(0, sourceEndOffset - endOffset);
    return { lagRecords, lagSeconds };
  });
  return { name: topic.name, sourceTopicId, state, partitionCount: partitions.length, ...totalOf(lags), partitions };
}

function partitionStatus(
  image: MetadataImage,
  ref: PartitionRef,
  state: MirroredPartitionState | undefined,
): MirroredPartitionStatus {
  const unknown = { partition: ref.partition, endOffset: null, sourceEndOffset: null, lagSeconds: null };
  const stop = mirrorStopOf(image, ref);
  const handover = handoverOf(image, ref);
  if (state === undefined) return { ...unknown, handover: handover && { ...handover, stop } };
  if (state.errorCode !== KafkaError.NONE)
    return { ...unknown, stop, problem: "Its leader in this cluster is unavailable." };
  const { highWatermark, sourceEndOffset, lagMs, problem } = state;
  return {
    ...unknown,
    endOffset: highWatermark,
    ...(sourceEndOffset >= 0 && { sourceEndOffset, lagSeconds: lagMs / 1000 }),
    ...(stop ? { stop } : problem !== "" && { problem }),
  };
}

function totalOf(lags: readonly Lag[]): Lag {
  const total = (key: keyof Lag, add: (a: number, b: number) => number) =>
    lags.some((lag) => lag[key] === null) ? null : lags.reduce((sum, lag) => add(sum, lag[key]!), 0);
  return { lagRecords: total("lagRecords", (a, b) => a + b), lagSeconds: total("lagSeconds", Math.max) };
}
