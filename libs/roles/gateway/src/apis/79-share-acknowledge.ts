/**
 * ShareAcknowledge, versions 1–2. Passes the acknowledgements of a share session to the leader, which responds when they are durable.
 * Epoch -1 closes the session and releases its other records. Needs Read on the group and on each topic. KIPs: 932, 951 (leader
 * hints), 1222 (renewal, v2).
 */
import { KafkaError } from "@moldau/base";
import { readShareAcknowledgeRequest, writeShareAcknowledgeResponse } from "@moldau/protocol";
import type { Gateway } from "../gateway";
import { type Call, decode, encodeResponse, type ResponseFrame } from "../requests/call";
import { noteFailure } from "../requests/request-trace";
import {
  askBroker,
  itemsOf,
  lockDurationMs,
  type RequestError,
  responseTopics,
  routeItems,
  sessionNameOf,
} from "../share/share-requests";
import { ShareSession } from "../share/share-session";
import { FINAL_EPOCH, INITIAL_EPOCH, NO_RECORDS } from "../share/share-sessions";

export async function shareAcknowledge(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readShareAcknowledgeRequest);
  const reject = (error: RequestError) => {
    noteFailure(call, error.errorCode);
    return encodeResponse(call, writeShareAcknowledgeResponse, error);
  };
  const name = sessionNameOf(call, gateway, request);
  if ("errorCode" in name) return reject(name);
  const epoch = request.shareSessionEpoch;
  const session =
    epoch === INITIAL_EPOCH ? KafkaError.INVALID_SHARE_SESSION_EPOCH : gateway.shareSessions.resume(name, epoch);
  if (!(session instanceof ShareSession)) return reject({ errorCode: session });

  const items = itemsOf(request);
  const routed = routeItems(call, gateway, session, items.values());
  await askBroker(call, gateway, { session, items: routed, closes: epoch === FINAL_EPOCH }, NO_RECORDS);
  const topics = responseTopics(call, gateway, items.values(), ({ partition, result }, currentLeader) => ({
    partitionIndex: partition,
    errorCode: result.acknowledgeErrorCode || result.errorCode,
    errorMessage: result.acknowledgeErrorMessage || null,
    currentLeader,
  }));
  const acquisitionLockTimeoutMs = lockDurationMs(gateway, session);
  return encodeResponse(call, writeShareAcknowledgeResponse, { acquisitionLockTimeoutMs, ...topics });
}
