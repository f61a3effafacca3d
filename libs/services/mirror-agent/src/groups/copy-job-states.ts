// One delayed job holds a share group's start offset back, so the jobs after it would run again without their states.
import { KafkaError, type KafkaErrorCode, kafkaErrorName, type Uuid } from "@moldau/base";
import type { MirrorNote } from "@moldau/extensions";
import { groupsOfMirror, type MirroredGroup, mirroredTopicOf } from "@moldau/metadata";
import { type GroupOffset, type JobRange, planJobStates } from "@moldau/mirror";
import {
  ApiKey,
  readReadShareGroupStateResponse,
  type ReadShareGroupStateResponse,
  readWriteShareGroupStateResponse,
  writeReadShareGroupStateRequest,
  writeWriteShareGroupStateRequest,
} from "@moldau/protocol";
import { noteAbout } from "../access/notes";
import { callOf } from "../calls";
import { MirrorError } from "../mirror-error";
import type { Session } from "../session";
import type { Source } from "../source/source";
import { coordinatorError, errorIn } from "./group-calls";
import { writeLocalOffsets } from "./local-groups";

const readState = callOf(ApiKey.ReadShareGroupState, writeReadShareGroupStateRequest, readReadShareGroupStateResponse);
const writeState = callOf(
  ApiKey.WriteShareGroupState,
  writeWriteShareGroupStateRequest,
  readWriteShareGroupStateResponse,
);
/** A range may have the text of an error, and a write must fit into one record. */
const RANGES_PER_WRITE = 200;
const ACKNOWLEDGED = 2;

/** The sources that have denied the last read. Release 0.4 requires ClusterAction for it. */
const denying = new WeakSet<Source>();

/** Call it after the start offset of the partition has been copied. */
export async function copyJobStates(
  { local, source }: Session,
  group: { groupId: string; entry: MirroredGroup },
  { start, endOffset }: { start: GroupOffset; endOffset: number },
): Promise<void> {
  const { groupId } = group;
  const { partition, offset: startOffset } = start;
  const topicId = local.image.topicsByName.get(start.topic)!.id;
  const { sourceTopicId } = mirroredTopicOf(local.image, topicId)!;
  const pageOf = (topicId: Uuid, pageOffset: number) => ({
    groupId,
    topics: [{ topicId, partitions: [{ partition, leaderEpoch: -1, pageOffset }] }],
  });
  const readHere = () => readPages((offset) => local.request(readState, pageOf(topicId, offset)));

  let here = await readHere();
  const there = await readPages((offset) => source.client.requestAny(readState, pageOf(sourceTopicId, offset))).catch(
    (error: unknown) => {
      if (!(error instanceof MirrorError && error.code === KafkaError.CLUSTER_AUTHORIZATION_FAILED)) throw error;
    },
  );
  denying[there ? "delete" : "add"](source);
  const { needsReset, written } = planJobStates(
    { source: there?.ranges ?? [], local: here.ranges },
    { startOffset, endOffset },
  );
  if (needsReset) {
    await writeLocalOffsets(local, group, { committed: [start] });
    here = await readHere();
  }
  if (written.length === 0) return;
  const state = { partition, stateEpoch: here.stateEpoch, leaderEpoch: -1, startOffset, deliveryCompleteCount: -1 };
  for (let from = 0; from < written.length; from += RANGES_PER_WRITE) {
    const partitions = [{ ...state, stateBatches: written.slice(from, from + RANGES_PER_WRITE) }];
    const errorCode = errorIn(
      {},
      (await local.request(writeState, { groupId, topics: [{ topicId, partitions }] })).results,
    );
    if (errorCode !== KafkaError.NONE) throw coordinatorError(errorCode);
  }
  // The new state epoch makes a leader that has loaded the state read it again.
  await writeLocalOffsets(local, group, { committed: [start], keepFinished: true });
}

/** The start offset may move between two requests, so the records below it are returned as finished. */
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
    if (!hasMore || stateBatches.length === 0) return { stateEpoch, ranges };
  }
}

export async function jobStateNotes({ local, name, source }: Session): Promise<MirrorNote[]> {
  const queues = [...groupsOfMirror(local.image, name)].flatMap(([groupId, { isShareGroup, state }]) =>
    isShareGroup && state === "following" ? groupId : [],
  );
  if (queues.length === 0 || ((await source.isMoldau()) && !denying.has(source))) return [];
  return noteAbout(queues.sort(), { level: "warning", kind: "group" }, (list) => {
    return `The source shows only the start offsets of ${list}, so finished records after an unfinished one are delivered again here. Let these share groups finish their records before they move.`;
  });
}
