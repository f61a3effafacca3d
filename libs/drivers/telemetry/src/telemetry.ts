import type { Logger } from "pino";
import type { Metrics } from "@moldau/metrics";
import type { ParentBudget } from "./parent-budget";

export type { Cell, GaugeReading, Metrics } from "@moldau/metrics";

/** Logs, metrics and traces for a role. The cores do not use it. */
export interface Telemetry {
  log: Logger;
  metrics: Metrics;
  tracing: Tracing;
  /** The receiver of clients' own metrics (KIP-714); absent if none is configured. */
  clientMetrics?: ClientMetricsReceiver;
}

/** Receives clients' own metrics. */
export interface ClientMetricsReceiver {
  /** `payload`: OTLP's MetricsData, decompressed. It is not referenced after the call. Throws if it is invalid. */
  receive(payload: Uint8Array, attributes: Readonly<Record<string, string>>): void;
}

export type AttributeValue = string | number | boolean;
export type Attributes = Record<string, AttributeValue>;

/** OpenTelemetry's span kinds. */
export type SpanKind = "internal" | "server" | "client" | "producer" | "consumer";

/** A span that has ended, as processes hand it to `moldau trace`. */
export interface FinishedSpan {
  traceId: string;
  spanId: string;
  /** Empty for the first span of a trace. */
  parentSpanId: string;
  name: string;
  kind: SpanKind;
  /** Milliseconds since 1970, with fractions. */
  startMs: number;
  durationMs: number;
  attributes: Attributes;
  /** The related spans of other traces, as traceparents. */
  links: readonly string[];
  /** Why it failed; undefined if it did not. */
  error: string | undefined;
  /** The program and the node that recorded it. */
  service: string;
  nodeId: number;
}

/** Times are the process's monotonic milliseconds (`Clock.monotonicMs`); now if they are absent. */
export interface SpanOptions {
  attributes?: Attributes;
  kind?: SpanKind;
  startMs?: number;
  /** Only worth a span if it takes a noticeable time: left out below 0.05 ms, unless it fails. */
  isMinor?: boolean;
  /** The node whose work the span and its parts describe, if it belongs to another process than the one that records it. */
  origin?: Pick<FinishedSpan, "service" | "nodeId">;
}

/** A time in which the event loop of this process stood still. Monotonic ms. */
export interface Pause {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A slow or failed request. Requests with equal texts are counted together. */
export interface SlowRequest {
  readonly cause: string;
  readonly caller: string;
  readonly isSampled: boolean;
}

/** One span of a trace. `traceparent` is for the calls that it makes. */
export interface Span {
  readonly traceparent: string;
  setAttribute(key: string, value: AttributeValue): void;
  /** Adds a link to a related span of another trace. */
  link(traceparent: string): void;
  /**
   * Moves this span into another trace, below `parent`. If it already has a parent, or other spans refer to it, it gets a link to
   * `parent` instead.
   */
  moveBelow(parent: string): void;
  /** Starts a span below this one. */
  child(name: string, options?: SpanOptions): Span;
  /** Ends the span; a message marks it as failed. Only the first call counts. */
  end(error?: string, endMs?: number): void;
}

/** What is recorded; these may change while a process runs. */
export interface TraceSettings {
  /** Share of new traces that are recorded if there is a collector. A trace with a parent follows the parent's decision. */
  sampleRatio: number;
  /** Requests that take longer are recorded although they were not sampled; 0 for none. */
  slowMs?: number;
  /** Traces a second that are recorded because a record's producer has sampled them. 0: the contexts in records decide nothing. */
  parentsPerSecond?: number;
}

export interface Tracing {
  /**
   * Starts a span below `parent` (a W3C traceparent, empty for a new trace). Returns undefined if the trace is not sampled. Where
   * attributes or names have to be built first, ask `samples` before, so that nothing is allocated in vain.
   */
  start(name: string, parent: string, attributes?: Attributes): Span | undefined;
  /** Whether to record a trace: its parent's decision, or the ratio's for a new one. Costs a random number. */
  samples(parent: string): boolean;
  /** Starts a span whatever `samples` would say. */
  open(name: string, parent: string, options?: SpanOptions): Span;
  /** Whether a request is left out if its producer has decided not to sample it. */
  readonly isParentBased: boolean;
  /** Limits the traces that are recorded because their producer has sampled them. Undefined if there are none, as without a collector. */
  readonly parentBudget: ParentBudget | undefined;
  /** From this duration on, a request is recorded although it was not sampled; Infinity for never. Unit: ms. */
  readonly slowMs: number;
  /**
   * Counts a slow or failed request for `moldau trace --slow`. Calls `record` if the request is sampled, or within a rate limit.
   * That function must end the request's spans, and its own span last.
   */
  noteSlow(request: SlowRequest, record: () => void): void;
  /** The latest pause of this process. `nowMs` is monotonic. */
  lastPause(nowMs: number): Pause;
  /** Replaces settings that may change at run time. */
  adjust(settings: TraceSettings): void;
  /** Samples up to a hundred new traces a second for so long, in addition to the ratio's. */
  watch(forMs: number): void;
  /** The last spans that ended in this process: those of its nodes, of its services, and of older slow or failed requests. */
  recent(): FinishedSpan[];
  /** Absent if nothing is recorded. */
  readonly services?: ServiceSpans;
}

/** What a process offers to the HTTP services that it runs. They record their spans themselves, partly in other threads. */
export interface ServiceSpans {
  /** The share of new traces that are sampled; 0 without a collector. */
  readonly ratio: number;
  /** Whether `moldau trace` or the console is sampling. */
  readonly isWatched: boolean;
  /** Sets `isWatched` for so long. */
  watch(forMs: number): void;
  /** Adds the span to `recent`. */
  keep(span: FinishedSpan): void;
  export(span: FinishedSpan): void;
}
