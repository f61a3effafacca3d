/**
 * Records Kafka requests. Each request notes its hops, with the phases in their replies. When it has ended, these give its times
 * for the metrics and, if it is sampled, slow or has failed, its whole trace.
 */
import { KafkaError, type KafkaErrorCode, kafkaErrorName, NO_NODE, type NodeId } from "@moldau/base";
import type { RequestCause } from "@moldau/console-api";
import type { Span } from "@moldau/telemetry";
import type { Gateway } from "../gateway";
import type { Call, ResponseFrame } from "./call";
import { isFailure } from "./failures";
import { attributesOf, callerOf } from "./request-attributes";
import type { RequestMetrics } from "./request-metrics";
import { RequestSpans } from "./request-spans";
import { type RequestEnd, RequestTimes } from "./request-times";

/** The socket takes a smaller response at once, so that only a larger one can wait for its client. */
const LARGE_RESPONSE_BYTES = 32 * 1_024;
/** A request that is read so soon after a pause of the process has arrived during it. */
const AFTER_PAUSE_MS = 20;

const times = new RequestTimes();

/** Since when a request has waited before the gateway could begin it: for a quota, or because the process stood still. */
export function arrivalOf({ context }: Gateway, startedMs: number, heldSinceMs: number): number {
  if (heldSinceMs > 0) return Math.min(heldSinceMs, startedMs);
  const { fromMs, toMs } = context.telemetry.tracing.lastPause(startedMs);
  return startedMs > fromMs && startedMs - toMs < AFTER_PAUSE_MS ? fromMs : startedMs;
}

/** Opens a request's own span. A sampled request needs it from the start, because the spans of other processes refer to it. */
export function openRequestSpan({ context }: Gateway, apiName: string, parent: string, arrivedMs: number): Span {
  return context.telemetry.tracing.open(`kafka.${apiName}`, parent, { kind: "server", startMs: arrivedMs });
}

/** Notes an error in the response; the first one counts. `leaderId` is the node that leads the partition with the error. */
export function noteFailure(call: Call, errorCode: number, topic?: string, leaderId: NodeId = NO_NODE): void {
  if (errorCode === KafkaError.NONE || call.failure !== undefined || !isFailure(call, errorCode)) return;
  call.failure = { type: kafkaErrorName(errorCode as KafkaErrorCode), errorCode, topic, leaderId };
}

/** Records a request that has its response, once the operating system has taken that. */
export function recordAnswered(
  call: Call,
  gateway: Gateway,
  metrics: RequestMetrics,
  response: ResponseFrame,
  answeredMs: number,
): void {
  const errors = call.errors?.failed;
  if (errors !== undefined) for (const [code] of errors) noteFailure(call, code);
  let bytes = 0;
  if (response !== null) for (const piece of response) bytes += piece.length;
  if (bytes < LARGE_RESPONSE_BYTES) record(call, gateway, metrics, answeredMs, answeredMs);
  else recordWhenSent(call, gateway, metrics, answeredMs);
}

function recordWhenSent(call: Call, gateway: Gateway, metrics: RequestMetrics, answeredMs: number): void {
  call.memory.lend(() => record(call, gateway, metrics, answeredMs, gateway.clock.monotonicMs()));
  call.channel.watchReading?.(() => recordUnread(call, gateway, metrics, answeredMs));
}

/**
 * Lists a request whose client has stopped reading, and returns whether that is done. It may never end, or the operating system
 * may have accepted its whole response, so that it has ended quickly.
 */
function recordUnread(call: Call, gateway: Gateway, metrics: RequestMetrics, answeredMs: number): boolean {
  const { nodeId, telemetry } = gateway.context;
  const sentMs = gateway.clock.monotonicMs();
  if (call.isListed) return true;
  if (sentMs - answeredMs <= telemetry.tracing.slowMs) return false;
  times.measure(call, nodeId, telemetry.tracing.lastPause(sentMs), answeredMs, sentMs);
  trace(call, gateway, metrics.nameOf(call.apiKey), { answeredMs, sentMs }, true);
  return true;
}

/** Records a request that closes its connection. A client that has disconnected by itself is no failure. */
export function recordClosed(call: Call, gateway: Gateway, metrics: RequestMetrics, error: unknown): void {
  const type = error instanceof Error ? error.name : "error";
  if (!call.signal.aborted) call.failure ??= { type, message: String(error), leaderId: NO_NODE };
  const nowMs = gateway.clock.monotonicMs();
  record(call, gateway, metrics, nowMs, nowMs);
}

function record(call: Call, gateway: Gateway, metrics: RequestMetrics, answeredMs: number, sentMs: number): void {
  const { nodeId, telemetry } = gateway.context;
  times.measure(call, nodeId, telemetry.tracing.lastPause(sentMs), answeredMs, sentMs);
  metrics.phases.observe(call.apiKey, times, call.throttleMs);
  const isSlow = times.delayMs > telemetry.tracing.slowMs;
  const isOrdinary = !isSlow && call.failure === undefined && call.span === undefined;
  if (isOrdinary || call.isListed) return;
  trace(call, gateway, metrics.nameOf(call.apiKey), { answeredMs, sentMs }, isSlow);
}

function trace(call: Call, gateway: Gateway, apiName: string, end: RequestEnd, isSlow: boolean): void {
  const write = (explanation: Record<string, string | number> = {}) => {
    const span = call.span ?? openRequestSpan(gateway, apiName, "", call.arrivedMs);
    new RequestSpans(call, gateway, end).write(span, { ...attributesOf(call, gateway), ...explanation });
    call.span = call.otherSpans = undefined;
  };
  if (!isSlow && call.failure === undefined) return write();
  call.isListed = true;
  const { cause, nodeId } = isSlow ? times.mainCause() : causeOfFailure(call, gateway);
  const explanation = {
    "moldau.cause": cause,
    ...(nodeId >= 0 && { "moldau.cause.node.id": nodeId }),
    "moldau.delay_ms": Math.round(times.delayMs),
  };
  // Tenants are counted separately, because each sees only its own requests.
  const key = [cause, nodeId, isSlow ? "" : call.failure!.type, call.requester.tenant].join();
  const request = { cause: key, caller: `${apiName} ${callerOf(call, gateway)}`, isSampled: call.span !== undefined };
  gateway.context.telemetry.tracing.noteSlow(request, () => write(explanation));
}

function causeOfFailure(call: Call, { context, image }: Gateway): { cause: RequestCause; nodeId: NodeId } {
  const { errorCode, leaderId } = call.failure!;
  // The gateway authorizes topics itself, and a broker may have been called for the request's other partitions.
  let hop = errorCode === KafkaError.TOPIC_AUTHORIZATION_FAILED ? undefined : call.lastHop;
  while (hop !== undefined && leaderId !== NO_NODE && hop.nodeId !== leaderId) hop = hop.previous;
  // Of the calls to several nodes, one without a reply explains the error.
  if (leaderId === NO_NODE) for (let each = hop; each !== undefined; each = each.previous) if (each.error) hop = each;
  if (hop === undefined && errorCode === KafkaError.COORDINATOR_NOT_AVAILABLE) {
    const lost = [...image.brokers.values()].find(({ roles, fenced }) => fenced && roles.includes("coordinator"));
    return { cause: "unavailable", nodeId: lost?.nodeId ?? NO_NODE };
  }
  if (hop === undefined) return { cause: "error", nodeId: context.nodeId };
  const { role, nodeId } = hop;
  if (errorCode === KafkaError.COORDINATOR_LOAD_IN_PROGRESS) return { cause: "shard_load", nodeId };
  const hasResponded = hop.error === undefined || errorCode === KafkaError.UNKNOWN_SERVER_ERROR;
  if (hasResponded) return { cause: "error", nodeId };
  return { cause: role === "controller" ? "election" : "unavailable", nodeId };
}
