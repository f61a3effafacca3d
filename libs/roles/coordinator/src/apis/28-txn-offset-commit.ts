/**
 * TxnOffsetCommit, versions 0–6. Topics and partitions that do not exist get their error here; the group's shard decides the others. Before
 * the first offsets of a transaction, the transaction's coordinator adds the shard to it (v5, KIP-890), or checks that it is part of it
 * (v0–4, unless `transaction.partition.verification.enable` is off).
 * v3 adds member and generation (KIP-447), v4 TRANSACTION_ABORTABLE, v6 topic ids and the errors of member epochs (KIP-1319).
 */
import { KafkaError, type KafkaErrorCode, shardOf } from "@moldau/base";
import type { KafkaCall } from "@moldau/contracts";
import { GROUP_METADATA_TOPIC, TRANSACTION_STATE_TOPIC } from "@moldau/metadata";
import {
  readTxnOffsetCommitRequest,
  type TxnOffsetCommitRequest,
  writeTxnOffsetCommitResponse,
} from "@moldau/protocol";
import { PeerUnavailable } from "@moldau/rpc";
import {
  type ApiContext,
  type ApiHandler,
  decode,
  GROUP_AUTHORIZATION_FAILED,
  mayUseGroup,
  mayUseTransactionalId,
  NONE,
  partitionExists,
  READ,
  TOPIC_AUTHORIZATION_FAILED,
  topicRights,
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  UNKNOWN_TOPIC_ID,
  UNKNOWN_TOPIC_OR_PARTITION,
  WRITE,
} from "./api";
import { type AnsweredTopics, decideInBatches } from "./decide-in-batches";
import { encodeInTurns } from "./encode-in-turns";

const LOADING_SINCE_VERSION = 2;
const ABORTABLE_SINCE_VERSION = 4;
const ADDS_SINCE_VERSION = 5;
const TOPIC_IDS_SINCE_VERSION = 6;
const VERIFY_TIMEOUT_MS = 10_000;

type Topic = TxnOffsetCommitRequest["topics"][number];
type Partition = Topic["partitions"][number];

export const txnOffsetCommit: ApiHandler = async (call, context, signal) => {
  const body = decode(call, readTxnOffsetCommitRequest);
  const { clock } = context;
  const metadata = context.image();
  const refused = refusalOf(call, context, body);
  const mayRead = topicRights(call, context, READ);
  const byId = call.apiVersion >= TOPIC_IDS_SINCE_VERSION;
  const named = byId
    ? body.topics.map((topic) => ({ ...topic, name: metadata.topicsById.get(topic.topicId)?.name ?? "" }))
    : body.topics;
  const decided = await decideInBatches<Partition, Topic>(clock, named, {
    precheck({ name }, partition) {
      if (refused !== NONE) return refused;
      if (byId && name === "") return UNKNOWN_TOPIC_ID;
      if (!mayRead(name)) return TOPIC_AUTHORIZATION_FAILED;
      return partitionExists(metadata, name, partition) ? NONE : UNKNOWN_TOPIC_OR_PARTITION;
    },
    textBytesOf: ({ committedMetadata }) => Buffer.byteLength(committedMetadata ?? ""),
    async decide(topics) {
      const answer = await commit({ ...body, topics }, call, context, signal);
      return typeof answer === "number" ? forVersion(answer, call.apiVersion) : answer;
    },
  });
  const topics = body.topics.map(({ name, topicId }, at) => ({ name, topicId, partitions: decided[at]! }));
  return encodeInTurns(call, clock, writeTxnOffsetCommitResponse, { topics }, ["topics", "partitions"]);
};

function refusalOf(call: KafkaCall, context: ApiContext, body: TxnOffsetCommitRequest): KafkaErrorCode {
  if (!mayUseTransactionalId(call, context, WRITE, body.transactionalId)) return TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  return mayUseGroup(call, context, READ, body.groupId) ? NONE : GROUP_AUTHORIZATION_FAILED;
}

/** Returns the error codes of the partitions, or one for all of them. */
async function commit(
  body: TxnOffsetCommitRequest,
  call: KafkaCall,
  context: ApiContext,
  signal: AbortSignal | undefined,
): Promise<AnsweredTopics | KafkaErrorCode> {
  const { groupId, producerId, producerEpoch } = body;
  const { apiVersion } = call;
  if (groupId === "") return KafkaError.INVALID_GROUP_ID;
  // The guard is a token that the commit must present, and that a transaction marker invalidates. It is taken before the
  // verification, so that the commit fails if the transaction ends in between.
  const guarded = await context.shards.ask(groupId, "guardTransaction", { producerId, producerEpoch }, signal);
  if ("refused" in guarded) return guarded.refused;
  const adds = apiVersion >= ADDS_SINCE_VERSION;
  if (!guarded.reply.ongoing && (adds || context.verifiesTransactions())) {
    const refusal = await verify(body, adds, context, signal);
    if (refusal !== NONE) return refusal;
  }
  const ask = { body, apiVersion, guard: guarded.reply.guard };
  const answer = await context.shards.ask(groupId, "commitTransactionalOffsets", ask, signal);
  if ("refused" in answer) return answer.refused;
  return answer.reply.topics ?? [];
}

/** Has the transaction's coordinator check or add the group's partition of `__consumer_offsets`. */
async function verify(
  { transactionalId, producerId, producerEpoch, groupId }: TxnOffsetCommitRequest,
  add: boolean,
  { image, peers, nodeId }: ApiContext,
  signal: AbortSignal | undefined,
): Promise<KafkaErrorCode> {
  const metadata = image();
  const groups = metadata.topicsByName.get(GROUP_METADATA_TOPIC);
  const transactions = metadata.topicsByName.get(TRANSACTION_STATE_TOPIC);
  if (groups === undefined || transactions === undefined) return KafkaError.COORDINATOR_NOT_AVAILABLE;
  const owner = metadata.shardOwner(transactions.id, shardOf(transactionalId, transactions.partitions.length));
  if (owner === undefined || owner.ownerId < 0) return KafkaError.COORDINATOR_NOT_AVAILABLE;
  const partitions = [{ topicId: groups.id, partition: shardOf(groupId, groups.partitions.length) }];
  try {
    const reply = await peers.coordinator(owner.ownerId).verifyTransaction(
      { transactionalId, producerId, producerEpoch, partitions, add },
      {
        traceparent: "",
        deadlineMs: VERIFY_TIMEOUT_MS,
        callerNodeId: nodeId,
        ...(signal === undefined ? {} : { signal }),
      },
    );
    return errorForCommitter((reply.partitions[0]?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR) as KafkaErrorCode);
  } catch (error) {
    if (error instanceof PeerUnavailable) return KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
    throw error;
  }
}

/**
 * Translates errors of the transaction's coordinator. The client would take them for errors of the group's coordinator and, for example,
 * look for another one after NOT_COORDINATOR. All producers retry after COORDINATOR_LOAD_IN_PROGRESS.
 * Source: AddPartitionsToTxnManager, CoordinatorOperationExceptionHelper.
 */
function errorForCommitter(errorCode: KafkaErrorCode): KafkaErrorCode {
  switch (errorCode) {
    case KafkaError.NOT_COORDINATOR:
    case KafkaError.COORDINATOR_NOT_AVAILABLE:
    case KafkaError.NETWORK_EXCEPTION:
    // These are retried too: that coordinator's metadata lack the group's topic, or the markers of the previous transaction are
    // not all written.
    case KafkaError.UNKNOWN_TOPIC_OR_PARTITION:
    case KafkaError.CONCURRENT_TRANSACTIONS:
      return KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
    case KafkaError.PRODUCER_FENCED:
      return KafkaError.INVALID_PRODUCER_EPOCH;
    default:
      return errorCode;
  }
}

/** Old producers do not know all errors. Source: KafkaApis.handleTxnOffsetCommitRequest (KAFKA-7296), KIP-890. */
function forVersion(errorCode: KafkaErrorCode, apiVersion: number): KafkaErrorCode {
  if (errorCode === KafkaError.COORDINATOR_LOAD_IN_PROGRESS && apiVersion < LOADING_SINCE_VERSION) {
    return KafkaError.COORDINATOR_NOT_AVAILABLE;
  }
  if (errorCode === KafkaError.TRANSACTION_ABORTABLE && apiVersion < ABORTABLE_SINCE_VERSION) {
    return KafkaError.INVALID_TXN_STATE;
  }
  return errorCode;
}
