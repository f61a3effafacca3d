// The steps that ShareFetch and ShareAcknowledge have in common. `itemsOf` turns a request into one item for each partition, `routeItems`
// authorizes them and checks their leader, and `askBroker` sends them. Each step stores its outcome in the item's `result`, from which
// `responseTopics` builds the response.
import { KafkaError, type KafkaErrorCode, type NodeId, partitionKey, type Uuid } from "@moldau/base";
import { shareGroupConfigOf } from "@moldau/config";
import {
  newShareResult,
  type ShareAcknowledgement,
  type ShareRequest,
  type ShareResult,
  ShareSessionEnd,
} from "@moldau/contracts";
import { SHARE_FEATURE } from "@moldau/metadata";
import { AclOperation } from "@moldau/security";
import type { Gateway } from "../gateway";
import { GROUP, mayUse } from "../requests/authorization";
import { type Call, nodeEndpoints } from "../requests/call";
import { Hop } from "../requests/hop";
import { noteFailure } from "../requests/request-trace";
import { codeOf, unavailabilityOf } from "../routing/forward";
import { routeToLeader } from "../routing/routes";
import type { SessionPartition, ShareSession } from "./share-session";
import type { SessionName } from "./share-sessions";

/** Covers the time for which a leader waits for the share coordinator, and is shorter than the request timeout of clients. */
const DEADLINE_MS = 20_000;
const MEMBER_ID_LENGTH_MAX = 36;
/** The acknowledge type that renews a lock (KIP-1222). */
const RENEW = 4;
/** The most offsets in a reclaim. A partition never has more record locks than this. */
const RECLAIMED_MAX = 15_000;

/** An error of the whole request. */
export interface RequestError {
  readonly errorCode: KafkaErrorCode;
  readonly errorMessage?: string;
}

/**
 * A job worker's request for new locks on records that it still processes after losing their locks. This is an extension of
 * Moldau.
 */
interface Reclaim {
  readonly reclaimedOffsets?: number[];
  readonly keptOffsets?: number[];
}

/** One partition of a request or its session. */
export interface ShareItem {
  readonly key: string;
  readonly topicId: Uuid;
  readonly partition: number;
  /** The acknowledgements that are still to be sent. */
  acknowledgements: ShareAcknowledgement[];
  /** The request has acknowledgements for the partition, so the response must list it. */
  readonly isAcknowledged: boolean;
  readonly reclaim?: Reclaim | undefined;
  /** Set if the session fetches from the partition. */
  fetched: SessionPartition | undefined;
  readonly result: ShareResult;
}

interface AcknowledgingRequest {
  readonly isRenewAck: boolean;
  readonly topics: readonly {
    readonly topicId: Uuid;
    readonly partitions: readonly (Reclaim & {
      readonly partitionIndex: number;
      readonly acknowledgementBatches: readonly (Omit<ShareAcknowledgement, "types"> & {
        acknowledgeTypes: number[];
      })[];
      readonly reclaims?: boolean;
    })[];
  }[];
}

export function invalid(errorMessage: string): RequestError {
  return { errorCode: KafkaError.INVALID_REQUEST, errorMessage };
}

/** Checks the feature, the ids and Read on the group. Source: KafkaApis.handleShareFetchRequest. */
export function sessionNameOf(
  call: Call,
  gateway: Gateway,
  { groupId, memberId }: { groupId: string | null; memberId: string | null },
): SessionName | RequestError {
  if ((gateway.image.features.get(SHARE_FEATURE) ?? 0) === 0) {
    const errorMessage = "Share groups are off. Run `moldau cluster finalize` to turn them on.";
    return { errorCode: KafkaError.UNSUPPORTED_VERSION, errorMessage };
  }
  if (groupId === null) return invalid("The group id is missing.");
  if (!gateway.access.allows(call.requester, AclOperation.READ, GROUP, groupId)) {
    return { errorCode: KafkaError.GROUP_AUTHORIZATION_FAILED };
  }
  if (memberId === null || memberId === "" || memberId.length > MEMBER_ID_LENGTH_MAX) {
    return invalid(`The member id must have 1 to ${MEMBER_ID_LENGTH_MAX} characters.`);
  }
  return { nodeId: gateway.addressedNode(call), groupId, memberId };
}

/** The partitions that a request names, by key. */
export function itemsOf({ topics, isRenewAck }: AcknowledgingRequest): Map<string, ShareItem> {
  const items = new Map<string, ShareItem>();
  for (const { topicId, partitions } of topics) {
    for (const named of partitions) {
      const { partitionIndex: partition, acknowledgementBatches: batches } = named;
      const key = partitionKey(topicId, partition);
      const result = newShareResult();
      if (items.get(key)?.isAcknowledged === true)
        rejectAcknowledgements(result, "The request lists the partition twice.");
      else if (!isRenewAck && batches.some(({ acknowledgeTypes }) => acknowledgeTypes.includes(RENEW))) {
        rejectAcknowledgements(result, "Renewing a lock requires version 2 and IsRenewAck.");
      }
      const isValid = result.acknowledgeErrorCode === KafkaError.NONE;
      const acknowledgements = (isValid ? batches : []).map((batch) => ({
        firstOffset: batch.firstOffset,
        lastOffset: batch.lastOffset,
        types: new Uint8Array(batch.acknowledgeTypes),
        keepsAttempt: batch.keepsAttempt,
        delayMs: batch.delayMs,
        failure: batch.failure,
        runsAlone: batch.runsAlone,
      }));
      const isAcknowledged = batches.length > 0 || !isValid;
      items.set(key, {
        key,
        topicId,
        partition,
        acknowledgements,
        isAcknowledged,
        reclaim: named.reclaims === true ? named : undefined,
        fetched: undefined,
        result,
      });
    }
  }
  return items;
}

function rejectAcknowledgements(result: ShareResult, message: string): void {
  result.acknowledgeErrorCode = KafkaError.INVALID_REQUEST;
  result.acknowledgeErrorMessage = message;
}

/**
 * Checks Read on the topics, and that the session's broker leads the partitions. Returns the items to send; the others get their
 * error. Unlike a Fetch, a request is not forwarded to another leader: a client that moves a partition to the session of its new
 * leader could not acknowledge the records there.
 */
export function routeItems(
  call: Call,
  gateway: Gateway,
  session: ShareSession,
  items: Iterable<ShareItem>,
): ShareItem[] {
  const { image } = gateway;
  const routed: ShareItem[] = [];
  let last: { topicId: Uuid; error: KafkaErrorCode | undefined } | undefined;
  for (const item of items) {
    const { topicId } = item;
    if (topicId !== last?.topicId) {
      const name = image.topicsById.get(topicId)?.name;
      const isDenied = name !== undefined && !mayUse(call, gateway, AclOperation.READ, name);
      last = { topicId, error: isDenied ? KafkaError.TOPIC_AUTHORIZATION_FAILED : undefined };
    }
    const route =
      last.error === undefined ? routeToLeader(image, { id: topicId }, item.partition) : { error: last.error };
    // At a bootstrap port, the first leader becomes the session's broker.
    if (route.error === undefined) session.brokerId ??= route.leaderId;
    if (route.error === undefined && route.leaderId === session.brokerId) routed.push(item);
    else {
      fail(item, route.error ?? KafkaError.NOT_LEADER_OR_FOLLOWER);
      session.noteHeld(item.key, undefined);
    }
  }
  return routed;
}

function fail({ result, acknowledgements, fetched, isAcknowledged }: ShareItem, errorCode: KafkaErrorCode): void {
  if (acknowledgements.length > 0) result.acknowledgeErrorCode = errorCode;
  if (fetched !== undefined || !isAcknowledged) result.errorCode = errorCode;
}

type Limits = Omit<ShareRequest, "groupId" | "holder" | "memberId" | "partitions" | "end">;

/**
 * Sends the acknowledgements of the items to the session's broker, and acquires records within the limits. The call is not cancelled
 * when the client disconnects: the acknowledgements still count, and the release that follows ends its wait.
 */
export async function askBroker(
  call: Call,
  gateway: Gateway,
  { session, items, closes }: { session: ShareSession; items: readonly ShareItem[]; closes: boolean },
  limits: Limits,
): Promise<void> {
  const { brokerId, id } = session;
  if (brokerId === undefined || (items.length === 0 && !closes)) return;
  const { context, clock } = gateway;
  const request: ShareRequest = {
    groupId: id.groupId,
    holder: id.holder,
    memberId: id.memberId,
    end: closes ? ShareSessionEnd.SHARE_SESSION_END_CLOSED : ShareSessionEnd.SHARE_SESSION_END_UNSPECIFIED,
    partitions: items.map(({ topicId, partition, acknowledgements, fetched, reclaim }) => ({
      topicId,
      partition,
      acknowledgements,
      acquires: fetched !== undefined,
      isNew: fetched?.isNew === true,
      reclaims: reclaim !== undefined,
      reclaimed: jobsAt(reclaim?.reclaimedOffsets),
      kept: jobsAt(reclaim?.keptOffsets),
    })),
    ...limits,
  };
  const hop = new Hop(call, clock, "share", brokerId);
  session.requestsInProgress++;
  try {
    const { partitions, phases } = await context.peers.broker(brokerId).share(request, {
      traceparent: call.span?.traceparent ?? "",
      deadlineMs: DEADLINE_MS,
      callerNodeId: context.nodeId,
      lend: (giveBack) => call.memory.lend(giveBack),
    });
    hop.end(phases);
    const received = gateway.rackTraffic.with(brokerId).fetch;
    for (const { records } of partitions) for (const { length } of records) received.value += length;
    const heldUntilMs = clock.monotonicMs() + lockDurationMs(gateway, session);
    items.forEach((item, i) => {
      takeResult(item, partitions[i]!);
      session.noteHeld(item.key, item.result.heldRecords > 0 ? heldUntilMs : undefined);
      if (item.fetched !== undefined && limits.maxRecords > 0)
        item.fetched.isNew = item.result.errorCode !== KafkaError.NONE;
    });
  } catch (error) {
    hop.fail(error);
    const isUnavailable = unavailabilityOf(call, gateway, error, `broker ${brokerId}`) !== undefined;
    for (const item of items) fail(item, isUnavailable ? KafkaError.NOT_LEADER_OR_FOLLOWER : codeOf(error));
  } finally {
    session.requestsInProgress--;
  }
  // The release may have overtaken this call while the broker was opening a partition.
  if (session.hasEnded && items.some(({ result }) => result.heldRecords > 0)) gateway.shareSessions.abandon(session);
}

function jobsAt(offsets: readonly number[] | undefined): { offset: number }[] {
  if (offsets === undefined) return [];
  return offsets
    .slice(0, RECLAIMED_MAX)
    .filter(Number.isSafeInteger)
    .map((offset) => ({ offset }));
}

/** A fetch that waits long makes several calls, and only the first has the acknowledgements. */
function takeResult(item: ShareItem, reply: ShareResult): void {
  const { result } = item;
  if (item.acknowledgements.length > 0) {
    result.acknowledgeErrorCode = reply.acknowledgeErrorCode;
    result.acknowledgeErrorMessage = reply.acknowledgeErrorMessage;
    item.acknowledgements = [];
  }
  result.errorCode = reply.errorCode;
  result.errorMessage = reply.errorMessage;
  result.records = reply.records;
  result.acquired = reply.acquired;
  if (reply.sampled !== undefined) result.sampled = reply.sampled;
  if (reply.deletedRecords !== undefined) result.deletedRecords = reply.deletedRecords;
  result.heldRecords = reply.heldRecords;
}

export function lockDurationMs({ image, config }: Gateway, { id }: ShareSession): number {
  return shareGroupConfigOf(image, config, id.groupId).recordLockDurationMs;
}

interface CurrentLeader {
  leaderId: NodeId;
  leaderEpoch: number;
}

/** The topics of a response, and the endpoints of the leaders that it names (KIP-951). */
export function responseTopics<Partition>(
  call: Call,
  gateway: Gateway,
  items: Iterable<ShareItem>,
  partitionOf: (item: ShareItem, currentLeader: CurrentLeader | undefined) => Partition,
) {
  const topics = new Map<Uuid, { topicId: Uuid; partitions: Partition[] }>();
  const leaders: NodeId[] = [];
  for (const item of items) {
    const { topicId, result } = item;
    const errorCode = result.errorCode || result.acknowledgeErrorCode;
    noteFailure(call, errorCode);
    const hasMoved = errorCode === KafkaError.NOT_LEADER_OR_FOLLOWER || errorCode === KafkaError.FENCED_LEADER_EPOCH;
    const state = hasMoved ? gateway.image.partition(topicId, item.partition) : undefined;
    if (state !== undefined && state.leader >= 0) leaders.push(state.leader);
    const leader = hasMoved ? { leaderId: state?.leader ?? -1, leaderEpoch: state?.leaderEpoch ?? -1 } : undefined;
    const topic = topics.get(topicId);
    if (topic === undefined) topics.set(topicId, { topicId, partitions: [partitionOf(item, leader)] });
    else topic.partitions.push(partitionOf(item, leader));
  }
  const endpoints = leaders.length === 0 ? [] : nodeEndpoints(leaders, gateway.endpointsForClient(call));
  return { responses: [...topics.values()], nodeEndpoints: endpoints };
}
