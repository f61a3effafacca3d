import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { Agent, ClientRequest, IncomingMessage } from "node:http";
import { createRequire } from "node:module";
import { retryAfterMs } from "@moldau/http-client";
import { sleep } from "@moldau/timers";
import type * as Api from "@opentelemetry/api";
import type * as Otlp from "@opentelemetry/otlp-exporter-base/node-http";
import type { Logger } from "pino";
import type { OtelVariables, Signal } from "./otel-variables";
import { rateLimited } from "./rate-limited";

/** What a collector has reported about a request that it accepted. Source: OTLP specification, "Partial Success". */
export interface PartialSuccess {
  /** Spans or data points. */
  rejected: number;
  /** The reason; without rejected items it is a warning. */
  message: string;
}

export interface OtlpTransportOptions<Request> {
  signal: Signal;
  url: string;
  contentType: string;
  serialize(request: Request): Uint8Array | undefined;
  /** Decodes an Export…ServiceResponse. */
  deserialize(response: Uint8Array): unknown;
}

export interface OtlpTransport<Request> {
  /** Resolves when the collector's last Retry-After has passed; undefined if it already has. */
  whenAllowed(): Promise<void> | undefined;
  /** Rejects if the collector has not accepted the request, after the retries that OTLP allows. */
  send(request: Request): Promise<PartialSuccess>;
  close(): void;
}

/** A mistaken Retry-After must not end the export for good. */
const RETRY_AFTER_MS_MAX = 5 * 60_000;
/** The SDK's ExportResultCode. */
const SUCCESS = 0;
/** Node's diagnostics channel for HTTP responses. It reveals the status and Retry-After, which the SDK does not pass on. */
const RESPONSES = "http.client.response.finish";

/**
 * The OTLP/HTTP transport of OpenTelemetry's SDK. It reads headers, timeout, compression and certificates from OTEL_EXPORTER_OTLP_…, and
 * retries 429, 502, 503 and 504 within the timeout. Its exporters report a partial success as a full one, and apply Retry-After only to
 * the request that received it; this adds both.
 */
export function openOtlpTransport<Request>(options: OtlpTransportOptions<Request>): OtlpTransport<Request> {
  const { signal, url, contentType } = options;
  const otlp = createRequire(__filename)("@opentelemetry/otlp-exporter-base/node-http") as typeof Otlp;
  const settings = otlp.convertLegacyHttpOptions({ url }, signal.toUpperCase(), `v1/${signal}`, {
    "Content-Type": contentType,
  });
  let agent: Agent | undefined;
  let lastStatus: number | undefined;
  let allowedAtMs = 0;
  const onResponse = (message: unknown): void => {
    const { request, response } = message as { request: ClientRequest & { agent?: Agent }; response: IncomingMessage };
    // The channel reports every response in the process. The agent identifies those of this transport.
    if (agent === undefined || request.agent !== agent) return;
    lastStatus = response.statusCode;
    if (lastStatus !== 429 && lastStatus !== 503) return;
    allowedAtMs = performance.now() + Math.min(RETRY_AFTER_MS_MAX, retryAfterMs(response) ?? 0);
  };
  subscribe(RESPONSES, onResponse);
  // The SDK decodes a response immediately before it calls back with the result.
  let decoded: unknown;
  const deserializeResponse = (response: Uint8Array) => {
    decoded = options.deserialize(response);
    return {};
  };
  // The last three arguments serve the SDK's metrics about itself, which are not collected.
  const delegate = otlp.createOtlpHttpExportDelegate<Request, object>(
    { ...settings, agentFactory: async (protocol) => (agent = await settings.agentFactory(protocol)) },
    { serializeRequest: options.serialize, deserializeResponse },
    `moldau_${signal}`,
    { name: signal === "traces" ? "span" : "metric_data_point", countItems: () => 1 },
    undefined,
  );
  const whenAllowed = (): Promise<void> | undefined => {
    const waitMs = allowedAtMs - performance.now();
    return waitMs <= 0 ? undefined : sleep(waitMs, { ref: false }).then(whenAllowed);
  };
  return {
    whenAllowed,
    send: (request) =>
      new Promise((resolve, reject) =>
        delegate.export(request, ({ code, error }) => {
          if (code === SUCCESS) resolve(partialSuccessOf(decoded));
          else reject(withStatus(error, lastStatus));
          decoded = undefined;
        }),
      ),
    close: () => void unsubscribe(RESPONSES, onResponse),
  };
}

/** Adds the HTTP status to the SDK's error for exhausted retries, which lacks it. */
function withStatus(error: (Error & { code?: unknown }) | undefined, status: number | undefined): Error {
  if (error === undefined) return new Error("unknown");
  const lacksStatus = error.name === "OTLPExporterError" && error.code === undefined;
  return lacksStatus ? Object.assign(error, { code: status }) : error;
}

export function partialSuccessOf(response: unknown): PartialSuccess {
  const { partialSuccess } = (response ?? {}) as { partialSuccess?: Record<string, unknown> | null };
  const { rejectedSpans, rejectedDataPoints, errorMessage } = partialSuccess ?? {};
  return {
    // JSON has 64-bit integers as strings.
    rejected: Math.max(0, Number(rejectedSpans ?? rejectedDataPoints) || 0),
    message: typeof errorMessage === "string" ? errorMessage.slice(0, 500) : "",
  };
}

/** Sends the SDK's own messages, such as those about invalid variables and unreadable certificates, to the log. */
export function logSdkMessages(log: Logger, variables: OtelVariables): void {
  const { diag, DiagLogLevel } = createRequire(__filename)("@opentelemetry/api") as typeof Api;
  const levels = ["none", "error", "warn", "info", "debug", "verbose", "all"] as const;
  const level = variables.choice("OTEL_LOG_LEVEL", levels) ?? "warn";
  const to =
    (method: "error" | "warn" | "info" | "debug") =>
    (...parts: unknown[]) => {
      // Other arguments may be whole batches of spans.
      const text = parts.filter((part) => typeof part === "string").join(" ");
      rateLimited(log, 20)[method]({ text: text.slice(0, 500) }, "message of the OpenTelemetry SDK");
    };
  diag.setLogger(
    { error: to("error"), warn: to("warn"), info: to("info"), debug: to("debug"), verbose: to("debug") },
    { logLevel: DiagLogLevel[level.toUpperCase() as keyof typeof DiagLogLevel], suppressOverrideMessage: true },
  );
}
