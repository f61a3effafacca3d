import { KafkaError, type KafkaErrorCode, type NodeId } from "@moldau/base";
import type { KafkaCall } from "@moldau/contracts";
import { GROUP_METADATA_TOPIC, isGroupHeld } from "@moldau/metadata";
import { MessageTooLong, PeerUnavailable } from "@moldau/rpc";
import { type ResponseFrame, type Call, callContext, relay } from "../requests/call";
import { CloseConnection } from "../requests/channel";
import { Hop } from "../requests/hop";
import { noteFailure } from "../requests/request-trace";
import type { Gateway } from "../gateway";
import { routeToOwner } from "./routes";

/** Added to the timeout that a client sets, for calls to other roles on its behalf. */
const graceMs = 1_000;

/**
 * How long a client waits for the outcome of a change that the controller may be executing, even if the request names a shorter
 * timeout: the client would repeat the change, and get an error for it. Clients give up a request after 30 s by default.
 */
export const changeRecoveryMs = 25_000;

/** The deadline of an internal call for a client's timeout. */
export function deadlineFor(timeoutMs: number): number {
  return Math.max(0, timeoutMs) + graceMs;
}

/**
 * Returns the error if another role could not be reached. Any other failure is a fault of that role: it is logged, and the result
 * is undefined.
 * @throws CloseConnection if the client has disconnected and no response is needed
 */
export function unavailabilityOf(
  call: Call,
  gateway: Gateway,
  error: unknown,
  peer: string,
): PeerUnavailable | undefined {
  if (call.signal.aborted) throw new CloseConnection("the client has disconnected");
  if (error instanceof PeerUnavailable) return error;
  gateway.context.telemetry.log.error({ err: error, apiKey: call.apiKey, peer }, `${peer} failed to respond`);
  return undefined;
}

/** The error code for a failure that `unavailabilityOf` has logged. */
export function codeOf(error: unknown): KafkaErrorCode {
  return error instanceof MessageTooLong ? KafkaError.MESSAGE_TOO_LARGE : KafkaError.UNKNOWN_SERVER_ERROR;
}

/** A client's request in its own encoding, for the role that handles it. */
export function kafkaCall(call: Call, body: Uint8Array = call.body, version: number = call.version): KafkaCall {
  return {
    apiKey: call.apiKey,
    apiVersion: version,
    clientId: call.clientId ?? "",
    principal: call.requester.principal,
    clientHost: call.requester.host,
    listener: call.listener,
    body,
    targetNodeId: call.targetNode ?? -1,
    byDelegationToken: call.byDelegationToken,
    confinement: confinementOf(call.requester),
  };
}

/** A request of one group. It says whether a mirror holds the group, because the coordinator may not know that yet. */
export function groupCall(call: Call, { image }: Gateway, groupId: string, body?: Uint8Array): KafkaCall {
  call.groupId = groupId;
  const request = kafkaCall(call, body);
  if (isGroupHeld(image, groupId)) request.groupHeldAtOffset = image.offset;
  return request;
}

export function confinementOf({ tenant }: Call["requester"]): KafkaCall["confinement"] {
  return tenant === undefined ? undefined : { tenant };
}

export type Forwarded = { body: Uint8Array; error?: undefined } | { error: KafkaErrorCode };

/** Group requests wait at the coordinator for members to join, for as long as a rebalance takes at most (Kafka's maximum). */
const groupDeadlineMs = 30 * 60_000;

/** Sends a request to the coordinator on `ownerId`. If it cannot be reached, the response is "not available". */
export async function askCoordinator(
  call: Call,
  gateway: Gateway,
  ownerId: NodeId,
  request: KafkaCall,
): Promise<Forwarded> {
  const hop = new Hop(call, gateway.clock, "coordinator", ownerId);
  try {
    const reply = await gateway.context.peers
      .coordinator(ownerId)
      .handle(request, callContext(call, gateway, groupDeadlineMs));
    hop.end(reply.phases);
    if (reply.errorCode) return { error: reply.errorCode as KafkaErrorCode };
    return { body: reply.body };
  } catch (error) {
    hop.fail(error);
    const trouble = unavailabilityOf(call, gateway, error, `coordinator ${ownerId}`);
    noteFailure(call, trouble ? KafkaError.COORDINATOR_NOT_AVAILABLE : codeOf(error));
    if (!trouble) return { error: codeOf(error) };
    // Repeating a commit or a join is safe, but only the client knows whether it still wants it.
    return { error: trouble.mayHaveBeenSent ? KafkaError.NOT_COORDINATOR : KafkaError.COORDINATOR_NOT_AVAILABLE };
  }
}

/**
 * Forwards a request unchanged to the owner of the shard of `id` (a group, a transactional id), and the response to the client.
 * `refuse` creates the response if there is no owner.
 */
export async function relayToOwner(
  call: Call,
  gateway: Gateway,
  { shardTopic, id }: { shardTopic: string; id: string },
  refuse: (error: KafkaErrorCode) => Uint8Array[],
): Promise<ResponseFrame> {
  const route = routeToOwner(gateway.image, shardTopic, id);
  if (route.error !== undefined) return refuse(route.error);
  const request = shardTopic === GROUP_METADATA_TOPIC ? groupCall(call, gateway, id) : kafkaCall(call);
  const reply = await askCoordinator(call, gateway, route.ownerId, request);
  return reply.error === undefined ? relay(call, reply.body) : refuse(reply.error);
}

/** Sends a request to the active controller. Then waits, at most a second, until this gateway's image contains the change. */
export async function askController(
  call: Call,
  gateway: Gateway,
  { timeoutMs, recoveryMs = 0 }: { timeoutMs: number; recoveryMs?: number },
  request: KafkaCall = kafkaCall(call),
): Promise<Forwarded> {
  const { peers, observer } = gateway.context;
  const hop = new Hop(call, gateway.clock, "controller", -1);
  try {
    const onActiveController = (voter: NodeId, tookMs: number) => hop.foundController(voter, tookMs);
    const context = { ...callContext(call, gateway, deadlineFor(timeoutMs)), recoveryMs, onActiveController };
    const reply = await peers.controller().handle(request, context);
    if (reply.errorCode) {
      hop.fail("no controller is active");
      noteFailure(call, KafkaError.NOT_CONTROLLER);
      return { error: KafkaError.NOT_CONTROLLER };
    }
    hop.end(reply.phases);
    if (reply.metadataOffset !== undefined)
      await observer.waitFor(reply.metadataOffset, graceMs).catch(() => undefined);
    return { body: reply.body };
  } catch (error) {
    hop.fail(error);
    const trouble = unavailabilityOf(call, gateway, error, "the controller");
    const errorCode = trouble ? KafkaError.NOT_CONTROLLER : codeOf(error);
    noteFailure(call, errorCode);
    return { error: errorCode };
  }
}
