import { KafkaError, type KafkaErrorCode, kafkaErrorName } from "@moldau/base";
import type { Attributes, Span } from "@moldau/telemetry";
import type { Gateway } from "../gateway";
import type { Call } from "./call";
import type { Hop, HopBatch, HopKind } from "./hop";
import type { RequestEnd } from "./request-times";

/** A request with thousands of calls or partitions must not fill a trace. */
const HOPS_MAX = 64;
const BATCHES_MAX = 32;
/** A controller that is found sooner was known already. */
const SEARCH_MS_MIN = 1;
const NODE = "moldau.node.id";
const PEER = "moldau.peer.node.id";

const workNames: Partial<Record<HopKind, string>> = {
  append: "broker append",
  read: "broker read",
  share: "broker share",
  broker: "broker.handle",
  coordinator: "coordinator.handle",
  controller: "controller.handle",
};

const diskNames: Partial<Record<HopKind, string>> = { append: "write", broker: "disk" };

/** A role's work on a call, which lies between `fromMs` and `toMs`. */
interface Work extends Pick<Hop, "kind" | "role" | "nodeId" | "phases"> {
  readonly fromMs: number;
  readonly toMs: number;
  readonly batches?: readonly HopBatch[] | undefined;
}

/** Writes the spans of a request that has ended, those of the other roles included. */
export class RequestSpans {
  /** The hops in the order of their starts, without those that the response has not waited for. */
  readonly #hops: Hop[] = [];

  constructor(
    private readonly call: Call,
    private readonly gateway: Gateway,
    private readonly end: RequestEnd,
  ) {
    for (let hop = call.lastHop; hop !== undefined && this.#hops.length < HOPS_MAX; hop = hop.previous)
      if (hop.endMs !== Infinity) this.#hops.unshift(hop);
  }

  /** Ends `span` last. */
  write(span: Span, attributes: Attributes): void {
    const { call, end } = this;
    const error = call.failure?.message ?? call.failure?.type;
    for (const [key, value] of Object.entries(attributes)) span.setAttribute(key, value);
    if (call.heldSinceMs > 0) part(span, "quota wait", call.arrivedMs, call.startedMs);
    const pause = this.gateway.context.telemetry.tracing.lastPause(end.sentMs);
    const [pausedFromMs, pausedToMs] = [Math.max(pause.fromMs, call.arrivedMs), Math.min(pause.toMs, end.sentMs)];
    part(span, "gateway blocked", pausedFromMs, pausedToMs);
    if (this.#hops.length > 0) part(span, "route", call.startedMs, this.#hops[0]!.startMs);
    for (const hop of this.#hops) this.#writeHop(span, hop);
    part(span, "answer", end.answeredMs, end.sentMs);
    for (const other of call.otherSpans ?? []) {
      if ("moldau.tenant" in attributes) other.setAttribute("moldau.tenant", attributes["moldau.tenant"]);
      for (const hop of this.#hops) {
        const batches = hop.batches?.filter((batch) => hasRecordBelow(batch, other.traceparent)) ?? [];
        if (batches.length > 0) this.#writeWork(other, workOf(hop, batches));
      }
      other.end(error, end.sentMs);
    }
    span.end(error, end.sentMs);
  }

  #writeHop(request: Span, hop: Hop): void {
    const { kind, role, nodeId, startMs, attemptMs, endMs, error } = hop;
    if (kind === "mirror") return part(request, "wait for mirror", startMs, endMs);
    if (kind === "timer") return part(request, "wait for data", startMs, endMs);
    if (kind === "cache") return this.#writeCacheRead(request, hop);
    const peer: Attributes = nodeId < 0 ? {} : { [PEER]: nodeId };
    if (attemptMs - startMs >= SEARCH_MS_MIN) part(request, "wait for active controller", startMs, attemptMs, peer);
    const work = workOf(
      hop,
      hop.batches?.filter((batch, i) => i < BATCHES_MAX || hasRecordBelow(batch, "")),
    );
    if (nodeId === this.gateway.context.nodeId && hop.phases !== undefined) return this.#writeWork(request, work);
    const host = this.gateway.image.brokers.get(nodeId)?.endpoints.get("RPC")?.host;
    const attributes = { ...peer, ...(host !== undefined && { "network.peer.address": host }) };
    const span = request.child(`${role} call`, { kind: "client", startMs: attemptMs, attributes });
    this.#writeWork(span, work);
    span.end(error, endMs);
  }

  /** The cache responds by the fetch's deadline, unless the broker has not confirmed that there are no newer records. */
  #writeCacheRead(request: Span, { nodeId, startMs, endMs }: Hop): void {
    const span = request.child("read from cache", { startMs });
    const deadlineMs = Math.min(Math.max(startMs, this.call.startedMs + this.call.requestedWaitMs), endMs);
    part(span, "wait for data", startMs, deadlineMs);
    part(span, "wait for broker", deadlineMs, endMs, { [PEER]: nodeId });
    span.end(undefined, endMs);
  }

  /** A reply has only durations, since clocks differ. The way there is taken to be as long as the way back. */
  #writeWork(parent: Span, { kind, role, nodeId, phases, fromMs, toMs, batches = [] }: Work): void {
    if (phases === undefined) return;
    const wayMs = Math.max(0, toMs - fromMs - phases.totalUs / 1_000) / 2;
    const [startMs, endMs] = [fromMs + wayMs, toMs - wayMs];
    const isLocal = nodeId === this.gateway.context.nodeId;
    const origin = isLocal ? undefined : { service: `moldau-${role}`, nodeId };
    const span = parent.child(workNames[kind]!, { startMs, attributes: { [NODE]: nodeId }, origin });
    let atMs = startMs;
    const next = (us: number): [number, number] => [atMs, (atMs = Math.min(atMs + us / 1_000, endMs))];
    part(span, "replay", ...next(phases.loadUs));
    part(span, "wait for disk", ...next(phases.backlogUs));
    part(span, "queue", ...next(phases.queueUs));
    part(span, "validate", ...next(phases.validateUs));
    if (phases.verification !== undefined) {
      const { totalUs, coordinatorId, phases: ofCoordinator } = phases.verification;
      const [fromMs, toMs] = next(totalUs);
      const callee = { kind: "coordinator", role: "coordinator", nodeId: coordinatorId } as const;
      this.#writeCall(span, "verify transaction", { ...callee, phases: ofCoordinator, fromMs, toMs });
    }
    const disk = next(phases.diskUs);
    const written = batches.filter(({ result }) => result !== undefined && result.baseOffset >= 0);
    for (const batch of written)
      span.child("write", { startMs: disk[0], attributes: this.#describe(batch) }).end(undefined, disk[1]);
    if (written.length === 0) part(span, diskNames[kind] ?? "read", ...disk);
    const idleUs = Math.min(phases.idleUs, this.call.requestedWaitMs * 1_000);
    part(span, kind === "coordinator" ? "rebalance wait" : "wait for data", ...next(idleUs));
    const age: Attributes = phases.downloadAgeUs > 0 ? { "moldau.download.age_ms": phases.downloadAgeUs / 1_000 } : {};
    part(span, "wait for bucket", ...next(phases.downloadUs), age);
    part(span, "sync", ...next(phases.syncUs));
    part(span, "wait for follower", ...next(phases.replicationUs), { [PEER]: phases.peerId });
    if (phases.appendUs > 0) {
      const [fromMs, toMs] = next(phases.appendUs);
      const callee = { kind: "append", role: "broker", nodeId: phases.peerId } as const;
      this.#writeCall(span, "append", { ...callee, phases: phases.append, fromMs, toMs });
    }
    part(span, "wait for quorum", ...next(phases.quorumUs ?? 0));
    span.end(errorOf(batches), endMs);
  }

  /** Writes a call that another role has made in turn. */
  #writeCall(parent: Span, name: string, work: Work): void {
    const { nodeId, fromMs, toMs } = work;
    const span = parent.child(name, { startMs: fromMs, attributes: nodeId < 0 ? {} : { [PEER]: nodeId } });
    this.#writeWork(span, work);
    span.end(undefined, toMs);
  }

  #describe({ append, result, recordCount }: HopBatch): Attributes {
    const topic = this.gateway.image.topicsById.get(append.topicId)?.name;
    return {
      ...(topic !== undefined && { "messaging.destination.name": topic }),
      "messaging.destination.partition.id": String(append.partition),
      "messaging.kafka.offset": result!.baseOffset,
      "messaging.batch.message_count": recordCount,
      "moldau.batch.bytes": append.records.length,
    };
  }
}

function workOf({ kind, role, nodeId, phases, attemptMs, endMs }: Hop, batches: Work["batches"]): Work {
  return { kind, role, nodeId, phases, fromMs: attemptMs, toMs: endMs, batches };
}

/** Whether a batch has a sampled record below this span. An empty `traceparent` stands for the request's own span. */
function hasRecordBelow({ append }: HopBatch, traceparent: string): boolean {
  return append.sampled?.records.some(({ appendParent }) => appendParent === traceparent) === true;
}

function errorOf(batches: readonly HopBatch[]): string | undefined {
  const failed = batches.find(({ result }) => result !== undefined && result.errorCode !== KafkaError.NONE)?.result;
  return failed && (failed.errorMessage || kafkaErrorName(failed.errorCode as KafkaErrorCode));
}

/** Adds a span without parts, if it has taken a noticeable time. */
function part(parent: Span, name: string, startMs: number, endMs: number, attributes?: Attributes): void {
  if (endMs > startMs) parent.child(name, { startMs, attributes, isMinor: true }).end(undefined, endMs);
}
