/** InitProducerId, versions 0–5, with a transactional id. The gateway handles requests without one. KIP-98, KIP-360. */
import { readInitProducerIdRequest, writeInitProducerIdResponse } from "@moldau/protocol";
import {
  type ApiHandler,
  callerOf,
  decode,
  encode,
  mayUseTransactionalId,
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  WRITE,
} from "./api";

export const initProducerId: ApiHandler = async (call, context, signal) => {
  const body = decode(call, readInitProducerIdRequest);
  const transactionalId = body.transactionalId ?? "";
  if (!mayUseTransactionalId(call, context, WRITE, transactionalId)) {
    return encode(call, writeInitProducerIdResponse, {
      errorCode: TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
      producerId: -1,
      producerEpoch: -1,
    });
  }
  const ask = { caller: callerOf(call), body };
  const { transactions, admission } = context;
  const state = transactions.shards.stateOf(transactionalId);
  const isNew = state !== undefined && state.get(transactionalId) === undefined;
  const overLimit = isNew ? admission.admit("transactionalIds", transactionalId) : undefined;
  const answer = overLimit ?? (await transactions.askWithProducerId(transactionalId, "initProducerId", ask, signal));
  const reply = "refused" in answer ? { errorCode: answer.refused, producerId: -1, producerEpoch: -1 } : answer.reply;
  return encode(call, writeInitProducerIdResponse, reply);
};
