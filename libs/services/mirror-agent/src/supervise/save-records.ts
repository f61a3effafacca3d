/**
 * The part of a failback that compares a frozen local topic with what the source has taken over. Every step follows from
 * the logs and the metadata, so any gateway can continue it.
 */
import { KafkaError, type MirrorHandover } from "@moldau/base";
import { type SourceTopic, type TopicImage, topicsOfMirror } from "@moldau/metadata";
import { afterFetch, positionAt } from "@moldau/mirror";
import { APPEND_BYTES_MAX, appendPieces } from "../copy/append-pieces";
import type { PartitionRef } from "../local-cluster";
import { MirrorError } from "../mirror-error";
import { partitionsOf } from "../mirrored-partitions";
import type { Session } from "../session";
import { differsAt, readHere, succeeded } from "./compare-logs";

interface Range {
  readonly from: number;
  readonly to: number;
}

export interface FrozenTopic {
  readonly topic: TopicImage;
  readonly atSource: SourceTopic;
  readonly handovers: readonly MirrorHandover[];
}

/** Does the next step. @throws MirrorError if it has to wait */
export async function saveRecords(session: Session, { topic, atSource, handovers }: FrozenTopic): Promise<void> {
  const { local, name } = session;
  const savedTopic = () => topicsOfMirror(local.image, name).find(({ mirrored }) => mirrored.savedFrom === topic.id);
  const state = savedTopic()?.mirrored.state;
  if (state === "sealing") return;
  if (state === "owned") return local.change(name, { kind: "add-topic", topic: atSource, replaces: topic.id });
  const ranges = await unmirroredRanges(session, topic, handovers);
  const continues =
    ranges.every((range) => range === undefined) && topic.partitions.length <= atSource.leaderEpochs.length;
  if (continues && state === undefined && !(await isDamaged(session, topic)))
    return local.change(name, { kind: "adopt-topic", topicId: topic.id });
  await local.change(name, { kind: "add-saved-topic", topicId: topic.id });
  const topicId = savedTopic()!.topic.id;
  for (const [partition, range] of ranges.entries()) {
    if (range) await copyRange(session, { from: { topicId: topic.id, partition }, to: { topicId, partition } }, range);
  }
  await local.change(name, { kind: "seal-saved-topic", topicId });
}

/** A power failure can leave a gap inside a log. A copy that continued at the log's end would never fill it. */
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

/** By partition: the offsets that the source lacks, or has aborted; undefined if there are none. */
async function unmirroredRanges(
  session: Session,
  topic: TopicImage,
  handovers: readonly MirrorHandover[],
): Promise<(Range | undefined)[]> {
  const { local } = session;
  const partitions = partitionsOf(topic);
  const states = await local.describe(partitions);
  if (states.some(({ errorCode, highWatermark, logEndOffset }) => errorCode !== 0 || highWatermark < logEndOffset))
    throw new MirrorError("some of its partitions have no leader, or records that are not committed yet");
  if (states.some(({ lastStableOffset, highWatermark }) => lastStableOffset < highWatermark))
    throw new MirrorError(
      "it has open transactions, which have to end or time out. Those that moldau txn find-hanging lists never do; end them with moldau txn abort",
    );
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
    // Where such logs part is unknown, so all records are saved.
    const differs = await differsAt(session, partitions[i]!, { offset: commonEnd - 1, copyIs: "at-source" });
    const from = Math.max(logStartOffset, differs ? 0 : Math.min(stableOffset, commonEnd));
    ranges.push(differs || to > commonEnd ? { from, to } : undefined);
  }
  return ranges;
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
    });
    const outcome = afterFetch(position, { records, highWatermark: range.to, divergingOffset: -1 }, APPEND_BYTES_MAX);
    if ("kind" in outcome || outcome.pieces.length === 0) throw new MirrorError("its records cannot be read now");
    const pieces = outcome.pieces.map((piece) => ({ ...piece, ...to }));
    for (const result of await appendPieces(local, name, pieces)) succeeded(result);
    position = outcome.position;
  }
  const [state] = await local.describe([{ ...to, awaitedOffset: position.endOffset, maxWaitMs: 2_000 }]);
  if (succeeded(state).highWatermark < position.endOffset)
    throw new MirrorError("the saved records are not committed yet");
}
