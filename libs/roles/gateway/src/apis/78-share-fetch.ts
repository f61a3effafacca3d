/**
 * ShareFetch, versions 1–2. Opens or continues a share session, passes its acknowledgements to the leader, and acquires records
 * there. The fetch quota applies to the records; above it they are still sent, with a throttle time. Needs Read on the group and on
 * each topic. KIPs: 932, 951 (leader hints), 1206 (acquire mode, v2), 1222 (renewal, v2). Moldau's tagged fields for job workers are
 * described in share.proto.
 */
import { KafkaError, partitionKey } from "@moldau/base";
import { shareGroupConfigOf } from "@moldau/config";
import { newShareResult } from "@moldau/contracts";
import { readShareFetchRequest, type ShareFetchRequest, writeShareFetchResponse } from "@moldau/protocol";
import { sleep } from "@moldau/timers";
import type { Gateway } from "../gateway";
import { type Call, decode, encodeResponse, type ResponseFrame } from "../requests/call";
import { CloseConnection } from "../requests/channel";
import { Hop } from "../requests/hop";
import { noteFailure } from "../requests/request-trace";
import { ensureDeadLetterTopic } from "../share/dead-letter-topic";
import {
  askBroker,
  invalid,
  itemsOf,
  lockDurationMs,
  type RequestError,
  responseTopics,
  routeItems,
  sessionNameOf,
  type ShareItem,
} from "../share/share-requests";
import { ShareSession } from "../share/share-session";
import { FINAL_EPOCH, INITIAL_EPOCH, NO_RECORDS } from "../share/share-sessions";

const AcquireMode = { batchOptimized: 0, recordLimit: 1 } as const;
/** A long wait is divided into calls of this length, so that a connection which is to be closed stops acquiring soon. */
const WAIT_SLICE_MS = 1_000;
/** The longest wait of a fetch that may not acquire. Without a wait, clients would fetch in a busy loop. */
const IDLE_WAIT_MS = 100;
/** The most partitions in a session that do not exist. The number of existing ones is bounded by the cluster. */
const UNKNOWN_PARTITIONS_MAX = 1_000;

export async function shareFetch(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readShareFetchRequest);
  const items = itemsOf(request);
  const session = resolveSession(call, gateway, request, items);
  if (!(session instanceof ShareSession)) {
    noteFailure(call, session.errorCode);
    const throttleTimeMs = gateway.quotas.countShareFetch(call, 0);
    return encodeResponse(call, writeShareFetchResponse, { throttleTimeMs, ...session });
  }
  call.requestedWaitMs = request.maxWaitMs;
  ensureDeadLetterTopic(gateway, session.id.groupId);
  const closes = request.shareSessionEpoch === FINAL_EPOCH;
  if (!closes && !request.isRenewAck) addFetched(session, items);
  const routed = routeItems(call, gateway, session, items.values());
  if (closes || request.isRenewAck) await askBroker(call, gateway, { session, items: routed, closes }, NO_RECORDS);
  else await acquire(call, gateway, session, routed, request);
  return respond(call, gateway, session, [...items.values()].filter(mustBeListed), request);
}

function resolveSession(
  call: Call,
  gateway: Gateway,
  request: ShareFetchRequest,
  items: ReadonlyMap<string, ShareItem>,
): ShareSession | RequestError {
  const name = sessionNameOf(call, gateway, request);
  if ("errorCode" in name) return name;
  const problem = checkRequest(request, items);
  if (problem !== undefined) return problem;
  // The session of a closed connection would never end.
  if (call.signal.aborted) throw new CloseConnection("the client has disconnected");
  const { shareSessions, image } = gateway;
  const epoch = request.shareSessionEpoch;
  const session = epoch === INITIAL_EPOCH ? shareSessions.open(name, call) : shareSessions.resume(name, epoch);
  if (!(session instanceof ShareSession)) return { errorCode: session };
  if (epoch === FINAL_EPOCH) return session;

  // As in Kafka, a partition that is named only for its acknowledgements joins the session too.
  const { partitions } = session;
  const sizeBefore = partitions.size;
  for (const { key, topicId, partition } of items.values()) {
    if (!partitions.has(key)) partitions.set(key, { key, topicId, partition, isNew: true, mustRespond: true });
  }
  const hasGrown = partitions.size > sizeBefore;
  for (const { topicId, partitions: forgotten } of request.forgottenTopicsData) {
    for (const partition of forgotten) partitions.delete(partitionKey(topicId, partition));
  }
  const unknown = hasGrown
    ? [...partitions.values()].filter((each) => !image.partition(each.topicId, each.partition))
    : [];
  if (unknown.length <= UNKNOWN_PARTITIONS_MAX) return session;
  shareSessions.abandon(session);
  return invalid(`The session has more than ${UNKNOWN_PARTITIONS_MAX} partitions that do not exist, and was closed.`);
}

function checkRequest(request: ShareFetchRequest, items: ReadonlyMap<string, ShareItem>): RequestError | undefined {
  const { shareSessionEpoch, shareAcquireMode, isRenewAck, maxWaitMs, minBytes, maxBytes, maxRecords } = request;
  const hasFetchLimits = maxWaitMs !== 0 || minBytes !== 0 || maxBytes !== 0 || maxRecords !== 0;
  if (isRenewAck && hasFetchLimits) {
    return invalid("With IsRenewAck, MaxWaitMs, MinBytes, MaxBytes and MaxRecords must be 0.");
  }
  if (shareAcquireMode !== AcquireMode.batchOptimized && shareAcquireMode !== AcquireMode.recordLimit) {
    return invalid(`The acquire mode ${shareAcquireMode} is unknown.`);
  }
  if (shareSessionEpoch === INITIAL_EPOCH && [...items.values()].some(({ isAcknowledged }) => isAcknowledged)) {
    return invalid("The first request of a share session cannot have acknowledgements.");
  }
  return undefined;
}

/** Adds the session's partitions to the items of a request. */
function addFetched(session: ShareSession, items: Map<string, ShareItem>): void {
  for (const fetched of session.partitions.values()) {
    const { key, topicId, partition } = fetched;
    const named = items.get(key);
    if (named !== undefined) named.fetched = fetched;
    else
      items.set(key, {
        key,
        topicId,
        partition,
        acknowledgements: [],
        isAcknowledged: false,
        fetched,
        result: newShareResult(),
      });
  }
}

/**
 * Sends the acknowledgements, and waits for records. Each call to the broker stores its results in `items`. A session that
 * is draining, because its connection is about to be closed, only acknowledges.
 */
async function acquire(
  call: Call,
  gateway: Gateway,
  session: ShareSession,
  items: readonly ShareItem[],
  request: ShareFetchRequest,
): Promise<void> {
  const { clock, shareSessions, quotas } = gateway;
  const target = { session, items, closes: false };
  const deadlineMs = call.startedMs + request.maxWaitMs;
  const leftMs = () => Math.max(0, Math.ceil(deadlineMs - clock.monotonicMs()));
  if (request.maxRecords <= 0 || shareSessions.isDraining(session)) {
    // A stopping gateway waits for a moment in which no call to a broker is pending, so a session that holds nothing makes no
    // call.
    const needsBroker = session.holdsRecords(clock.monotonicMs()) || items.some(({ isAcknowledged }) => isAcknowledged);
    if (needsBroker) await askBroker(call, gateway, target, NO_RECORDS);
    const isClosedNext = call.channel.isLeaving === true && !session.holdsRecords(clock.monotonicMs());
    if (isClosedNext) return;
    const hop = new Hop(call, clock, "timer", gateway.context.nodeId);
    await sleep(Math.min(IDLE_WAIT_MS, leftMs()));
    hop.end();
    return;
  }
  const limits = {
    maxRecords: request.maxRecords,
    maxBytes: Math.max(1, Math.floor(Math.min(request.maxBytes, quotas.fetchBytesMax(call)))),
    minBytes: request.minBytes,
    batchSize: request.batchSize > 0 ? request.batchSize : request.maxRecords,
    isRecordLimit: request.shareAcquireMode === AcquireMode.recordLimit,
    isWorker: request.isWorker,
    takesSuspect: request.takesSuspect,
    extraLockMs: Math.max(0, request.extraLockMs),
    isGatewayGone: false,
  };
  const hasResult = ({ result, isAcknowledged }: ShareItem) =>
    isAcknowledged || result.errorCode !== 0 || result.acquired.length > 0;
  const mayWait = request.minBytes > 0 && items.some(({ fetched }) => fetched !== undefined);
  // A session that was reopened on another connection outlives this one.
  const isWanted = () => !call.signal.aborted && !session.hasEnded && !shareSessions.isDraining(session);
  do await askBroker(call, gateway, target, { maxWaitMs: Math.min(WAIT_SLICE_MS, leftMs()), ...limits });
  while (mayWait && leftMs() > 0 && !items.some(hasResult) && isWanted());
}

/** A response omits the session's partitions that have nothing new. Source: CachedSharePartition.maybeUpdateResponseData. */
function mustBeListed({ fetched, isAcknowledged, result }: ShareItem): boolean {
  if (fetched === undefined) return isAcknowledged;
  const isListed = fetched.mustRespond || isAcknowledged || result.errorCode !== 0 || result.acquired.length > 0;
  fetched.mustRespond = result.errorCode !== KafkaError.NONE;
  return isListed;
}

function respond(
  call: Call,
  gateway: Gateway,
  session: ShareSession,
  items: readonly ShareItem[],
  { wantsExtensions }: ShareFetchRequest,
): ResponseFrame {
  let recordBytes = 0;
  const topics = responseTopics(call, gateway, items, ({ topicId, partition, result }, currentLeader) => {
    const topic = gateway.image.topicsById.get(topicId)?.name;
    if (result.sampled !== undefined)
      gateway.deliveries.add(call, { topic: topic ?? "", partition, reader: session.id.groupId }, result.sampled);
    let bytes = 0;
    for (const { length } of result.records) bytes += length;
    recordBytes += bytes;
    if (topic !== undefined) gateway.clients.table.countTopic(call, "fetch", topic, bytes, result.errorCode);
    return {
      partitionIndex: partition,
      errorCode: result.errorCode,
      errorMessage: result.errorMessage || null,
      acknowledgeErrorCode: result.acknowledgeErrorCode,
      acknowledgeErrorMessage: result.acknowledgeErrorMessage || null,
      currentLeader,
      records: result.records,
      acquiredRecords: result.acquired,
      deletedRecords: (wantsExtensions && result.deletedRecords) || 0,
    };
  });
  return encodeResponse(call, writeShareFetchResponse, {
    throttleTimeMs: gateway.quotas.countShareFetch(call, recordBytes),
    acquisitionLockTimeoutMs: lockDurationMs(gateway, session),
    hasExtensions: wantsExtensions,
    ordersByKey: wantsExtensions && shareGroupConfigOf(gateway.image, gateway.config, session.id.groupId).orderByKey,
    ...topics,
  });
}
