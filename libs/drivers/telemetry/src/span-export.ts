import { createRequire } from "node:module";
import { hostname } from "node:os";
import { within } from "@moldau/timers";
import type * as Transformer from "@opentelemetry/otlp-transformer";
import type * as Resources from "@opentelemetry/resources";
import type * as Sdk from "@opentelemetry/sdk-trace";
import type { Logger } from "pino";
import { Delivery } from "./collector";
import { ExportedSpan, spanLimitsOf } from "./exported-span";
import { OtelVariables } from "./otel-variables";
import { openGrpcTransport } from "./otlp-grpc-transport";
import { openOtlpTransport, type OtlpTransport } from "./otlp-transport";
import type { FinishedSpan, Metrics } from "./telemetry";

export interface SpanExportOptions {
  service: string;
  nodeId: number;
  instance?: string | undefined;
  /** URL for traces at an OTLP receiver, e.g. http://127.0.0.1:4318/v1/traces. */
  url: string;
  /** Logs when traces do not arrive. */
  log: Logger;
  /** Counts spans by outcome. */
  metrics: Metrics;
  /** Default: those of this process. */
  variables?: OtelVariables;
  /** Replaces the OTLP exporter in tests; gets spans as they end. */
  exporter?: Sdk.SpanExporter;
}

export interface SpanExport {
  add(span: FinishedSpan): void;
  /** Sends the waiting spans, for at most a second. */
  shutdown(): Promise<void>;
}

const SHUTDOWN_MS = 1_000;
/** Stands for a timeout of 0, which means none. */
const TIMER_MS_MAX = 2 ** 31 - 1;
/** The SDK's ExportResultCode. */
const SUCCESS = 0;

/** The attributes of a resource that say where a process runs. Source: OpenTelemetry's resource conventions. */
const OF_PLACE = /^(?:host|container|process|k8s\.(?:pod|node|container)|service\.instance)\./;

const load = (name: string): unknown => createRequire(__filename)(name);

/** Sends spans to an OTLP collector, with OpenTelemetry's SDK. Its packages are loaded only when this is called. */
export function startSpanExport(options: SpanExportOptions): SpanExport {
  const variables = options.variables ?? new OtelVariables(process.env, (message) => options.log.warn(message));
  const sdk = load("@opentelemetry/sdk-trace") as typeof Sdk;
  const processor: Batches = options.exporter
    ? new sdk.SimpleSpanProcessor({ exporter: options.exporter })
    : batches(sdk, options, variables);
  const resources = new Map([[options.service, detectResource(options, variables)]]);
  const resourceOf = ({ service, nodeId }: FinishedSpan): Resources.Resource => {
    const isOfPeer = nodeId >= 0 && nodeId !== options.nodeId;
    const key = isOfPeer ? `${service} ${nodeId}` : service;
    if (!resources.has(key)) {
      const own = detectResource({ ...options, service }, variables);
      resources.set(key, isOfPeer ? resourceOfPeer(own, nodeId) : own);
    }
    return resources.get(key)!;
  };
  const limits = spanLimitsOf(variables);
  return {
    add: (span) => processor.onEnd(new ExportedSpan(resourceOf(span), limits, span)),
    async shutdown() {
      await within(SHUTDOWN_MS, processor.shutdown(), undefined).catch(() => undefined);
      processor.abandon?.();
    },
  };
}

/**
 * OTEL_RESOURCE_ATTRIBUTES and OTEL_SERVICE_NAME override the attributes of the process. The SDK's process detector is left out: it
 * exports the command line, which may contain secrets.
 */
export function detectResource(
  { service, nodeId, instance }: Pick<SpanExportOptions, "service" | "nodeId" | "instance">,
  variables: OtelVariables,
): Resources.Resource {
  const resources = load("@opentelemetry/resources") as typeof Resources;
  const own = {
    "service.name": service,
    "service.namespace": "moldau",
    "service.instance.id": instance ?? String(nodeId),
    "host.name": hostname(),
  };
  const detected = resources.detectResources({ detectors: [resources.envDetector] });
  // The detector discards a malformed list without a warning.
  const first = variables.text("OTEL_RESOURCE_ATTRIBUTES")?.split("=")[0]!.trim();
  const hasOthers = Object.keys(detected.attributes).some((key) => key !== "service.name");
  if (first !== undefined && !hasOthers && detected.attributes[first] === undefined) {
    variables.ignore("OTEL_RESOURCE_ATTRIBUTES", "it must be key=value,… with any other = and , percent-encoded");
  }
  return resources.defaultResource().merge(resources.resourceFromAttributes(own)).merge(detected);
}

/** The resource of the spans that a gateway records from another node's reply. It keeps what describes the whole cluster. */
function resourceOfPeer(own: Resources.Resource, nodeId: number): Resources.Resource {
  const { resourceFromAttributes } = load("@opentelemetry/resources") as typeof Resources;
  const shared = Object.entries(own.attributes).filter(([key]) => !OF_PLACE.test(key));
  return resourceFromAttributes({ ...Object.fromEntries(shared), "service.instance.id": String(nodeId) });
}

/** JSON, unless the variables ask for protobuf or gRPC, which cost less. */
function openTransport(url: string, variables: OtelVariables): OtlpTransport<Sdk.ReadableSpan[]> {
  const { JsonTraceSerializer, ProtobufTraceSerializer } = load(
    "@opentelemetry/otlp-transformer",
  ) as typeof Transformer;
  const protocol = variables.protocol("traces", url);
  const isJson = protocol === "http/json";
  const serializer = isJson ? JsonTraceSerializer : ProtobufTraceSerializer;
  return (protocol === "grpc" ? openGrpcTransport : openOtlpTransport)<Sdk.ReadableSpan[]>({
    signal: "traces",
    url,
    contentType: isJson ? "application/json" : "application/x-protobuf",
    serialize: (spans) => serializer.serializeRequest(spans),
    deserialize: (response) => serializer.deserializeResponse(response),
  });
}

/** The SDK accepts any number; with a batch size of 0 it never finishes a flush. */
function batchSettingsOf(variables: OtelVariables) {
  const maxQueueSize = variables.integer("OTEL_BSP_MAX_QUEUE_SIZE", 1) ?? 2_048;
  return {
    maxQueueSize,
    maxExportBatchSize: variables.integer("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", 1) ?? Math.min(512, maxQueueSize),
    scheduledDelayMillis: variables.integer("OTEL_BSP_SCHEDULE_DELAY", 0) ?? 5_000,
    exportTimeoutMillis: (variables.integer("OTEL_BSP_EXPORT_TIMEOUT", 0) ?? 30_000) || TIMER_MS_MAX,
  };
}

interface Batches extends Sdk.SpanProcessor {
  /** Counts the spans that still wait as lost. */
  abandon?(): void;
}

/** Sends spans in batches. OpenTelemetry's processor drops spans silently if its queue is full, so the queue is monitored here. */
function batches(sdk: typeof Sdk, { url, log, metrics }: SpanExportOptions, variables: OtelVariables): Batches {
  const transport = openTransport(url, variables);
  const counter = ["moldau_trace_spans_total", "Recorded spans, by outcome"] as const;
  const delivery = new Delivery({ what: "traces", url, log, metrics, counter });
  const settings = batchSettingsOf(variables);
  let waiting = 0;
  let underWay = 0;
  let abandoned = false;
  const send = async (spans: Sdk.ReadableSpan[]): Promise<void> => {
    waiting -= spans.length;
    underWay += spans.length;
    try {
      const partial = await transport.send(spans);
      if (!abandoned) delivery.accepted(spans.length, partial);
    } catch (error) {
      if (!abandoned) delivery.failed(spans.length, error as Error);
    } finally {
      underWay -= spans.length;
    }
  };
  const exporter: Sdk.SpanExporter = {
    export(spans, done) {
      const sent = transport.whenAllowed()?.then(() => send(spans)) ?? send(spans);
      // A failure was logged above; the processor would only log it again.
      void sent.then(() => done({ code: SUCCESS }));
    },
    shutdown: () => Promise.resolve(),
  };
  const inner = new sdk.BatchSpanProcessor({ exporter, ...settings });
  return {
    onStart: (span, context) => inner.onStart(span, context),
    onEnd(span) {
      if (waiting >= settings.maxQueueSize) return delivery.dropped(1);
      waiting++;
      inner.onEnd(span);
    },
    forceFlush: () => inner.forceFlush(),
    shutdown: () => inner.shutdown(),
    abandon() {
      abandoned = true;
      transport.close();
      const unsent = waiting + underWay;
      if (unsent > 0) delivery.failed(unsent, new Error("the process exited before the collector responded"));
    },
  };
}
