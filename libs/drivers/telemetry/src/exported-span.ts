import type * as Api from "@opentelemetry/api";
import type * as Resources from "@opentelemetry/resources";
import type * as Sdk from "@opentelemetry/sdk-trace";
import type { OtelVariables } from "./otel-variables";
import type { FinishedSpan } from "./telemetry";
import { parseTraceparent } from "./traceparent";

/** Source: OpenTelemetry's "Attribute Limits" and "Span Limits". Spans have no events here, and links no attributes. */
export interface SpanLimits {
  attributeCount: number;
  attributeValueLength: number;
  linkCount: number;
}

export function spanLimitsOf(variables: OtelVariables): SpanLimits {
  const limit = (name: string) =>
    variables.integer(`OTEL_SPAN_${name}_LIMIT`, 0) ?? variables.integer(`OTEL_${name}_LIMIT`, 0);
  return {
    attributeCount: limit("ATTRIBUTE_COUNT") ?? 128,
    attributeValueLength: limit("ATTRIBUTE_VALUE_LENGTH") ?? Infinity,
    linkCount: variables.integer("OTEL_SPAN_LINK_COUNT_LIMIT", 0) ?? 128,
  };
}

const scope = { name: "moldau" };
/** OpenTelemetry's numbers. */
const SAMPLED = 1;
const kinds = { internal: 0, server: 1, client: 2, producer: 3, consumer: 4 } as const;
const statusCodes = { unset: 0, error: 2 } as const;

/** A span in the form that exporters take. It is converted when it is sent: many may be dropped before, by a collector that is slow. */
export class ExportedSpan implements Sdk.ReadableSpan {
  readonly ended = true;
  readonly events = [];
  readonly instrumentationScope = scope;
  readonly droppedEventsCount = 0;

  constructor(
    readonly resource: Resources.Resource,
    private readonly limits: SpanLimits,
    private readonly span: FinishedSpan,
  ) {}

  get name(): string {
    return this.span.name;
  }
  get kind(): Api.SpanKind {
    return kinds[this.span.kind];
  }
  get attributes(): Api.Attributes {
    const { attributeCount, attributeValueLength } = this.limits;
    if (attributeValueLength === Infinity && this.droppedAttributesCount === 0) return this.span.attributes;
    const kept = Object.entries(this.span.attributes).slice(0, attributeCount);
    return Object.fromEntries(
      kept.map(([key, value]) => [key, typeof value === "string" ? value.slice(0, attributeValueLength) : value]),
    );
  }
  get droppedAttributesCount(): number {
    return Math.max(0, Object.keys(this.span.attributes).length - this.limits.attributeCount);
  }
  get droppedLinksCount(): number {
    return Math.max(0, this.span.links.length - this.limits.linkCount);
  }
  spanContext(): Api.SpanContext {
    const { traceId, spanId } = this.span;
    return { traceId, spanId, traceFlags: SAMPLED };
  }
  get parentSpanContext(): Api.SpanContext | undefined {
    const { traceId, parentSpanId } = this.span;
    return parentSpanId === "" ? undefined : { traceId, spanId: parentSpanId, traceFlags: SAMPLED, isRemote: true };
  }
  get startTime(): Api.HrTime {
    return hrTime(this.span.startMs);
  }
  get endTime(): Api.HrTime {
    return hrTime(this.span.startMs + this.span.durationMs);
  }
  get duration(): Api.HrTime {
    return hrTime(this.span.durationMs);
  }
  get status(): Api.SpanStatus {
    const { error } = this.span;
    return error === undefined ? { code: statusCodes.unset } : { code: statusCodes.error, message: error };
  }
  get links(): Api.Link[] {
    return this.span.links.slice(0, this.limits.linkCount).flatMap((link) => {
      const linked = parseTraceparent(link);
      if (linked === undefined) return [];
      return [{ context: { traceId: linked.traceId, spanId: linked.spanId, traceFlags: SAMPLED, isRemote: true } }];
    });
  }
}

/** Seconds and nanoseconds. */
function hrTime(ms: number): [number, number] {
  const seconds = Math.floor(ms / 1_000);
  return [seconds, Math.min(999_999_999, Math.round((ms - seconds * 1_000) * 1e6))];
}
