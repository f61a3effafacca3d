// Copies the delivery states of a share group's records (its "jobs") between the clusters. The start offset alone is not
// enough: one delayed job holds it back, so the finished jobs after it would run again. Only a Moldau source shows these
// states.
import { KafkaError, type KafkaErrorCode, kafkaErrorName, type Uuid } from "@moldau/base";
import type { ProtocolCall } from "@moldau/client";
import type { MirrorNote } from "@moldau/extensions";
import { groupsOfMirror, type MirroredGroup, mirroredTopicOf } from "@moldau/metadata";
import { type GroupOffset, isFinishedJob, type JobRange, planJobStates } from "@moldau/mirror";
import {
  ApiKey,
  readReadShareGroupStateResponse,
  type ReadShareGroupStateResponse,
  readWriteShareGroupStateResponse,
  writeReadShareGroupStateRequest,
  writeWriteShareGroupStateRequest,
} from "@moldau/protocol";
import { mirrorNotes } from "@moldau/problems";
import { callOf } from "../calls";
import { MirrorError } from "../mirror-error";
import type { Session } from "../session";
import type { Source } from "../source/source";
import { coordinatorError, errorIn } from "./group-calls";
import { writeLocalOffsets } from "./local-groups";
import { writeOffsetsAt } from "./source-groups";

const readState = callOf(ApiKey.ReadShareGroupState, writeReadShareGroupStateRequest, readReadShareGroupStateResponse);
const writeState = callOf(
  ApiKey.WriteShareGroupState,
  writeWriteShareGroupStateRequest,
  readWriteShareGroupStateResponse,
);
/** A range may have the text of an error, and a write must fit into one record. */
const RANGES_PER_WRITE = 200;
/** The delivery state of an acknowledged record (KIP-932). */
const ACKNOWLEDGED = 2;

export type FinishedJobs = Readonly<Record<"source" | "local", number>>;

/** The sources that have denied the last read. It needs Read on the topic, and Describe on the group. */
const denying = new WeakSet<Source>();

/** Copies the job states of one partition from the source. Call it after the partition's start offset has been copied. */
export async function copyJobStates(
  session: Session,
  group: { groupId: string; entry: MirroredGroup },
  { start, endOffset }: { start: GroupOffset; endOffset: number },
): Promise<void> {
  const { local, source } = session;
  const startOffset = start.offset;
  const states = statesOf(session, group.groupId, start);
  let here = await states.local.read();
  const there = await states.source.read().catch((error: unknown) => {
    if (!(error instanceof MirrorError && error.code === KafkaError.CLUSTER_AUTHORIZATION_FAILED)) throw error;
  });
  if (there) denying.delete(source);
  else denying.add(source);
  const { needsReset, written } = planJobStates(
    { source: there?.ranges ?? [], local: here.ranges },
    { startOffset, endOffset },
  );
  if (needsReset) {
    await writeLocalOffsets(local, group, { committed: [start] });
    here = await states.local.read();
  }
  if (written.length === 0) return;
  await states.local.write(written, here.stateEpoch);
  // The new state epoch makes a leader that has loaded the state read it again.
  await writeLocalOffsets(local, group, { committed: [start], keepFinished: true });
}

/**
 * Writes the finished jobs of a group that has moved here in a cut-over to the source. Call it after the start offset has been
 * written to the source.
 */
export async function writeFinishedJobsBack(session: Session, groupId: string, start: GroupOffset): Promise<void> {
  const states = statesOf(session, groupId, start);
  const here = await states.local.read();
  const finished = here.ranges.filter((range) => isFinishedJob(range) && range.firstOffset > here.startOffset);
  if (finished.length === 0) return;
  if (!(await session.source.isMoldau()))
    throw new MirrorError("the source takes only start offsets, and some records after them are finished");
  const there = await states.source.read();
  // The next review compares the start offsets again.
  if (there.startOffset !== start.offset) return;
  const { written } = planJobStates(
    { source: finished, local: there.ranges.filter(isFinishedJob) },
    { startOffset: start.offset, endOffset: Infinity },
  );
  if (written.length === 0) return;
  await states.source.write(written, there.stateEpoch);
  await writeOffsetsAt(session.source, { groupId, isShareGroup: true }, [start]);
}

/** Counts the finished records at the source, and then here. Undefined if the source does not show them. */
export async function countFinishedJobs(
  session: Session,
  groupId: string,
  starts: readonly GroupOffset[],
): Promise<FinishedJobs | undefined> {
  if (!(await session.source.isMoldau())) return undefined;
  const counts = { source: 0, local: 0 };
  for (const start of starts) {
    const states = statesOf(session, groupId, start);
    for (const side of ["source", "local"] as const) {
      for (const range of (await states[side].read()).ranges.filter(isFinishedJob))
        counts[side] += range.lastOffset - range.firstOffset + 1;
    }
  }
  return counts;
}

/** The stored state of one share-partition in each cluster. */
function statesOf({ local, source }: Session, groupId: string, { topic, partition, offset: startOffset }: GroupOffset) {
  const at = (topicId: Uuid, request: <Q, S>(call: ProtocolCall<Q, S>, body: Q) => Promise<S>) => ({
    read: () =>
      readPages((pageOffset) =>
        request(readState, {
          groupId,
          topics: [{ topicId, partitions: [{ partition, leaderEpoch: -1, pageOffset }] }],
        }),
      ),
    async write(ranges: readonly JobRange[], stateEpoch: number) {
      const state = { partition, stateEpoch, leaderEpoch: -1, startOffset, deliveryCompleteCount: -1 };
      for (let from = 0; from < ranges.length; from += RANGES_PER_WRITE) {
        const partitions = [{ ...state, stateBatches: ranges.slice(from, from + RANGES_PER_WRITE) }];
        const errorCode = errorIn(
          {},
          (await request(writeState, { groupId, topics: [{ topicId, partitions }] })).results,
        );
        if (errorCode === KafkaError.CLUSTER_AUTHORIZATION_FAILED)
          throw new MirrorError("the finished jobs after an unfinished one need ClusterAction on the source");
        if (errorCode !== KafkaError.NONE) throw coordinatorError(errorCode);
      }
    },
  });
  const { id } = local.image.topicsByName.get(topic)!;
  return {
    local: at(id, (call, body) => local.request(call, body)),
    source: at(mirroredTopicOf(local.image, id)!.sourceTopicId, (call, body) => source.client.requestAny(call, body)),
  };
}

/**
 * Reads all pages of a share-partition's state. The start offset may move between two requests, so the records below it are
 * returned as finished.
 */
async function readPages(read: (pageOffset: number) => Promise<ReadShareGroupStateResponse>) {
  const ranges: JobRange[] = [];
  for (let firstOffset = 0; ; firstOffset = ranges.at(-1)!.lastOffset + 1) {
    const { errorCode, startOffset, stateEpoch, stateBatches, hasMore } = (await read(firstOffset)).results[0]!
      .partitions[0]!;
    if (errorCode !== KafkaError.NONE)
      throw new MirrorError(
        `the states of its jobs cannot be read (${kafkaErrorName(errorCode)})`,
        errorCode as KafkaErrorCode,
      );
    if (startOffset > firstOffset)
      ranges.push({ firstOffset, lastOffset: startOffset - 1, deliveryState: ACKNOWLEDGED, deliveryCount: 1 });
    for (const range of stateBatches) ranges.push(range);
    if (!hasMore || stateBatches.length === 0) return { stateEpoch, startOffset, ranges };
  }
}

export async function jobStateNotes({ local, name, source }: Session): Promise<MirrorNote[]> {
  const queues = [...groupsOfMirror(local.image, name)].flatMap(([groupId, { isShareGroup, state }]) =>
    isShareGroup && state === "following" ? groupId : [],
  );
  if (queues.length === 0 || ((await source.isMoldau()) && !denying.has(source))) return [];
  return mirrorNotes("job-states-uncopied", { names: queues.sort() });
}
