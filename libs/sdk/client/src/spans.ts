// Spans of OpenTelemetry's messaging conventions, if the application uses OpenTelemetry.
import { types } from "node:util";
import type { Attributes, Context, Link, Span, SpanContext, SpanOptions } from "@opentelemetry/api";
import type { IncomingRecord } from "./api";
import { type OpenTelemetry, registeredOpenTelemetry, TRACER_NAME, traceparentOf } from "./opentelemetry";

type DraftHeaders = readonly { key: string; value: Uint8Array | null }[];

const TRACEPARENT = "traceparent";
/** The SDK's default limit. */
const LINKS_MAX = 128;

function startSpan(api: OpenTelemetry, name: string, options: SpanOptions, parent: Context): Span {
  return api.trace.getTracer(TRACER_NAME).startSpan(name, options, parent);
}

function attributesOf(name: string, type: string, topic: string | undefined): Attributes {
  return {
    "messaging.system": "kafka",
    "messaging.operation.name": name,
    "messaging.operation.type": type,
    "messaging.destination.name": topic,
  };
}

/** The span of a record that is being sent. */
export class SendSpan {
  private constructor(
    private readonly api: OpenTelemetry,
    private readonly span: Span,
  ) {}

  /** Returns undefined without OpenTelemetry. A record that is forwarded with its headers stays in the trace that they name. */
  static open(topic: string, headers?: DraftHeaders): SendSpan | undefined {
    const api = registeredOpenTelemetry();
    if (api === null) return undefined;
    const { parent, links } = parentFor(api, contextIn(headers?.find(({ key }) => key === TRACEPARENT)));
    const options = { kind: api.SpanKind.PRODUCER, attributes: attributesOf("send", "send", topic), links };
    const span = startSpan(api, `send ${topic}`, options, parent);
    return span.isRecording() ? new SendSpan(api, span) : undefined;
  }

  /** A W3C traceparent for the record's headers and the request; undefined if the trace is not sampled. */
  get traceparent(): string | undefined {
    return traceparentOf(this.span.spanContext());
  }

  sent({ partition, offset }: { partition: number; offset: number }): void {
    this.span.setAttribute("messaging.destination.partition.id", String(partition));
    if (offset >= 0) this.span.setAttribute("messaging.kafka.offset", offset);
    this.span.end();
  }

  failed(error: unknown): void {
    fail(this.api, this.span, error);
  }
}

/**
 * Runs `work` in a span that continues the trace of the record's producer, and returns its result. For records from
 * `poll` and `for await`; `each` does this itself. Without OpenTelemetry it only runs `work`.
 */
export function inTraceOf<T>(
  record: Pick<IncomingRecord, "topic" | "partition" | "offset" | "headers">,
  work: () => T,
): T {
  const api = registeredOpenTelemetry();
  if (api === null) return work();
  const { parent, links } = parentFor(api, producerOf(record));
  const attributes = attributesOf("process", "process", record.topic);
  attributes["messaging.destination.partition.id"] = String(record.partition);
  attributes["messaging.kafka.offset"] = record.offset;
  if ("deliveryCount" in record) attributes["moldau.job.attempt"] = Number(record.deliveryCount);
  const span = startSpan(api, `process ${record.topic}`, { kind: api.SpanKind.CONSUMER, attributes, links }, parent);
  return runIn(api, span, work);
}

/** Runs a transaction in a span: the parent of its polls, its sends and its commit. */
export function inTransactionSpan<T>(transactionalId: string, work: () => T): T {
  const api = registeredOpenTelemetry();
  if (api === null) return work();
  const attributes = { "messaging.system": "kafka", "messaging.kafka.transactional.id": transactionalId };
  return runIn(api, startSpan(api, "transaction", { attributes }, api.context.active()), work);
}

/** Records a poll that has returned records. They belong to many traces, so the span has a link to each producer. */
export function tracePoll(records: readonly IncomingRecord[], startedMs: number): void {
  const api = registeredOpenTelemetry();
  if (api === null || records.length === 0) return;
  const links: Link[] = [];
  for (let i = 0; i < records.length && links.length < LINKS_MAX; i++) {
    const context = producerOf(records[i]!);
    if (context !== undefined) links.push({ context });
  }
  const topic = records.every((record) => record.topic === records[0]!.topic) ? records[0]!.topic : undefined;
  const attributes = attributesOf("poll", "receive", topic);
  attributes["messaging.batch.message_count"] = records.length;
  const options = { kind: api.SpanKind.CLIENT, attributes, links, startTime: startedMs };
  startSpan(api, topic === undefined ? "poll" : `poll ${topic}`, options, api.context.active()).end();
}

/** Chooses a span's parent. If the record's trace is not the active one, the record's wins, and the active span becomes a link. */
function parentFor(api: OpenTelemetry, ofRecord: SpanContext | undefined): { parent: Context; links?: Link[] } {
  const current = api.context.active();
  if (ofRecord === undefined) return { parent: current };
  const active = api.trace.getSpanContext(current);
  if (active?.traceId === ofRecord.traceId) return { parent: current, links: [{ context: ofRecord }] };
  return { parent: api.trace.setSpanContext(current, ofRecord), links: active && [{ context: active }] };
}

/** Ends the span when `work` returns, or when the promise that it returns is settled. */
function runIn<T>(api: OpenTelemetry, span: Span, work: () => T): T {
  try {
    const result = api.context.with(api.trace.setSpan(api.context.active(), span), work);
    if (!span.isRecording()) return result;
    if (!types.isPromise(result)) {
      span.end();
      return result;
    }
    return result.then(
      (value) => {
        span.end();
        return value;
      },
      (error: unknown) => {
        fail(api, span, error);
        throw error;
      },
    ) as T;
  } catch (error) {
    fail(api, span, error);
    throw error;
  }
}

function fail(api: OpenTelemetry, span: Span, error: unknown): void {
  span.recordException(error as Error);
  span.setStatus({ code: api.SpanStatusCode.ERROR, message: error instanceof Error ? error.message : String(error) });
  span.end();
}

function producerOf({ headers }: Pick<IncomingRecord, "headers">): SpanContext | undefined {
  return contextIn(headers.find(({ name }) => name === TRACEPARENT));
}

/** The trace context in a traceparent header; undefined if it cannot be read. */
function contextIn(header: { value: Uint8Array | null } | undefined): SpanContext | undefined {
  if (!header?.value) return undefined;
  const match = /^[0-9a-f]{2}-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})/.exec(Buffer.from(header.value).toString());
  if (match === null) return undefined;
  return { traceId: match[1]!, spanId: match[2]!, traceFlags: parseInt(match[3]!, 16), isRemote: true };
}

/** Adds the trace to a record's headers, unless the application has put one there. */
export function withTrace(headers: DraftHeaders | undefined, traceparent: string): DraftHeaders[number][] {
  if (headers?.some(({ key }) => key === TRACEPARENT)) return [...headers];
  return [...(headers ?? []), { key: TRACEPARENT, value: Buffer.from(traceparent) }];
}
