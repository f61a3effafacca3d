// The tracer of a process. A request is recorded if its caller's traceparent is sampled, if it is drawn by the configured
// ratio, or while `moldau trace` watches the process. A request that turns out slow or fails is recorded
// regardless. The spans of services (HTTP services, queries and connectors) are kept and watched separately
// from those of the Kafka roles.
import type { Config } from "@moldau/config-keys";
import type * as Sdk from "@opentelemetry/sdk-trace";
import type { Logger } from "pino";
import type { OtelVariables } from "./otel-variables";
import { ParentBudget } from "./parent-budget";
import { Pauses } from "./pauses";
import { RecentSpans } from "./recent-spans";
import { RecordedSpan } from "./recorded-span";
import { SlowRequests } from "./slow-requests";
import { startSpanExport } from "./span-export";
import { parseTraceparent } from "./traceparent";
import type { FinishedSpan, Metrics, Pause, Span, TraceSettings, Tracing } from "./telemetry";

export interface TracingOptions extends TraceSettings {
  service: string;
  nodeId: number;
  instance?: string | undefined;
  /** URL for traces at an OTLP receiver, e.g. http://127.0.0.1:4318/v1/traces; empty for none. */
  url: string;
  /** Logs when traces do not arrive. */
  log: Logger;
  /** Counts spans by outcome. */
  metrics: Metrics;
  /** Default: those of this process. */
  variables?: OtelVariables;
  /** Uniform in [0, 1). */
  random?: () => number;
  /** Replaces the OTLP exporter in tests; gets spans as they end. */
  exporter?: Sdk.SpanExporter;
}

export interface RunningTracing extends Tracing {
  /** Sends the waiting spans, for at most a second. */
  shutdown(): Promise<void>;
}

/** Spans that a process keeps for `moldau trace`: about two megabytes. */
const RECENT_MAX = 4_096;
/** The interval between two traces for `moldau trace`. */
const WATCH_EVERY_MS = 10;

/** A producer that lingers or has stalled sends the sampled records of several seconds at once. */
const PARENT_BURST_SECONDS = 5;

const LIMITED_COUNTER = [
  "moldau_trace_parent_limited_total",
  "Produce requests that may have had a sampled trace beyond moldau.trace.parent.max.per.second",
] as const;

/** The configuration keys of `TraceSettings`. */
export const TRACE_KEYS = [
  "moldau.trace.sample.ratio",
  "moldau.trace.slow.ms",
  "moldau.trace.parent.max.per.second",
] as const;

export function traceSettingsOf(config: Pick<Config, "number">): TraceSettings {
  const [ratio, slow, parents] = TRACE_KEYS;
  return { sampleRatio: config.number(ratio), slowMs: config.number(slow), parentsPerSecond: config.number(parents) };
}

const NO_PAUSE: Pause = { fromMs: -Infinity, toMs: -Infinity };

/** Records nothing. */
export const noTracing: RunningTracing = {
  start: () => undefined,
  samples: () => false,
  open: () => nothing,
  isParentBased: false,
  parentBudget: undefined,
  slowMs: Infinity,
  noteSlow: () => undefined,
  lastPause: () => NO_PAUSE,
  adjust: () => undefined,
  watch: () => undefined,
  recent: () => [],
  shutdown: () => Promise.resolve(),
};

const nothing: Span = {
  traceparent: "",
  setAttribute: () => undefined,
  link: () => undefined,
  moveBelow: () => undefined,
  child: () => nothing,
  end: () => undefined,
};

/**
 * Records spans, keeps the last ones, and sends all to an OTLP collector if there is one. The sampling decision comes before any
 * allocation. Context is passed explicitly (`traceparent` in every internal call), since async hooks and automatic instrumentation
 * cost a third of the throughput of small calls.
 */
export function startTracing(options: TracingOptions): RunningTracing {
  const { service, nodeId, url, exporter } = options;
  const recent = new RecentSpans(RECENT_MAX);
  // A busy gateway would displace the few spans of a record's way through the services.
  const recentOfServices = new RecentSpans(RECENT_MAX);
  const collector = url === "" && exporter === undefined ? undefined : startSpanExport(options);
  const random = options.random ?? Math.random;
  let ratio = 0;
  let slowMs = Infinity;
  let isParentBased = true;
  let parentBudget: ParentBudget | undefined;
  const limitedCounter = () => options.metrics.counter(...LIMITED_COUNTER).cell();
  const adjust = (settings: TraceSettings): void => {
    // Without a collector spans are of use only while `moldau trace` runs.
    ratio = collector === undefined ? 0 : settings.sampleRatio;
    slowMs = settings.slowMs || Infinity;
    const perSecond = collector === undefined ? 0 : (settings.parentsPerSecond ?? 0);
    parentBudget = perSecond > 0 ? new ParentBudget(perSecond, limitedCounter(), PARENT_BURST_SECONDS) : undefined;
    isParentBased = settings.parentsPerSecond !== 0;
  };
  adjust(options);
  let watchUntilMs = 0;
  let servicesWatchedUntilMs = 0;
  let lastWatchSampleMs = 0;
  const slowRequests = new SlowRequests();
  const pauses = new Pauses();
  /** Collects the spans of the slow request that is being recorded. */
  let ofSlowRequest: FinishedSpan[] | undefined;
  const sink = {
    service,
    nodeId,
    ended(span: FinishedSpan) {
      ofSlowRequest?.push(span);
      recent.add(span);
      collector?.add(span);
    },
  };
  /**
   * Whether to sample a trace for `moldau trace` now. These samples are spread evenly in time, so that a busy process is not
   * slowed down by being watched.
   */
  const isWatched = (): boolean => {
    const nowMs = performance.now();
    if (nowMs > watchUntilMs) watchUntilMs = 0;
    if (watchUntilMs === 0 || nowMs - lastWatchSampleMs < WATCH_EVERY_MS) return false;
    lastWatchSampleMs = nowMs;
    return true;
  };
  /** Decides about a request that brings no trace context. */
  const samplesNew = (): boolean => {
    if (ratio > 0 && random() < ratio) return true;
    return watchUntilMs > 0 && isWatched();
  };
  return {
    // The usual case first: nothing is parsed for a new trace.
    samples: (parent) => (parent === "" ? undefined : parseTraceparent(parent))?.sampled ?? samplesNew(),
    start(name, parent, attributes) {
      const above = parseTraceparent(parent);
      return (above?.sampled ?? samplesNew()) ? new RecordedSpan(sink, name, above ?? "", { attributes }) : undefined;
    },
    open: (name, parent, spanOptions) => new RecordedSpan(sink, name, parent, spanOptions),
    get isParentBased() {
      return isParentBased;
    },
    get parentBudget() {
      return parentBudget;
    },
    get slowMs() {
      return slowMs;
    },
    noteSlow(request, record) {
      slowRequests.add(request, performance.now(), () => {
        const spans = (ofSlowRequest = []);
        try {
          record();
        } finally {
          ofSlowRequest = undefined;
        }
        return spans;
      });
    },
    lastPause: (nowMs) => pauses.last(nowMs),
    adjust,
    watch: (forMs) => void (watchUntilMs = Math.max(watchUntilMs, performance.now() + forMs)),
    recent() {
      const slow = slowRequests.spans(performance.now());
      const ids = new Set(slow.map(({ spanId }) => spanId));
      return [...recent.all().filter(({ spanId }) => !ids.has(spanId)), ...recentOfServices.all(), ...slow];
    },
    services: {
      get ratio() {
        return ratio;
      },
      get isWatched() {
        if (servicesWatchedUntilMs > 0 && performance.now() > servicesWatchedUntilMs) servicesWatchedUntilMs = 0;
        return servicesWatchedUntilMs > 0;
      },
      watch: (forMs) => void (servicesWatchedUntilMs = Math.max(servicesWatchedUntilMs, performance.now() + forMs)),
      keep: (span) => recentOfServices.add(span),
      export: (span) => collector?.add(span),
    },
    async shutdown() {
      pauses.stop();
      await collector?.shutdown();
    },
  };
}
