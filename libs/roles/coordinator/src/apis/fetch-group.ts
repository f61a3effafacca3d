import { type Clock, KafkaError, type KafkaErrorCode, type Uuid } from "@moldau/base";
import type { KafkaCall } from "@moldau/contracts";
import type { FetchedGroupOffsets } from "@moldau/groups";
import { LoopTurn } from "@moldau/host";
import type { OffsetFetchRequest } from "@moldau/protocol";
import {
  type ApiContext,
  DESCRIBE,
  GROUP_AUTHORIZATION_FAILED,
  mayUseGroup,
  NONE,
  TOPIC_AUTHORIZATION_FAILED,
  topicRights,
  UNKNOWN_TOPIC_ID,
} from "./api";

type WantedTopic = NonNullable<OffsetFetchRequest["groups"][number]["topics"]>[number];
type FetchedTopic = NonNullable<FetchedGroupOffsets["topics"]>[number];
type FetchedPartition = NonNullable<FetchedTopic["partitions"]>[number];

export interface Wanted {
  readonly groupId: string;
  /** Null for all partitions with committed offsets. */
  readonly topics: readonly WantedTopic[] | null;
  /** Whether topics are given by id. */
  readonly byId: boolean;
  readonly requireStable: boolean;
  readonly member?: { readonly memberId: string | null; readonly memberEpoch: number };
}

/** Partitions that the shard looks up per step. */
const PARTITIONS_PER_STEP = 2_000;

/**
 * Fetches the committed offsets of one group for OffsetFetch, in the order of the request. The group's shard is asked in
 * batches of `PARTITIONS_PER_STEP`, so that a large request does not block other clients. Unknown and unauthorized topics
 * get their errors here.
 */
export async function fetchGroup(
  call: KafkaCall,
  context: ApiContext,
  wanted: Wanted,
  signal: AbortSignal | undefined,
): Promise<FetchedGroupOffsets> {
  const { groupId, requireStable, member } = wanted;
  const { shards, clock } = context;
  const refuse = (errorCode: number): FetchedGroupOffsets => ({
    groupId,
    topics: [],
    errorCode: errorForClient(errorCode),
  });
  if (!mayUseGroup(call, context, DESCRIBE, groupId)) return refuse(GROUP_AUTHORIZATION_FAILED);
  // In a request for all topics, unauthorized topics are omitted without an error.
  const mayDescribe = topicRights(call, context, DESCRIBE, { quiet: wanted.topics === null });
  const topics = wanted.topics ?? (await committedTopics(context, wanted, signal));
  if (typeof topics === "number") return refuse(topics);

  const { topicsById } = context.image();
  const fetched: FetchedTopic[] = [];
  let batch: { name: string; topicId: Uuid; partitionIndexes: number[] }[] = [];
  /** For each entry of `batch`, the list of the response that receives its results. */
  let targets: FetchedPartition[][] = [];
  let batchSize = 0;
  let wasAsked = false;
  const turn = new LoopTurn(clock);
  const fetchBatch = async (): Promise<number> => {
    wasAsked = true;
    const query = { groupId, topics: batch, requireStable, ...(member === undefined ? {} : { member }) };
    const answer = await shards.ask(groupId, "fetchOffsets", query, signal);
    if ("refused" in answer) return answer.refused;
    const { errorCode = NONE, topics: answered = [] } = answer.reply;
    answered.forEach(({ partitions = [] }, at) => targets[at]!.push(...partitions));
    [batch, targets, batchSize] = [[], [], 0];
    if (turn.isOver()) await turn.next();
    return errorCode;
  };
  for (const topic of topics) {
    const { topicId, partitionIndexes } = topic;
    const name = wanted.byId ? topicsById.get(topicId)?.name : topic.name;
    if (name === undefined) {
      fetched.push(...(await withSameError(clock, [topic], UNKNOWN_TOPIC_ID)));
      continue;
    }
    if (!mayDescribe(name)) {
      if (wanted.topics !== null) fetched.push(...(await withSameError(clock, [topic], TOPIC_AUTHORIZATION_FAILED)));
      continue;
    }
    const partitions: FetchedPartition[] = [];
    fetched.push(wanted.byId ? { name: "", topicId, partitions } : { name, partitions });
    for (let from = 0; from < partitionIndexes.length;) {
      const some = partitionIndexes.slice(from, from + PARTITIONS_PER_STEP - batchSize);
      batch.push({ name, topicId, partitionIndexes: some });
      targets.push(partitions);
      from += some.length;
      batchSize += some.length;
      if (batchSize < PARTITIONS_PER_STEP) continue;
      const errorCode = await fetchBatch();
      if (errorCode !== NONE) return refuse(errorCode);
    }
  }
  // The shard is asked even without partitions, because it also checks the member.
  const errorCode = batchSize > 0 || !wasAsked ? await fetchBatch() : NONE;
  return errorCode === NONE ? { groupId, topics: fetched, errorCode } : refuse(errorCode);
}

/** All partitions with committed offsets, in the form of a request, or an error. */
async function committedTopics(
  { shards, image }: ApiContext,
  { groupId, byId }: Wanted,
  signal: AbortSignal | undefined,
): Promise<readonly WantedTopic[] | KafkaErrorCode> {
  const answer = await shards.ask(groupId, "committedPartitions", { groupId }, signal);
  if ("refused" in answer) return answer.refused;
  const { topicsByName } = image();
  return answer.reply.flatMap(({ topic, partitions }) => {
    const topicId = byId ? topicsByName.get(topic)?.id : "";
    return topicId === undefined ? [] : [{ name: topic, topicId, partitionIndexes: partitions }];
  });
}

/** Builds results that have the same error for all partitions. */
export async function withSameError(
  clock: Pick<Clock, "monotonicMs">,
  topics: readonly WantedTopic[],
  errorCode: number,
): Promise<FetchedTopic[]> {
  const turn = new LoopTurn(clock);
  const answered: FetchedTopic[] = [];
  for (const { name, topicId, partitionIndexes } of topics) {
    const partitions: FetchedPartition[] = [];
    answered.push({ name, topicId: topicId === "" ? undefined : topicId, partitions });
    for (const partitionIndex of partitionIndexes) {
      partitions.push({ partitionIndex, committedOffset: -1, committedLeaderEpoch: -1, metadata: "", errorCode });
      if (partitions.length % PARTITIONS_PER_STEP === 0 && turn.isOver()) await turn.next();
    }
  }
  return answered;
}

/** Consumers before 3.9 do not expect COORDINATOR_NOT_AVAILABLE here. Source: handleOffsetFetchException. */
function errorForClient(errorCode: number): number {
  return errorCode === KafkaError.COORDINATOR_NOT_AVAILABLE ? KafkaError.NOT_COORDINATOR : errorCode;
}
