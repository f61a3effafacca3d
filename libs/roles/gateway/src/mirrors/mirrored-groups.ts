/**
 * Hooks around the requests of consumer groups, for a cluster that mirrors another one, its source. A group that still runs at the source
 * is *held* here: the coordinator does not let it run, and the mirror agent copies its offsets. Before a member joins, the agent is asked
 * to *admit* the group, which takes it over from the source if its members there have stopped.
 *
 * Whatever the agent decides, the request then continues to the coordinator. The gateway rejects it only if the group may not run and the
 * metadata does not mark it as held yet. Each function returns undefined if there is nothing to wait for. See
 * docs/internals/mirrored-groups.md.
 */
import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { MIRROR_CLIENT_ID, type MirroredGroups } from "@moldau/host";
import { activeMirroredGroupOf, isGroupHeld, mirrorsOf, writesOffsetsBack } from "@moldau/metadata";
import { AclOperation, NODE_PRINCIPAL } from "@moldau/security";
import { rateLimited } from "@moldau/telemetry";
import type { Gateway } from "../gateway";
import { keepsAddresses } from "../handover/client-families";
import { GROUP } from "../requests/authorization";
import type { Call } from "../requests/call";
import { Hop } from "../requests/hop";

const JOIN_WAIT_MS = 5_000;
/** kafkajs restarts its consumer after six failed attempts to join. */
const KAFKAJS_JOIN_WAIT_MS = 30_000;
/** The longest wait for requests whose clients expect a prompt response, and retry by themselves. */
const WAIT_MS = 2_000;

type Pending = Promise<unknown> | undefined;
/** Resolves with an error if the gateway has to reject the request itself, as the coordinator would. */
type Admission = Promise<KafkaErrorCode | undefined> | undefined;

/** Call this before JoinGroup. Half of the client's timeout is left for the rebalance. */
export function admitMember(
  call: Call,
  gateway: Gateway,
  request: { groupId: string; memberId: string; rebalanceTimeoutMs: number; sessionTimeoutMs: number },
): Admission {
  const { groupId } = request;
  if (!gateway.mirrors.areFollowing || (request.memberId !== "" && !isGroupHeld(gateway.image, groupId)))
    return undefined;
  // Version 0 has no rebalance timeout.
  const timeoutMs = request.rebalanceTimeoutMs < 0 ? request.sessionTimeoutMs : request.rebalanceTimeoutMs;
  const waitMs = Math.min(timeoutMs / 2, keepsAddresses(call.client) ? KAFKAJS_JOIN_WAIT_MS : JOIN_WAIT_MS);
  return admitJoin(call, gateway, { groupId, waitMs, errorCode: KafkaError.UNKNOWN_MEMBER_ID });
}

/** Call this before the heartbeat of a consumer, share or streams group. A member joins with epoch 0. */
export function admitHeartbeat(
  call: Call,
  gateway: Gateway,
  { groupId, memberEpoch }: { groupId: string; memberEpoch: number },
): Admission {
  if (memberEpoch !== 0 || !gateway.mirrors.areFollowing) return undefined;
  return admitJoin(call, gateway, { groupId, waitMs: WAIT_MS, errorCode: KafkaError.COORDINATOR_LOAD_IN_PROGRESS });
}

/** Call this before a commit. `generation` is negative for tools, and for consumers that assign partitions themselves. */
export function admitCommit(
  call: Call,
  gateway: Gateway,
  { groupId, generation = -1 }: { groupId: string; generation?: number },
): Pending {
  return generation < 0 && isGroupHeld(gateway.image, groupId) ? admit(call, gateway, groupId, WAIT_MS) : undefined;
}

/** Call this before OffsetFetch, so that a consumer that assigns partitions itself continues after its last commit at the source. */
export function refreshOffsets(call: Call, gateway: Gateway, groupId: string): Pending {
  if (!isGroupHeld(gateway.image, groupId)) return undefined;
  return withAgent(call, gateway, { groupId, operation: AclOperation.DESCRIBE }, (groups) => groups.refresh(groupId));
}

/** Call this after OffsetCommit and before its response, so that a consumer that goes back to the source repeats nothing. */
export function writeOffsetsBack(call: Call, gateway: Gateway, groupId: string): Pending {
  const { image } = gateway;
  const entries = activeMirroredGroupOf(image, groupId);
  const isWanted = [...mirrorsOf(image).values()].filter(writesOffsetsBack).some(({ name }) => {
    const state = entries.find(({ mirror }) => mirror === name)?.state;
    // A group that has started here has no state at its first commit.
    return state === "moved" || state === undefined;
  });
  if (!isWanted) return undefined;
  return withAgent(call, gateway, { groupId, operation: AclOperation.READ }, (groups) => groups.writeBack(groupId));
}

/** Calls `next` when `pending` has resolved, or synchronously if nothing is pending. */
export function after<T>(pending: Pending, next: () => Promise<T>): Promise<T> {
  return pending === undefined ? next() : pending.then(next);
}

/** Works like `after`, for a member that joins. */
export function ifAdmitted<T>(
  admission: Admission,
  next: () => Promise<T>,
  reject: (errorCode: KafkaErrorCode) => T,
): Promise<T> {
  return admission?.then((errorCode) => (errorCode === undefined ? next() : reject(errorCode))) ?? next();
}

function admitJoin(
  call: Call,
  gateway: Gateway,
  { groupId, waitMs, errorCode }: { groupId: string; waitMs: number; errorCode: KafkaErrorCode },
): Admission {
  return admit(call, gateway, groupId, waitMs)?.then((mayRun) =>
    mayRun === false && !isGroupHeld(gateway.image, groupId) ? errorCode : undefined,
  );
}

function admit(call: Call, gateway: Gateway, groupId: string, waitMs: number): Pending {
  call.requestedWaitMs = Math.max(call.requestedWaitMs, waitMs);
  return withAgent(call, gateway, { groupId, operation: AclOperation.READ }, (groups) => {
    const hop = new Hop(call, gateway.clock, "mirror", gateway.context.nodeId);
    return groups.admit(groupId, { waitMs, signal: call.signal }).finally(() => hop.end());
  });
}

/** Does nothing for the agent's own requests, or for a client whose request the coordinator will reject. */
function withAgent(
  { requester, clientId }: Call,
  gateway: Gateway,
  { groupId, operation }: { groupId: string; operation: AclOperation },
  work: (groups: MirroredGroups) => Promise<unknown>,
): Pending {
  if (requester.principal === NODE_PRINCIPAL && clientId?.startsWith(MIRROR_CLIENT_ID)) return undefined;
  if (!gateway.access.allows(requester, operation, GROUP, groupId, { quiet: true })) return undefined;
  return gateway.mirrors
    .agent()
    .then(({ groups }) => work(groups))
    .catch((error: unknown) => {
      rateLimited(gateway.context.telemetry.log).warn(
        { err: error, group: groupId },
        "the mirror agent is unavailable",
      );
    });
}
