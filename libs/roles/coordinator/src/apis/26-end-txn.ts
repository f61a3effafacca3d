/**
 * EndTxn, versions 0–5: responds when the decision is committed, and in a cluster with a bucket when a commit's markers are written too.
 * Since v5 the producer continues with the epoch in the response (KIP-890).
 */
import { readEndTxnRequest, writeEndTxnResponse } from "@moldau/protocol";
import {
  type ApiHandler,
  callerOf,
  decode,
  encode,
  mayUseTransactionalId,
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  WRITE,
} from "./api";

export const endTxn: ApiHandler = async (call, context, signal) => {
  const body = decode(call, readEndTxnRequest);
  if (!mayUseTransactionalId(call, context, WRITE, body.transactionalId)) {
    return encode(call, writeEndTxnResponse, {
      errorCode: TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
      producerId: -1,
      producerEpoch: -1,
    });
  }
  const ask = { caller: callerOf(call), body };
  const answer = await context.transactions.endTransaction(ask, signal);
  const reply = "refused" in answer ? { errorCode: answer.refused, producerId: -1, producerEpoch: -1 } : answer.reply;
  return encode(call, writeEndTxnResponse, reply);
};
