/**
 * AddPartitionsToTxn, versions 0–5. A client adds the partitions that it is about to write to, all or none. Since v4 a request may have
 * many transactions, and brokers can check partitions without adding them (KIP-890).
 */
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { KafkaCall } from "@moldau/contracts";
import { mapInTurns, LoopTurn } from "@moldau/host";
import { isInternalTopic } from "@moldau/metadata";
import {
  type AddPartitionsToTxnRequest,
  readAddPartitionsToTxnRequest,
  writeAddPartitionsToTxnResponse,
} from "@moldau/protocol";
import { verifyPartitions } from "../transactions/verify-transaction";
import {
  type ApiContext,
  type ApiHandler,
  callerOf,
  decode,
  mayUseTransactionalId,
  NONE,
  partitionExists,
  TOPIC_AUTHORIZATION_FAILED,
  topicRights,
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  UNKNOWN_TOPIC_OR_PARTITION,
  WRITE,
} from "./api";
import { encodeInTurns } from "./encode-in-turns";

type Transaction = AddPartitionsToTxnRequest["transactions"][number];
type Topics = Transaction["topics"];
type ErrorOf = (topic: string, partition: number) => KafkaErrorCode;

const BATCH_SINCE_VERSION = 4;
const ITEMS_PER_CLOCK_CHECK = 1_000;

export const addPartitionsToTxn: ApiHandler = async (call, context, signal) => {
  const body = decode(call, readAddPartitionsToTxnRequest);
  const { clock } = context;
  if (call.apiVersion >= BATCH_SINCE_VERSION) {
    const resultsByTransaction = await mapInTurns(clock, body.transactions, async (transaction) => ({
      transactionalId: transaction.transactionalId,
      topicResults: await resultsOf(context, transaction.topics, await verify(context, transaction, signal)),
    }));
    const path = ["resultsByTransaction", "topicResults", "resultsByPartition"];
    return encodeInTurns(call, clock, writeAddPartitionsToTxnResponse, { resultsByTransaction }, path);
  }
  const topics = body.v3AndBelowTopics;
  const errorOf = await add(call, context, body, signal);
  const answered = { resultsByTopicV3AndBelow: await resultsOf(context, topics, errorOf) };
  const path = ["resultsByTopicV3AndBelow", "resultsByPartition"];
  return encodeInTurns(call, clock, writeAddPartitionsToTxnResponse, answered, path);
};

/** Adds a client's partitions to its transaction, all or none. Returns a function that gives each partition's error code. */
async function add(
  call: KafkaCall,
  context: ApiContext,
  body: AddPartitionsToTxnRequest,
  signal: AbortSignal | undefined,
): Promise<ErrorOf> {
  const transactionalId = body.v3AndBelowTransactionalId;
  if (!mayUseTransactionalId(call, context, WRITE, transactionalId)) return () => TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  const mayWrite = topicRights(call, context, WRITE);
  const isDenied = (topic: string) => isInternalTopic(topic) || !mayWrite(topic);
  if (body.v3AndBelowTopics.some(({ name }) => isDenied(name))) {
    const errorOf = notAttempted(context);
    return (topic, partition) => (isDenied(topic) ? TOPIC_AUTHORIZATION_FAILED : errorOf(topic, partition));
  }
  const topics = await toAdd(context, body.v3AndBelowTopics);
  if (topics === undefined) return notAttempted(context);
  const producer = { producerId: body.v3AndBelowProducerId, producerEpoch: body.v3AndBelowProducerEpoch };
  const ask = { caller: callerOf(call), transactionalId, ...producer, topics };
  const answer = await context.transactions.shards.ask(transactionalId, "addPartitions", ask, signal);
  if ("refused" in answer) return () => answer.refused;
  const [first] = answer.reply.resultsByTopicV3AndBelow ?? [];
  const errorCode = (first?.resultsByPartition?.[0]?.partitionErrorCode ?? NONE) as KafkaErrorCode;
  return () => errorCode;
}

/** Handles one transaction of a broker's request (v4 and later): checks its partitions or, without `verifyOnly`, adds them. */
async function verify(
  context: ApiContext,
  transaction: Transaction,
  signal: AbortSignal | undefined,
): Promise<ErrorOf> {
  const { verifyOnly } = transaction;
  const topics = verifyOnly ? transaction.topics : await toAdd(context, transaction.topics);
  if (topics === undefined) return notAttempted(context);
  const partitions = topics.map(({ name, partitions: numbers }) => ({ topic: name, partitions: numbers }));
  return verifyPartitions({ ...transaction, partitions, add: !verifyOnly }, context, signal);
}

/** The partitions to add, without duplicates; undefined if one does not exist, because all are added or none. */
async function toAdd({ image, clock }: ApiContext, topics: Topics): Promise<Topics | undefined> {
  const metadata = image();
  const turn = new LoopTurn(clock);
  const wanted = new Map<string, Set<number>>();
  let looked = 0;
  for (const { name, partitions } of topics) {
    for (const partition of partitions) {
      if (!partitionExists(metadata, name, partition)) return undefined;
      const ofTopic = wanted.get(name);
      if (ofTopic === undefined) wanted.set(name, new Set([partition]));
      else ofTopic.add(partition);
      if (++looked % ITEMS_PER_CLOCK_CHECK === 0 && turn.isOver()) await turn.next();
    }
  }
  return [...wanted].map(([name, partitions]) => ({ name, partitions: [...partitions] }));
}

/** The errors if a partition does not exist: the others are not added either. */
function notAttempted({ image }: ApiContext): ErrorOf {
  const metadata = image();
  return (topic, partition) =>
    partitionExists(metadata, topic, partition) ? KafkaError.OPERATION_NOT_ATTEMPTED : UNKNOWN_TOPIC_OR_PARTITION;
}

async function resultsOf({ clock }: ApiContext, topics: Topics, errorOf: ErrorOf) {
  const turn = new LoopTurn(clock);
  const results = [];
  for (const { name, partitions } of topics) {
    const resultsByPartition: { partitionIndex: number; partitionErrorCode: KafkaErrorCode }[] = [];
    results.push({ name, resultsByPartition });
    for (const partitionIndex of partitions) {
      resultsByPartition.push({ partitionIndex, partitionErrorCode: errorOf(name, partitionIndex) });
      if (resultsByPartition.length % ITEMS_PER_CLOCK_CHECK === 0 && turn.isOver()) await turn.next();
    }
    if (turn.isOver()) await turn.next();
  }
  return results;
}
