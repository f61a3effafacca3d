/**
 * The spans of a Kafka request. A sampled request has a span from its start. Any other request only notes the times of its
 * *hops*, the calls to other roles, so that spans can be created afterwards if it turns out to be slow or fails.
 */
import { type Clock, type KafkaErrorCode, kafkaErrorName, type NodeId } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import { ApiKey } from "@moldau/protocol";
import type { Span } from "@moldau/telemetry";
import { type Call, type Hop, HopMark } from "./call";

const SLOW_WATCH_MS = 1_000;

/** OpenTelemetry's name and type for what a client does with the request. */
const operations: ReadonlyMap<number, readonly [name: string, type: string]> = new Map([
  [ApiKey.Produce, ["send", "send"]],
  [ApiKey.Fetch, ["poll", "receive"]],
  [ApiKey.ShareFetch, ["poll", "receive"]],
  [ApiKey.ShareAcknowledge, ["ack", "settle"]],
  [ApiKey.OffsetCommit, ["commit", "settle"]],
  [ApiKey.TxnOffsetCommit, ["commit", "settle"]],
]);

/** Attributes of a request's span. Source: OpenTelemetry's semantic conventions for messaging, and for Kafka. */
function describe(call: Call, span: Span): void {
  const { apiKey, version, clientId, heldSinceMs, startedMs } = call;
  const operation = operations.get(apiKey);
  span.setAttribute("messaging.system", "kafka");
  span.setAttribute("kafka.api_version", version);
  span.setAttribute("messaging.client.id", clientId ?? "");
  // The name of the same attribute before OpenTelemetry changed it; dashboards may use it.
  span.setAttribute("messaging.client_id", clientId ?? "");
  const tenant = call.client.tenantTraffic?.name;
  if (tenant !== undefined)
    for (const each of [span, ...(call.otherSpans ?? [])]) each.setAttribute("moldau.tenant", tenant);
  if (operation !== undefined) {
    const [name, type] = operation;
    span.setAttribute("messaging.operation.name", name);
    span.setAttribute("messaging.operation.type", type);
  }
  if (heldSinceMs > 0) span.child("quota wait", { startMs: heldSinceMs }).end(undefined, startedMs);
}

/** Ends the spans of a request once the operating system has taken its response. */
export function endWithResponse(call: Call, span: Span): void {
  const { otherSpans, failure, memory } = call;
  describe(call, span);
  if (failure !== undefined) span.setAttribute("error.type", failure);
  const answer = span.child("answer", { isMinor: true });
  memory.lend(() => {
    answer.end();
    otherSpans?.forEach((other) => other.end(failure));
    span.end(failure);
  });
}

/** Ends the spans of a request that has failed and closes its connection. */
export function endFailed(call: Call, span: Span, error: unknown): void {
  describe(call, span);
  span.setAttribute("error.type", error instanceof Error ? error.name : "error");
  call.otherSpans?.forEach((other) => other.end(String(error)));
  span.end(String(error));
}

/**
 * Records a request that was not sampled, but was slow or has failed, with its calls to other roles. What those roles did is no
 * longer known. After a slow request, some of the next requests are sampled, since they are probably slow for the same reason.
 */
export function recordLate(
  call: Call,
  context: Pick<RoleContext, "nodeId" | "telemetry">,
  name: string,
  error?: unknown,
): void {
  const { tracing } = context.telemetry;
  const attributes = { "moldau.node.id": context.nodeId };
  const span = tracing.openLate(`kafka.${name}`, { startMs: call.startedMs, kind: "server", attributes });
  if (span === undefined) return;
  const { hops } = call;
  if (hops !== undefined)
    span.child("route", { startMs: call.startedMs, isMinor: true }).end(undefined, hops[0]!.startMs);
  for (const { name, nodeId, startMs, endMs, error } of hops ?? []) {
    const part = span.child(name, { kind: "client", startMs });
    if (nodeId >= 0) part.setAttribute("moldau.peer.node.id", nodeId);
    part.end(error, endMs);
  }
  if (error !== undefined) return endFailed(call, span, error);
  if (call.failure === undefined) tracing.watch(SLOW_WATCH_MS);
  endWithResponse(call, span);
}

/** The span names for work that a role of this node does. It is no remote call, but still appears as a part of the request. */
const ownWork: ReadonlyMap<string, string> = new Map([
  ["broker call", "broker work"],
  ["coordinator call", "coordinator work"],
]);

/**
 * Starts the span of a call to another node; a call to this node gets none. The first call also records the gateway's preceding
 * work. A request that is not sampled gets only a `HopMark`.
 */
export function openHop(
  call: Call,
  { clock, context }: { readonly clock: Clock; readonly context: Pick<RoleContext, "nodeId" | "telemetry"> },
  name: string,
  nodeId: NodeId,
): Hop | undefined {
  const { span, startedMs } = call;
  if (span === undefined) {
    if (context.telemetry.tracing.slowMs === Infinity) return undefined;
    const mark = new HopMark(nodeId === context.nodeId ? ownWork.get(name)! : name, nodeId, clock);
    if (call.hops === undefined) call.hops = [mark];
    else call.hops.push(mark);
    return mark;
  }
  if (!call.isRouted) span.child("route", { startMs: startedMs, isMinor: true }).end();
  call.isRouted = true;
  if (nodeId === context.nodeId) return undefined;
  const hop = span.child(name, { kind: "client" });
  // The node id is -1 for the active controller, which is looked up during the call.
  if (nodeId >= 0) hop.setAttribute("moldau.peer.node.id", nodeId);
  return hop;
}

/** Notes that a part of a request failed, for its span. The first failure counts. */
export function noteFailure(call: Call, errorCode: number): void {
  if (errorCode !== 0) call.failure ??= kafkaErrorName(errorCode as KafkaErrorCode);
}
