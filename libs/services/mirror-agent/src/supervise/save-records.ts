// In a failback or a return to standby, a local topic must become a copy of the source's again, but may have records that the
// source lacks. The topic is "frozen" (closed to writes) first. This file finds where the two logs diverge, at the latest at
// the "handover" (the offset of the takeover), and saves the later records in a separate topic. The topic is then truncated
// there or, if that is not safe, replaced. Every step follows from the logs and the metadata, so any gateway can continue it.
import { KafkaError, readCleanupPolicy } from "@moldau/base";
import { hasStateTopicName, type MirrorHandover } from "@moldau/extensions";
import {
  bucketClaimOf,
  ConfigResourceType,
  mirroredTopicOf,
  partitionChangesOf,
  type SourceTopic,
  type TopicImage,
  topicsOfMirror,
  workloadsOf,
} from "@moldau/metadata";
import { afterFetch, positionAt } from "@moldau/mirror";
import { batchesOf, isControl, lastOffset } from "@moldau/record-batch";
import { APPEND_BYTES_MAX, appendPieces } from "../copy/append-pieces";
import type { PartitionRef } from "../local-cluster";
import { MirrorError, notYet } from "../mirror-error";
import { type NamedPartition, partitionsOf } from "../mirrored-partitions";
import type { Session } from "../session";
import { differsAt, readAtSource, readHere, succeeded } from "./compare-logs";
import { truncateTopic } from "./truncate-topic";

/** A topic with more partitions is replaced instead of truncated, because all truncation offsets are one value in the metadata. */
const TRUNCATED_PARTITIONS_MAX = 1_500;
/** Services check every 5 seconds whether they are on a standby. */
const SERVICE_STOP_MS = 12_000;
/** A transaction with the default timeout of a minute has been aborted by then. */
const TRANSACTION_END_MS = 90_000;
/** How long a read waits for records that may first have to be downloaded from the bucket. */
const DOWNLOAD_MS = 2_000;
const SAMPLE_BYTES = 64 * 1024;

interface Range {
  readonly from: number;
  readonly to: number;
  /** The offset at which the two logs diverge; undefined if they have nothing in common. */
  readonly commonEnd: number | undefined;
}

export interface FrozenTopic {
  readonly topic: TopicImage;
  readonly atSource: SourceTopic;
  readonly handovers: readonly MirrorHandover[];
  /** The cluster that has taken the topic over at `handovers`. */
  readonly copyIs: "here" | "at-source";
}

/** Does the next step. @throws MirrorError if it has to wait */
export async function saveRecords(session: Session, frozen: FrozenTopic): Promise<void> {
  const { local, name } = session;
  const { topic, atSource } = frozen;
  if (mirroredTopicOf(local.image, topic.id)?.truncationOffsets) return truncateTopic(session, topic.id, atSource);
  const savedTopic = () => topicsOfMirror(local.image, name).find(({ mirrored }) => mirrored.savedFrom === topic.id);
  // The topic for the saved records does not exist at first. It is "sealing" when they are copied, and finally "owned".
  const state = savedTopic()?.mirrored.state;
  if (state === "sealing" || mayHaveRunningService(session, topic)) return;

  const ranges = await unmirroredRanges(session, frozen);
  // The local log can continue as the copy if it is intact, and has a common beginning with that of the source.
  const staysInPlace =
    frozen.handovers.length > 0 &&
    topic.partitions.length <= atSource.leaderEpochs.length &&
    ranges.every((range) => range === undefined || range.commonEnd !== undefined) &&
    !(await isDamaged(session, topic)) &&
    !(await lacksHistory(session, frozen));
  if (staysInPlace && state === undefined && ranges.every((range) => range === undefined))
    return local.change(name, { kind: "adopt-topic", topicId: topic.id });
  if (state === "owned" || (state === undefined && !(await hasRecordsIn(session, topic, ranges)))) {
    const offsets = staysInPlace ? truncationOffsets(session, frozen, ranges) : [];
    await local.change(name, { kind: "plan-truncation", topicId: topic.id, offsets });
    return truncateTopic(session, topic.id, atSource);
  }
  await local.change(name, { kind: "add-saved-topic", topicId: topic.id });
  const topicId = savedTopic()!.topic.id;
  for (const [partition, range] of ranges.entries()) {
    if (range) await copyRange(session, { from: { topicId: topic.id, partition }, to: { topicId, partition } }, range);
  }
  await local.change(name, { kind: "seal-saved-topic", topicId });
}

/** Returns the offset of each partition; -1 if nothing is removed. Empty if the topic has to be replaced. */
function truncationOffsets(
  session: Session,
  { topic, atSource, handovers }: FrozenTopic,
  ranges: readonly (Range | undefined)[],
): number[] {
  const { image } = session.local;
  if (ranges.length > TRUNCATED_PARTITIONS_MAX) return [];
  const own = image.configs(ConfigResourceType.TOPIC, topic.name);
  const policies = [own.get("cleanup.policy"), atSource.configs["cleanup.policy"]];
  const isCompacted = policies.some((policy) => readCleanupPolicy(policy).compacts);
  if (!isCompacted && bucketClaimOf(image) === undefined) return ranges.map((range) => range?.commonEnd ?? -1);
  // A replica knows only its own compactions, and not those of a replica from which it was rebuilt.
  const hasSameReplicas = mirroredTopicOf(image, topic.id)!.partitionChanges === partitionChangesOf(topic);
  if (isCompacted && (!hasSameReplicas || feedsLocalState(session, topic))) return [];
  // The cleaner and the bucket's indexes have used the outcomes of the open transactions, which may differ at the source.
  const offsets = ranges.map((range, i) => {
    if (range === undefined) return -1;
    return range.commonEnd === handovers[i]?.endOffset ? handovers[i]?.stableOffset : undefined;
  });
  return offsets.every((offset) => offset !== undefined) ? offsets : [];
}

/** Services and applications discard what they have built from a compacted topic only if its id changes. */
function feedsLocalState({ local, mirror }: Session, { name }: TopicImage): boolean {
  if (name.startsWith("_") || name === mirror.options.schemaTopic || hasStateTopicName(name)) return true;
  return workloadsOf(local.image).some(({ kind, inputs, outputs, stateTopics }) => {
    if (stateTopics.includes(name)) return true;
    return (kind === "streams" || kind === "query") && [...inputs, ...outputs].includes(name);
  });
}

/**
 * A service that has not noticed the freeze would start the connectors or queries that it finds in the copy. Its running
 * queries would report the truncation or replacement of their topics as a loss.
 */
function mayHaveRunningService(session: Session, topic: TopicImage): boolean {
  return (
    frozenForMs(session, topic) < SERVICE_STOP_MS &&
    workloadsOf(session.local.image).some(({ kind, inputs, outputs, stateTopics }) =>
      kind === "query"
        ? [...inputs, ...outputs, ...stateTopics].includes(topic.name)
        : (kind === "sql" || kind === "connect") && stateTopics.includes(topic.name),
    )
  );
}

function frozenForMs({ local: { image, context } }: Session, { id }: TopicImage): number {
  return context.clock.nowMs() - (mirroredTopicOf(image, id)?.frozenMs ?? 0);
}

/** Returns false if the ranges have only control records, as after a takeover without writes. */
async function hasRecordsIn(
  { local }: Session,
  { id: topicId }: TopicImage,
  ranges: readonly (Range | undefined)[],
): Promise<boolean> {
  for (const [partition, range] of ranges.entries()) {
    if (range === undefined || range.from >= range.to) continue;
    const batches = [
      ...batchesOf(
        await readHere(
          local,
          { topicId, partition },
          { fetchOffset: range.from, maxBytes: SAMPLE_BYTES, maxWaitMs: DOWNLOAD_MS },
        ),
      ),
    ];
    const isWhole = batches.some(({ header }) => lastOffset(header) + 1 >= range.to);
    if (!isWhole || batches.some(({ header }) => !isControl(header.attributes))) return true;
  }
  return false;
}

/**
 * Whether a leader reports damage in its log of the topic. A power failure can leave a gap inside a log. A copy that
 * continued at the log's end would never fill it.
 */
async function isDamaged({ local }: Session, { id, partitions }: TopicImage): Promise<boolean> {
  for (const leaderId of new Set(partitions.map(({ leader }) => leader))) {
    const { dirs } = await local.context.peers.broker(leaderId).describeLogDirs({ topicIds: [id] }, local.call());
    const led = dirs
      .flatMap(({ replicas }) => replicas)
      .filter((each) => partitions[each.partition]?.leader === leaderId);
    if (led.some(({ damageState }) => damageState !== undefined)) return true;
  }
  return false;
}

/** Whether this cluster has deleted records that the source retains, as a rehearsal may. A copy only grows at its end. */
async function lacksHistory({ local, source }: Session, { topic, atSource }: FrozenTopic): Promise<boolean> {
  const partitions = partitionsOf(topic);
  const [states, starts] = await Promise.all([local.describe(partitions), source.offsets(partitions, "start")]);
  const retentionMs = readCleanupPolicy(atSource.configs["cleanup.policy"]).deletes
    ? Number(atSource.configs["retention.ms"])
    : -1;
  const expiredMs = retentionMs >= 0 ? local.context.clock.nowMs() - retentionMs : -Infinity;
  for (const [i, partition] of partitions.entries()) {
    const [start, { logStartOffset }] = [starts[i]!, succeeded(states[i])];
    if (logStartOffset === 0) continue;
    if (typeof start === "string") throw notYet(start);
    if (logStartOffset <= start) continue;
    // The clusters delete expired segments at different times.
    const [last] = batchesOf(
      await readAtSource(source, partition, { fetchOffset: logStartOffset - 1, maxBytes: 1, maxWaitMs: DOWNLOAD_MS }),
    );
    if (last === undefined || last.header.maxTimestamp > expiredMs) return true;
  }
  return false;
}

/** Returns the offsets of each partition that the source lacks, or has aborted; undefined if there are none. */
async function unmirroredRanges(
  session: Session,
  { topic, handovers, copyIs }: FrozenTopic,
): Promise<(Range | undefined)[]> {
  const { local } = session;
  const partitions = partitionsOf(topic);
  const states = await local.describe(partitions);
  if (states.some(({ errorCode, highWatermark, logEndOffset }) => errorCode !== 0 || highWatermark < logEndOffset))
    throw notYet("some of its partitions have no leader, or records that are not committed yet");
  if (states.some(({ lastStableOffset, highWatermark }) => lastStableOffset < highWatermark)) {
    const message =
      "it has open transactions, which have to end or time out. Those that moldau txn find-hanging lists never do; end them with moldau txn abort";
    throw frozenForMs(session, topic) < TRANSACTION_END_MS ? notYet(message) : new MirrorError(message);
  }
  const askEnds = async (leaderId: number, own: typeof partitions) => {
    const asked = own.map(({ topicId, partition }) => {
      return { topicId, partition, currentLeaderEpoch: -1, leaderEpoch: handovers[partition]?.lastEpoch ?? -1 };
    });
    return (await local.context.peers.broker(leaderId).epochEnds({ replicaId: -1, partitions: asked }, local.call()))
      .partitions;
  };
  const ends = await local.atLeaders<(typeof partitions)[number], { errorCode: number; endOffset: number }>(
    partitions,
    askEnds,
    () => ({ errorCode: KafkaError.LEADER_NOT_AVAILABLE, endOffset: -1 }),
  );
  const ranges: (Range | undefined)[] = [];
  for (const [i, { logStartOffset, logEndOffset: to }] of states.entries()) {
    const { endOffset = 0, stableOffset = 0 } = handovers[i] ?? {};
    const epochEnd = succeeded(ends[i]).endOffset;
    // Later epochs prove nothing, because both clusters may have used them.
    const commonEnd = Math.min(endOffset, to, epochEnd < 0 ? Infinity : epochEnd);
    // If the logs differ even before `commonEnd`, the point of divergence is unknown, so all records are saved.
    const differs =
      (await differsAt(session, partitions[i]!, { offset: commonEnd - 1, copyIs })) ||
      (commonEnd === logStartOffset && (await isWithinBatch(session, partitions[i]!, commonEnd)));
    const from = Math.max(logStartOffset, differs ? 0 : Math.min(stableOffset, commonEnd));
    ranges.push(differs || to > commonEnd ? { from, to, commonEnd: differs ? undefined : commonEnd } : undefined);
  }
  return ranges;
}

/**
 * Whether the source's batch with this offset begins before it. DeleteRecords can raise a log start offset into a batch,
 * and a log that then loses its records ends there. A copy appends whole batches, so it cannot continue that log.
 */
async function isWithinBatch({ source }: Session, partition: NamedPartition, offset: number): Promise<boolean> {
  if (offset === 0) return false;
  // A wait would delay the failback for each partition that retention has emptied in both clusters.
  const [first] = batchesOf(await readAtSource(source, partition, { fetchOffset: offset, maxBytes: 1 }));
  return first !== undefined && first.header.baseOffset < offset;
}

/** Resolves when the range is committed in the other partition, at the same offsets. */
async function copyRange(
  session: Session,
  { from, to }: Record<"from" | "to", PartitionRef>,
  range: Range,
): Promise<void> {
  const { local, name, signal } = session;
  let position = positionAt(succeeded((await local.describe([to]))[0]).logEndOffset, undefined);
  while (Math.max(position.endOffset, range.from) < range.to) {
    signal.throwIfAborted();
    const records = await readHere(local, from, {
      fetchOffset: Math.max(position.endOffset, range.from),
      maxBytes: APPEND_BYTES_MAX,
      maxWaitMs: DOWNLOAD_MS,
    });
    const outcome = afterFetch(position, { records, highWatermark: range.to, divergingOffset: -1 }, APPEND_BYTES_MAX);
    if ("kind" in outcome) throw new MirrorError(`its records cannot be saved: ${outcome.message}`);
    if (outcome.pieces.length === 0) throw notYet("its records cannot be read now; they may be only in the bucket");
    const pieces = outcome.pieces.map((piece) => ({ ...piece, ...to }));
    for (const result of await appendPieces(local, name, pieces)) succeeded(result);
    position = outcome.position;
  }
  const [state] = await local.describe([{ ...to, awaitedOffset: position.endOffset, maxWaitMs: 2_000 }]);
  if (succeeded(state).highWatermark < position.endOffset) throw notYet("the saved records are not committed yet");
}
