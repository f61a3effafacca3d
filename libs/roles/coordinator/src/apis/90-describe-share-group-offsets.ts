/**
 * DescribeShareGroupOffsets, versions 0–1 (KIP-932). Start offsets come from the shards of share state. v1 adds the lag
 * (KIP-1226), which comes from the leaders, as do Moldau's own queue figures. The lag is -1 while a leader is unavailable.
 * With Moldau's tagged field `listJobs`, the request instead lists the unfinished records of one partition. `includeConfigKeys` adds
 * the keys that are set for the group, without their values, so that a member which may only read knows whether it is safe to start.
 */
import { KafkaError, type Uuid, ZERO_UUID } from "@moldau/base";
import type { KafkaCall } from "@moldau/contracts";
import { mapInTurns } from "@moldau/host";
import { ConfigResourceType } from "@moldau/metadata";
import {
  type DescribeShareGroupOffsetsRequest,
  type DescribeShareGroupOffsetsResponse,
  type Draft,
  readDescribeShareGroupOffsetsRequest,
  receiveCall,
  writeDescribeShareGroupOffsetsResponse,
} from "@moldau/protocol";
import { lagOf, type QueueFigures, queueFigures } from "../share/queue-figures";
import {
  type ApiContext,
  type ApiHandler,
  decode,
  DESCRIBE,
  GROUP_AUTHORIZATION_FAILED,
  mayUseGroup,
  NONE,
  TOPIC_AUTHORIZATION_FAILED,
  topicRights,
} from "./api";
import { encodeInTurns } from "./encode-in-turns";
import { listJobs } from "./share-jobs";

type Request = DescribeShareGroupOffsetsRequest;
type DescribedGroup = Draft<DescribeShareGroupOffsetsResponse["groups"][number]>;
type DescribedPartition = NonNullable<NonNullable<DescribedGroup["topics"]>[number]["partitions"]>[number];

interface AskedTopic {
  readonly topicName: string;
  /** The zero id if the topic does not exist, or the client may not describe it. */
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
  readonly errorCode: number;
}

const LAG_VERSION = 1;

export const describeShareGroupOffsets: ApiHandler = async (call, context, signal) => {
  const request = decode(call, readDescribeShareGroupOffsetsRequest);
  const jobs = request.groups.length === 1 ? receiveCall("listJobs", request.unknownTags) : undefined;
  const groups = await mapInTurns(context.clock, request.groups, async ({ groupId, topics }) => {
    if (!mayUseGroup(call, context, DESCRIBE, groupId)) return { groupId, errorCode: GROUP_AUTHORIZATION_FAILED };
    if (jobs) return { groupId, ...(jobs.error ?? (await listJobs(call, context, groupId, jobs.request))) };
    const answer = await context.shards.ask(groupId, "sharePartitions", { groupId }, signal);
    if ("refused" in answer) return { groupId, errorCode: answer.refused };
    const asked = topics === null ? visibleTopics(call, context, answer.reply) : namedTopics(call, context, topics);
    const wants = { lag: call.apiVersion >= LAG_VERSION, figures: request.includeQueueFigures };
    const described = await describeGroup(context, groupId, asked, wants);
    if (!request.includeConfigKeys) return described;
    const configKeys = [...context.image().configs(ConfigResourceType.GROUP, groupId).keys()];
    return { ...described, listsConfigKeys: true, configKeys };
  });
  const nesting = ["groups", "topics", "partitions"];
  return encodeInTurns(call, context.clock, writeDescribeShareGroupOffsetsResponse, { groups }, nesting);
};

function visibleTopics(call: KafkaCall, context: ApiContext, all: ReadonlyMap<Uuid, readonly number[]>): AskedTopic[] {
  const mayDescribe = topicRights(call, context, DESCRIBE, { quiet: true });
  return [...all].flatMap(([topicId, partitions]) => {
    const topicName = context.image().topicsById.get(topicId)?.name;
    return topicName !== undefined && mayDescribe(topicName) ? { topicName, topicId, partitions, errorCode: NONE } : [];
  });
}

function namedTopics(
  call: KafkaCall,
  context: ApiContext,
  topics: NonNullable<Request["groups"][number]["topics"]>,
): AskedTopic[] {
  const mayDescribe = topicRights(call, context, DESCRIBE);
  return topics.map(({ topicName, partitions }) =>
    mayDescribe(topicName)
      ? {
          topicName,
          topicId: context.image().topicsByName.get(topicName)?.id ?? ZERO_UUID,
          partitions,
          errorCode: NONE,
        }
      : { topicName, topicId: ZERO_UUID, partitions, errorCode: TOPIC_AUTHORIZATION_FAILED },
  );
}

/** Reads the start offsets from the share state, and adds the leaders' figures for the partitions that have one. */
async function describeGroup(
  context: ApiContext,
  groupId: string,
  topics: readonly AskedTopic[],
  wants: { lag: boolean; figures: boolean },
): Promise<DescribedGroup> {
  const exists = (topicId: Uuid, partition: number) => context.image().partition(topicId, partition) !== undefined;
  const known = topics.flatMap(({ topicId, partitions }) =>
    partitions.filter((partition) => exists(topicId, partition)).map((partition) => ({ topicId, partition })),
  );
  const summaries = await context.share.state.summarize(groupId, known);
  const unavailable = summaries.find(({ errorCode }) => isCoordinatorUnavailable(errorCode));
  // Admin clients retry these errors only if they are the group's.
  if (unavailable !== undefined) return { groupId, errorCode: unavailable.errorCode };
  const started = known.filter((_, i) => (summaries[i]!.startOffset ?? -1) >= 0);
  const figures =
    wants.lag || wants.figures ? await queueFigures(context, groupId, started, { countsOnly: !wants.figures }) : [];
  const figuresOf = new Map(started.map((each, i) => [each, figures[i]]));
  const described = new Map<string, DescribedPartition>();
  known.forEach((each, i) => {
    const { errorCode, errorMessage = null, startOffset = -1, leaderEpoch = 0 } = summaries[i]!;
    const stored = { errorCode, errorMessage, startOffset, leaderEpoch };
    described.set(`${each.topicId}:${each.partition}`, { ...stored, ...fromLeader(figuresOf.get(each), wants) });
  });
  return {
    groupId,
    topics: topics.map(({ topicName, topicId, partitions, errorCode }) => ({
      topicName,
      topicId,
      partitions: partitions.map((partitionIndex) => ({
        partitionIndex,
        ...(described.get(`${topicId}:${partitionIndex}`) ?? { startOffset: -1, errorCode }),
      })),
    })),
  };
}

function isCoordinatorUnavailable(errorCode: number): boolean {
  return errorCode === KafkaError.COORDINATOR_NOT_AVAILABLE || errorCode === KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
}

function fromLeader(figures: QueueFigures | undefined, wants: { figures: boolean }): DescribedPartition {
  if (figures === undefined) return {};
  const { waiting, running, delayed, deadLettersPending, oldestTimestampMs, deadLetterProblem } = figures;
  const own = wants.figures && { waiting, running, delayed, deadLettersPending, oldestTimestampMs, deadLetterProblem };
  return { lag: lagOf(figures), ...own };
}
