// Lists and changes single jobs, which are the records of a share group. These calls of Moldau arrive as tagged fields of Kafka
// requests, whose handlers have checked the ACL for the group. The coordinator checks the topic, and passes them to the partition's
// leader. The leader has one method for all three, so each request leaves the fields of the others empty.
import { KafkaError } from "@moldau/base";
import type { KafkaCall, ShareJobsReply, ShareJobsRequest } from "@moldau/contracts";
import type { JobChangeRequest, JobOutcome, JobQuery, JobRange, JobsChangeRequest } from "@moldau/extensions";
import { responseTag, type TaggedField } from "@moldau/protocol";
import { PeerUnavailable } from "@moldau/rpc";
import {
  type ApiContext,
  DESCRIBE,
  READ,
  TOPIC_AUTHORIZATION_FAILED,
  topicRights,
  UNKNOWN_TOPIC_OR_PARTITION,
} from "./api";

const TIMEOUT_MS = 15_000;

type Failure = { errorCode: number; errorMessage?: string | null };
type Result = Failure | { unknownTags: TaggedField[] };

export async function listJobs(
  call: KafkaCall,
  context: ApiContext,
  groupId: string,
  query: JobQuery,
): Promise<Result> {
  const idHashes = (query.idHashes ?? []).map((hash) => ({ hash }));
  const request = { ...query, groupId, action: "", states: [...query.states], idHashes, furtherJobs: [] };
  const reply = await askLeader(context, request, topicRights(call, context, DESCRIBE));
  if (!("ranges" in reply)) return reply;
  return {
    unknownTags: [responseTag("listJobs", { ranges: reply.ranges as JobRange[], nextOffset: reply.nextOffset })],
  };
}

export async function changeJob(
  call: KafkaCall,
  context: ApiContext,
  groupId: string,
  change: JobChangeRequest,
): Promise<Result> {
  const reply = await askForChange(call, context, groupId, { ...change, furtherOffsets: [] });
  return "outcome" in reply ? { unknownTags: [responseTag("changeJob", reply.outcome as JobOutcome)] } : reply;
}

export async function changeJobs(
  call: KafkaCall,
  context: ApiContext,
  groupId: string,
  change: JobsChangeRequest,
): Promise<Result> {
  const reply = await askForChange(call, context, groupId, change);
  if (!("outcome" in reply)) return reply;
  return { unknownTags: [responseTag("changeJobs", [reply.outcome, ...reply.furtherOutcomes] as JobOutcome[])] };
}

function askForChange(call: KafkaCall, context: ApiContext, groupId: string, change: JobsChangeRequest) {
  const furtherJobs = change.furtherOffsets.map((offset) => ({ offset }));
  const request = { ...change, groupId, states: [], rangesMax: 0, idHashes: [], furtherJobs };
  return askLeader(context, request, topicRights(call, context, READ));
}

async function askLeader(
  context: ApiContext,
  request: ShareJobsRequest,
  mayUseTopic: (name: string) => boolean,
): Promise<ShareJobsReply | Failure> {
  const topic = context.image().topicsById.get(request.topicId);
  if (topic !== undefined && !mayUseTopic(topic.name)) return { errorCode: TOPIC_AUTHORIZATION_FAILED };
  const leader = topic?.partitions[request.partition]?.leader;
  if (leader === undefined) return { errorCode: UNKNOWN_TOPIC_OR_PARTITION };
  const { groupId } = request;
  const answer = await context.shards.ask(groupId, "sharePartitions", { groupId });
  if ("refused" in answer) return { errorCode: answer.refused };
  if (!answer.reply.get(request.topicId)?.includes(request.partition)) {
    return { errorCode: KafkaError.INVALID_REQUEST, errorMessage: "The group does not read this partition." };
  }
  if (leader < 0) return { errorCode: KafkaError.LEADER_NOT_AVAILABLE };
  try {
    const options = { traceparent: "", deadlineMs: TIMEOUT_MS, callerNodeId: context.nodeId };
    const reply = await context.peers.broker(leader).shareJobs(request, options);
    return reply.errorCode === KafkaError.NONE
      ? reply
      : { errorCode: reply.errorCode, errorMessage: reply.errorMessage || null };
  } catch (error) {
    if (!(error instanceof PeerUnavailable)) throw error;
    return {
      errorCode: KafkaError.LEADER_NOT_AVAILABLE,
      errorMessage: `Broker ${leader} does not respond.`,
    };
  }
}
