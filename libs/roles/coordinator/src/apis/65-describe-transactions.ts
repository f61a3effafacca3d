/**
 * DescribeTransactions, version 0 (KIP-664). An id that occurs several times is described once. Topics that the client may not
 * describe are omitted.
 */
import { mapInTurns } from "@moldau/host";
import type { DescribedTransaction } from "@moldau/transactions";
import { readDescribeTransactionsRequest, writeDescribeTransactionsResponse } from "@moldau/protocol";
import {
  type ApiHandler,
  decode,
  DESCRIBE,
  mayUseTransactionalId,
  topicRights,
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
} from "./api";
import { encodeInTurns } from "./encode-in-turns";

export const describeTransactions: ApiHandler = async (call, context, signal) => {
  const { transactions, clock } = context;
  const mayDescribe = topicRights(call, context, DESCRIBE);
  const { transactionalIds } = decode(call, readDescribeTransactionsRequest);
  const ids = new Set(transactionalIds);
  const transactionStates = await mapInTurns(clock, ids, async (transactionalId): Promise<DescribedTransaction> => {
    if (!mayUseTransactionalId(call, context, DESCRIBE, transactionalId)) {
      return { transactionalId, errorCode: TRANSACTIONAL_ID_AUTHORIZATION_FAILED };
    }
    const answer = await transactions.shards.ask(transactionalId, "describe", { transactionalId }, signal);
    if ("refused" in answer) return { transactionalId, errorCode: answer.refused };
    const { topics } = answer.reply;
    return context.access.isOn && topics !== undefined
      ? { ...answer.reply, topics: topics.filter(({ topic }) => mayDescribe(topic!)) }
      : answer.reply;
  });
  const path = ["transactionStates", "topics", "partitions"];
  return encodeInTurns(call, clock, writeDescribeTransactionsResponse, { transactionStates }, path);
};
