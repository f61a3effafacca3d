import { randomFillSync } from "node:crypto";
import { formatTraceparent, parseTraceparent } from "./traceparent";
import type { Attributes, AttributeValue, FinishedSpan, Span, SpanKind, SpanOptions } from "./telemetry";

/** A collector accepts 128 by default, and a request with thousands of partitions needs no more. */
const LINKS_MAX = 64;
/** A span with the option `isMinor` is discarded if it is shorter than this, has no error, and nothing refers to it. */
const MINOR_MS = 0.05;
const SPAN_ID_BYTES = 8;
const TRACE_ID_BYTES = 16;

/** Where spans go when they end. */
export interface SpanSink {
  readonly service: string;
  readonly nodeId: number;
  ended(span: FinishedSpan): void;
}

/** The ids of a span's parent in the same process. */
interface ParentIds {
  readonly traceId: string;
  readonly spanId: string;
}

/** A span that is passed to its sink when it ends. Its parent is a traceparent, or the ids of a local span; "" starts a new trace. */
export class RecordedSpan implements Span {
  #traceId: string;
  readonly #spanId = randomHex(SPAN_ID_BYTES);
  #parentSpanId: string;
  /** Whether other spans refer to this one, because it has parts, or its context was passed on. */
  #isReferenced = false;
  readonly #kind: SpanKind;
  readonly #startMs: number;
  readonly #attributes: Attributes;
  #links: string[] | undefined;
  readonly #isMinor: boolean;
  #hasEnded = false;

  constructor(
    private readonly sink: SpanSink,
    private readonly name: string,
    parent: string | ParentIds,
    options?: SpanOptions,
  ) {
    const parentIds = typeof parent === "string" ? parseTraceparent(parent) : parent;
    this.#traceId = parentIds?.traceId ?? randomHex(TRACE_ID_BYTES);
    this.#parentSpanId = parentIds?.spanId ?? "";
    this.#kind = options?.kind ?? (parentIds ? "internal" : "server");
    this.#startMs = options?.startMs ?? performance.now();
    this.#attributes = options?.attributes ?? {};
    this.#isMinor = options?.isMinor ?? false;
  }

  get traceparent(): string {
    this.#isReferenced = true;
    return formatTraceparent({ traceId: this.#traceId, spanId: this.#spanId, sampled: true });
  }

  setAttribute(key: string, value: AttributeValue): void {
    this.#attributes[key] = value;
  }

  link(traceparent: string): void {
    const links = (this.#links ??= []);
    if (links.length < LINKS_MAX && !links.includes(traceparent)) links.push(traceparent);
  }

  /** Makes `parent` the parent of this span. If the span has a parent already, or others refer to its ids, it only gets a link. */
  moveBelow(parent: string): void {
    const parentIds = parseTraceparent(parent);
    if (parentIds === undefined) return;
    if (this.#isReferenced || this.#parentSpanId !== "") {
      if (parentIds.spanId !== this.#parentSpanId) this.link(parent);
      return;
    }
    this.#traceId = parentIds.traceId;
    this.#parentSpanId = parentIds.spanId;
  }

  child(name: string, options?: SpanOptions): Span {
    this.#isReferenced = true;
    const origin = options?.origin;
    const sink = origin === undefined ? this.sink : { ...origin, ended: (span: FinishedSpan) => this.sink.ended(span) };
    return new RecordedSpan(sink, name, { traceId: this.#traceId, spanId: this.#spanId }, options);
  }

  end(error?: string, endMs = performance.now()): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    if (this.#isMinor && !this.#isReferenced && error === undefined && endMs - this.#startMs < MINOR_MS) return;
    this.sink.ended({
      traceId: this.#traceId,
      spanId: this.#spanId,
      parentSpanId: this.#parentSpanId,
      name: this.name,
      kind: this.#kind,
      startMs: wallMsOf(this.#startMs),
      durationMs: Math.max(0, endMs - this.#startMs),
      attributes: this.#attributes,
      links: this.#links ?? none,
      error,
      service: this.sink.service,
      nodeId: this.sink.nodeId,
    });
  }
}

const none: readonly string[] = [];

/** How far the clocks may drift apart before the difference is measured again. Unit: ms. */
const DRIFT_MS = 2;
let offsetMs = performance.timeOrigin;

/**
 * The wall clock at a monotonic time, finer than the whole milliseconds of `Date.now`, so that the spans of several processes line
 * up. The wall clock may be set while the process runs.
 */
function wallMsOf(monotonicMs: number): number {
  const measured = Date.now() - performance.now();
  if (Math.abs(measured - offsetMs) > DRIFT_MS) offsetMs = measured;
  return offsetMs + monotonicMs;
}

const pool = Buffer.alloc(4_096);
let used = pool.length;

/** Random ids; asking the system for each would take longer than the rest of a span. */
function randomHex(bytes: number): string {
  if (used + bytes > pool.length) {
    randomFillSync(pool);
    used = 0;
  }
  used += bytes;
  return pool.toString("hex", used - bytes, used);
}
