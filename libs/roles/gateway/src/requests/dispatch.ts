import {
  ApiKey,
  BudgetError,
  HEADER_BUDGET,
  Reader,
  readRequestHeader,
  readTraceTag,
  type RequestHeader,
} from "@moldau/protocol";
import { KafkaError, type NodeId } from "@moldau/base";
import type { ExchangeMemory } from "@moldau/net";
import { unsupportedApiVersions } from "../apis/18-api-versions";
import type { ResponseFrame, Call, ClientInformation } from "./call";
import { type Channel, CloseConnection } from "./channel";
import { shareOf } from "../advertise";
import type { Gateway } from "../gateway";
import type { Identity } from "../connections/identity";
import { countLoad } from "../pools/client-load";
import { type TenantCall, tenantCallOf } from "../tenants/tenant-call";
import type { RequestMetrics } from "./request-metrics";
import { controllerApis } from "./controller-apis";
import { arrivalOf, openRequestSpan, recordAnswered, recordClosed } from "./request-trace";
import { recordRejected } from "./rejected-requests";
import { type ServedApi, servedApis } from "./served-apis";

/** What a request needs from its connection. */
export interface Origin {
  identity: Identity;
  client: ClientInformation;
  listener: string;
  /** The listener is one of controllers (KIP-919). */
  forControllers?: boolean;
  targetNode: NodeId | undefined;
  signal: AbortSignal;
  memory: ExchangeMemory;
  channel: Channel;
  /** Called when a request fails in a way that closes the connection. */
  onFailure?: ((error: unknown) => void) | undefined;
}

/**
 * Handles one request frame. For an unknown version of ApiVersions, the response lists the supported versions. Any
 * other unknown API or version, and a malformed request, closes the connection.
 * Rejects with CloseConnection, after a call of `origin.onFailure`.
 */
export function dispatch(
  frame: Uint8Array,
  origin: Origin,
  gateway: Gateway,
  metrics: RequestMetrics,
): Promise<ResponseFrame> {
  let call: Call | undefined;
  try {
    const opened = openCall(frame, origin, gateway, metrics);
    if ("response" in opened) return Promise.resolve(opened.response);
    const { served } = opened;
    const started = opened.call;
    call = started;
    const { quotas, redirects } = gateway;
    quotas.follow(gateway.image);
    // For a tenant's user, `begin` adds the tenant's prefix to the request's names, and returns a response only if the handler
    // must not run.
    const tenantCall = tenantCallOf(call, gateway, origin.forControllers === true);
    const handled =
      tenantCall?.begin() ??
      (redirects ? redirects.serve(call, gateway, served.handler) : served.handler(call, gateway));
    if (quotas.enabled) call.workMs = gateway.clock.monotonicMs() - call.startedMs;
    return Promise.resolve(handled).then(
      (response) => {
        try {
          return finish(started, served, response, gateway, metrics, tenantCall);
        } catch (error) {
          return fail(started, error, origin, gateway, metrics);
        }
      },
      (error: unknown) => fail(started, error, origin, gateway, metrics),
    );
  } catch (error) {
    return fail(call, error, origin, gateway, metrics);
  }
}

/** Reads the header. Returns a response only for an unknown version of ApiVersions. */
function openCall(
  frame: Uint8Array,
  origin: Origin,
  gateway: Gateway,
  metrics: RequestMetrics,
): { call: Call; served: ServedApi } | { response: ResponseFrame } {
  const { identity } = origin;
  const startedMs = gateway.clock.monotonicMs();
  let header: RequestHeader;
  let parent = "";
  const reader = new Reader(frame, 0, HEADER_BUDGET);
  try {
    header = readRequestHeader(reader);
    if (header.unknownTags !== undefined) {
      parent = readTraceTag(header.unknownTags);
      // The tags are dropped to free their memory, because the header lives as long as the request.
      delete header.unknownTags;
    }
  } catch (error) {
    const reason = error instanceof BudgetError ? "over-budget" : "malformed";
    metrics.closing(reason);
    throw new CloseConnection(`malformed request header: ${(error as Error).message}`, reason);
  }
  const served = (origin.forControllers === true ? controllerApis : servedApis).get(header.apiKey);
  if (!served || header.apiVersion < served.min || header.apiVersion > served.max) {
    if (served && header.apiKey === ApiKey.ApiVersions) {
      metrics.errorCell(header.apiKey, KafkaError.UNSUPPORTED_VERSION).value++;
      return { response: unsupportedApiVersions(header.correlationId, served) };
    }
    metrics.closing("unsupported");
    throw new CloseConnection(
      served
        ? `${metrics.nameOf(header.apiKey)} version ${header.apiVersion} is not supported; ` +
            `the supported versions are ${served.min} to ${served.max}`
        : `API key ${header.apiKey} is not supported`,
      "unsupported",
    );
  }
  // A standalone gateway assigns each client to a share, which decides the broker addresses that it is given.
  if (gateway.policy.kind !== "self") {
    const { client } = origin;
    client.share ??= shareOf(header.clientId, client.address ?? identity.requester.host);
  }
  const heldSinceMs = origin.channel.heldSinceMs ?? 0;
  const arrivedMs = arrivalOf(gateway, startedMs, heldSinceMs);
  const span = gateway.context.telemetry.tracing.samples(parent)
    ? openRequestSpan(gateway, metrics.nameOf(header.apiKey), parent, arrivedMs)
    : undefined;
  const call: Call = {
    apiKey: header.apiKey,
    version: header.apiVersion,
    correlationId: header.correlationId,
    clientId: header.clientId,
    body: frame.subarray(reader.offset),
    budget: gateway.budgets.of(header.apiKey),
    requester: identity.requester,
    mapping: undefined,
    byDelegationToken: identity.byDelegationToken,
    user: identity.user,
    client: origin.client,
    listener: origin.listener,
    targetNode: origin.targetNode,
    signal: origin.signal,
    span,
    namesTrace: parent !== "",
    startedMs,
    arrivedMs,
    heldSinceMs,
    otherSpans: undefined,
    failure: undefined,
    routineError: KafkaError.NONE,
    isListed: false,
    throttleMs: 0,
    decoded: undefined,
    fetchSession: undefined,
    lastHop: undefined,
    lastEndedHop: undefined,
    requestedWaitMs: 0,
    errors: undefined,
    groupId: undefined,
    memory: origin.memory,
    channel: origin.channel,
    workMs: 0,
    laterWorkMs: 0,
  };
  return { call, served };
}

/** Counts and records a request that has its response, and returns the response with its throttle time. */
function finish(
  call: Call,
  { throttling }: ServedApi,
  response: ResponseFrame,
  gateway: Gateway,
  metrics: RequestMetrics,
  tenantCall: TenantCall | undefined,
): ResponseFrame {
  const { quotas } = gateway;
  if (gateway.policy.kind !== "self") countLoad(call, response);
  gateway.audit?.record(call, response);
  if (tenantCall !== undefined) {
    const beganMs = quotas.limitsTenants ? gateway.clock.monotonicMs() : undefined;
    response = tenantCall.finish(response);
    if (beganMs !== undefined) call.laterWorkMs += gateway.clock.monotonicMs() - beganMs;
  }
  // The controller enforces a tenant's mutation rate, but only the gateway can pause a client that ignores the throttle time.
  if (quotas.enabled || call.client.tenantTraffic?.limits.mutationRate !== undefined) {
    if (throttling === "exempt") quotas.countExemptWork(call);
    else if (throttling !== "own") response = quotas.countWork(call, response);
  }
  const answeredMs = gateway.clock.monotonicMs();
  metrics.answered(call.apiKey, call.version);
  metrics.countErrors(call.apiKey, call.errors);
  let responseBytes = 0;
  if (response !== null) for (const piece of response) responseBytes += piece.length;
  call.throttleMs = gateway.clients.table.count(call, call.body.length, responseBytes, answeredMs);
  recordAnswered(call, gateway, metrics, response, answeredMs);
  return response;
}

/** `call` is undefined if the header was rejected, which is counted already. */
function fail(
  call: Call | undefined,
  error: unknown,
  origin: Origin,
  gateway: Gateway,
  metrics: RequestMetrics,
): Promise<never> {
  if (call !== undefined) {
    metrics.countErrors(call.apiKey, call.errors);
    gateway.clients.table.count(call, call.body.length, 0, gateway.clock.monotonicMs());
    if (error instanceof CloseConnection) metrics.closing(error.reason);
    recordClosed(call, gateway, metrics, error);
  } else if (error instanceof CloseConnection) {
    const errorCode = error.reason === "unsupported" ? KafkaError.UNSUPPORTED_VERSION : KafkaError.INVALID_REQUEST;
    recordRejected(gateway, origin, { errorCode, message: error.message });
  }
  origin.onFailure?.(error);
  return Promise.reject(error as Error);
}
