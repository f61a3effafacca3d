/**
 * ListTransactions, versions 0–2: the transactions of the shards that this node owns. While one of them loads, the list would be
 * incomplete, so the response is an error. The client sees those that it may describe. v1 filters by duration (KIP-994), v2 by a pattern of transactional ids (KIP-1152).
 */
import { KafkaError } from "@moldau/base";
import {
  type Draft,
  type ListTransactionsResponse,
  readListTransactionsRequest,
  writeListTransactionsResponse,
} from "@moldau/protocol";
import { transactionStateNames } from "@moldau/transactions";
import { AclResourceType } from "@moldau/security";
import { type ApiHandler, decode, DESCRIBE, encode, NONE, requesterOf } from "./api";
import { encodeInTurns } from "./encode-in-turns";
import { splitFilters } from "./split-filters";

type Listed = NonNullable<Draft<ListTransactionsResponse>["transactionStates"]>[number];

export const listTransactions: ApiHandler = async (call, context, signal) => {
  const { transactions, matcher, clock, access } = context;
  const body = decode(call, readListTransactionsRequest);
  const { known, unknown: unknownStateFilters } = await splitFilters(clock, body.stateFilters, transactionStateNames);
  const answers = await transactions.shards.askAll("list", { body: { ...body, stateFilters: known } }, signal);
  const lists: (readonly Listed[])[] = [];
  for (const answer of answers) {
    if ("refused" in answer) {
      // This shard moved meanwhile; its new owner lists its transactions.
      if (answer.refused === KafkaError.NOT_COORDINATOR) continue;
      return encode(call, writeListTransactionsResponse, { errorCode: answer.refused });
    }
    const { errorCode = NONE, transactionStates: states = [] } = answer.reply;
    if (errorCode !== NONE) return encode(call, writeListTransactionsResponse, { errorCode });
    lists.push(states);
  }
  let transactionStates = lists.flat();
  const source = body.transactionalIdPattern ?? "";
  if (source !== "") {
    const texts = transactionStates.map(({ transactionalId = "" }) => transactionalId);
    // The pattern is evaluated in a worker thread. The result is undefined if that thread has failed.
    const matched = await matcher.ask({ do: "filter", source, texts });
    if (matched === undefined || "refused" in matched) {
      const errorCode =
        matched === undefined ? KafkaError.COORDINATOR_NOT_AVAILABLE : KafkaError.INVALID_REGULAR_EXPRESSION;
      return encode(call, writeListTransactionsResponse, { errorCode });
    }
    const names = new Set(matched.names);
    transactionStates = transactionStates.filter(({ transactionalId = "" }) => names.has(transactionalId));
  }
  if (access.isOn) {
    const requester = requesterOf(call);
    transactionStates = transactionStates.filter(({ transactionalId = "" }) =>
      access.allows(requester, DESCRIBE, AclResourceType.TRANSACTIONAL_ID, transactionalId, { quiet: true }),
    );
  }
  const listed = { errorCode: NONE, unknownStateFilters, transactionStates };
  return encodeInTurns(call, clock, writeListTransactionsResponse, listed, ["transactionStates"]);
};
