/**
 * ListTransactions, versions 0–2: the transactions of the shards that the asked node owns, as with ListGroups.
 * KIPs: 664, 994 (duration filter, v1), 1152 (pattern of transactional ids, v2).
 */
import { KafkaError } from "@moldau/base";
import { Reader, readListTransactionsResponse, writeListTransactionsResponse } from "@moldau/protocol";
import { type ResponseFrame, encodeResponse, type Call, relay } from "../requests/call";
import { coordinatorsAtPort } from "../routing/coordinators-at-port";
import { askCoordinator, kafkaCall } from "../routing/forward";
import type { Gateway } from "../gateway";

export async function listTransactions(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const owners = coordinatorsAtPort(call, gateway);
  const replies = await Promise.all(owners.map((ownerId) => askCoordinator(call, gateway, ownerId, kafkaCall(call))));
  // A single response is passed on as it is: the coordinator wrote it in the client's version.
  const [first, ...others] = replies;
  if (first?.error === undefined && first !== undefined && others.length === 0) return relay(call, first.body);
  let errorCode: number = KafkaError.NONE;
  const unknownStateFilters = new Set<string>();
  const transactionStates = replies.flatMap((reply) => {
    if (reply.error !== undefined) {
      errorCode = reply.error;
      return [];
    }
    const answered = readListTransactionsResponse(new Reader(reply.body), call.version);
    if (answered.errorCode !== 0) errorCode = answered.errorCode;
    for (const filter of answered.unknownStateFilters) unknownStateFilters.add(filter);
    return answered.transactionStates;
  });
  return encodeResponse(call, writeListTransactionsResponse, {
    errorCode,
    unknownStateFilters: [...unknownStateFilters],
    transactionStates,
  });
}
