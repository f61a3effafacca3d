// The spans of single records in queries and connectors. The header `traceparent` connects them (W3C Trace Context).
// A record gets a span for one of two reasons. It is sampled if its header says so, or if it is drawn to start a trace. It is
// watched if somebody runs `moldau trace` or the console, which get one record every 100 ms.
import { RecordedSpan, type SpanSink } from "./recorded-span";
import { serviceSink } from "./service-tracing";
import type { Attributes, FinishedSpan, Span } from "./telemetry";
import { parseTraceparent } from "./traceparent";

interface Header {
  name: string;
  value: Uint8Array | null;
}

/** Where the spans of records go. */
export interface RecordSpans {
  /** Whether `moldau trace` or the console is sampling. It is read for each record. */
  readonly isWatched: boolean;
  add(span: FinishedSpan): void;
}

export interface TracedRecord {
  readonly span: Span;
  /** The headers for what results from the record. Watching never changes records, so they name the span only in a sampled trace. */
  readonly headers: readonly Header[];
}

const TRACEPARENT = "traceparent";
/** The index of the last character of `00-<trace id>-<span id>-<flags>`, whose lowest bit means "sampled". */
const FLAGS_AT = 54;
const SPANS_PER_SECOND_MAX = 200;
/** One request with thousands of records must not use up the limit. */
const SPANS_OF_TRACE_PER_SECOND_MAX = 20;
const WATCH_EVERY_MS = 100;

/** The tracer of one query or task. It allocates nothing for a record that is not sampled. */
export class RecordTracer {
  readonly #sink: SpanSink;
  readonly #spansByTrace = new Map<string, number>();
  #second = 0;
  #count = 0;
  #omitted = 0;
  #watchedMs = -Infinity;

  /** `attributes` name the query or the task. */
  constructor(
    private readonly spans: RecordSpans,
    service: string,
    private readonly attributes: Attributes,
  ) {
    this.#sink = serviceSink(service, (span) => spans.add(span));
  }

  /** Returns undefined unless the record's producer has sampled it, or it is watched. */
  process(record: {
    topic: string;
    partition: number;
    offset: number;
    headers: readonly Header[];
  }): TracedRecord | undefined {
    const traced = this.#start("process", record.topic, record.headers, 0);
    if (traced) setPlace(traced.span, record);
    return traced;
  }

  /** `ratio`: the share of the records without a trace context that start a trace. */
  send(topic: string, headers: readonly Header[], ratio: number): TracedRecord | undefined {
    return this.#start("send", topic, headers, ratio);
  }

  #start(operation: "send" | "process", topic: string, headers: readonly Header[], ratio: number) {
    const context = headerValue(headers, TRACEPARENT);
    const isSampled = context ? claimsSampled(context) : ratio > 0 && Math.random() < ratio;
    if (!isSampled && !(this.spans.isWatched && this.#isNextWatched())) return undefined;
    const parent = isSampled ? this.#admit(context) : "";
    if (parent === undefined) return undefined;
    const span = new RecordedSpan(this.#sink, `${operation} ${topic}`, parent, {
      kind: operation === "send" ? "producer" : "consumer",
      attributes: {
        "messaging.system": "kafka",
        "messaging.operation.type": operation,
        "messaging.destination.name": topic,
        ...this.attributes,
      },
    });
    if (this.#omitted > 0) span.setAttribute("moldau.trace.omitted_records", this.#omitted);
    this.#omitted = 0;
    return { span, headers: isSampled ? withTraceparent(headers, span) : headers };
  }

  /**
   * Counts a sampled record against the limits per second. Returns its traceparent, or "" if it starts a new trace. Returns
   * undefined if the record gets no span, because its context is malformed or a limit is reached.
   */
  #admit(context: Uint8Array | undefined): string | undefined {
    const second = Math.floor(performance.now() / 1_000);
    if (second !== this.#second) {
      [this.#second, this.#count] = [second, 0];
      this.#spansByTrace.clear();
    }
    if (this.#count >= SPANS_PER_SECOND_MAX) return void this.#omitted++;
    const parent = context ? Buffer.from(context.subarray(0, FLAGS_AT + 1)).toString("latin1") : "";
    if (context) {
      const traceId = parseTraceparent(parent)?.traceId;
      if (traceId === undefined) return undefined;
      const count = this.#spansByTrace.get(traceId) ?? 0;
      if (count >= SPANS_OF_TRACE_PER_SECOND_MAX) return void this.#omitted++;
      this.#spansByTrace.set(traceId, count + 1);
    }
    this.#count++;
    return parent;
  }

  #isNextWatched(): boolean {
    const nowMs = performance.now();
    if (nowMs - this.#watchedMs < WATCH_EVERY_MS) return false;
    this.#watchedMs = nowMs;
    return true;
  }
}

export function setPlace(span: Span, { partition, offset }: { partition: number; offset: number }): void {
  span.setAttribute("messaging.destination.partition.id", String(partition));
  span.setAttribute("messaging.kafka.offset", offset);
}

/** A record's trace context as HTTP headers. Values that are not valid there are left out. */
export function traceHeadersOf(headers: readonly Header[]): Record<string, string> | undefined {
  const text = (name: string): string => {
    const value = headerValue(headers, name);
    const found = value ? Buffer.from(value).toString("latin1") : "";
    return /^[ -~]{1,512}$/.test(found) ? found : "";
  };
  const traceparent = text(TRACEPARENT);
  if (parseTraceparent(traceparent) === undefined) return undefined;
  const tracestate = text("tracestate");
  return tracestate === "" ? { traceparent } : { traceparent, tracestate };
}

function headerValue(headers: readonly Header[], name: string): Uint8Array | undefined {
  for (const header of headers) if (header.name === name) return header.value ?? undefined;
  return undefined;
}

/** Reads the lowest bit of the flags' last hexadecimal digit. */
function claimsSampled(context: Uint8Array): boolean {
  const digit = context[FLAGS_AT] ?? 0;
  // In ASCII, "0" is even but "a" (10) is odd. Letters have bit 6 set, so adding that bit corrects their parity.
  return ((digit + (digit >> 6)) & 1) === 1;
}

function withTraceparent(headers: readonly Header[], { traceparent }: Span): Header[] {
  const others = headers.filter(({ name }) => name !== TRACEPARENT);
  return [...others, { name: TRACEPARENT, value: Buffer.from(traceparent) }];
}
