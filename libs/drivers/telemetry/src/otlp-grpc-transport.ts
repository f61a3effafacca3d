import { createRequire } from "node:module";
import { sleep } from "@moldau/timers";
import type * as Core from "@opentelemetry/core";
import type * as Otlp from "@opentelemetry/otlp-grpc-exporter-base";
import { type OtlpTransport, type OtlpTransportOptions, partialSuccessOf } from "./otlp-transport";

const SERVICES = {
  traces: "opentelemetry.proto.collector.trace.v1.TraceService",
  metrics: "opentelemetry.proto.collector.metrics.v1.MetricsService",
};
/** The gRPC statuses ABORTED and UNAVAILABLE. A collector responds with the latter while it is overloaded. */
const RETRIABLE: readonly unknown[] = [10, 14];
const FIRST_PAUSE_MS = 500;
/** The SDK's ExportResultCode. */
const SUCCESS = 0;

/**
 * The OTLP/gRPC exporter of OpenTelemetry's SDK, which is loaded only when this is called. It reads headers, timeout, compression and
 * certificates from OTEL_EXPORTER_OTLP_…. This adds partial success, and retries within the timeout.
 */
export function openGrpcTransport<Request>(options: OtlpTransportOptions<Request>): OtlpTransport<Request> {
  const { signal, url } = options;
  const otlp = createRequire(__filename)("@opentelemetry/otlp-grpc-exporter-base") as typeof Otlp;
  // The SDK decodes a response immediately before it calls back with the result.
  let decoded: unknown;
  const deserializeResponse = (response: Uint8Array) => {
    decoded = options.deserialize(response);
    return {};
  };
  if (!allowsHeaders(otlp, signal)) {
    const error = new Error("OTEL_EXPORTER_OTLP_HEADERS has a name or a value that gRPC does not allow");
    return { whenAllowed: () => undefined, send: () => Promise.reject(error), close: () => undefined };
  }
  const settings = otlp.convertLegacyOtlpGrpcOptions({ url: withPort(url) }, signal.toUpperCase());
  const delegate = otlp.createOtlpGrpcExportDelegate<Request, object>(
    // The SDK leaves out a scheme's default port, and gRPC would then use 443 for http:// too.
    { ...settings, url: withPort(url).replace(/^\w+:\/\//, "") },
    { serializeRequest: options.serialize, deserializeResponse },
    `moldau_${signal}`,
    { name: signal === "traces" ? "span" : "metric_data_point", countItems: () => 1 },
    undefined,
    `${signal}ExportService`,
    `/${SERVICES[signal]}/Export`,
  );
  const attempt = (request: Request) =>
    new Promise<{ response: unknown; error: (Error & { code?: unknown }) | undefined }>((resolve) =>
      delegate.export(request, ({ code, error = new Error("unknown") }) => {
        resolve({ response: decoded, error: code === SUCCESS ? undefined : error });
        decoded = undefined;
      }),
    );
  let isClosed = false;
  return {
    whenAllowed: () => undefined,
    async send(request) {
      const deadlineMs = performance.now() + settings.timeoutMillis;
      for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs *= 2) {
        const { response, error } = await attempt(request);
        if (error === undefined) return partialSuccessOf(response);
        const mayRetry = RETRIABLE.includes(error.code) && performance.now() + pauseMs < deadlineMs;
        if (mayRetry) await sleep(pauseMs, { ref: false });
        if (!mayRetry || isClosed) throw new Error(`gRPC ${error.message.slice(0, 500)}`);
      }
    },
    close() {
      isClosed = true;
      void delegate.shutdown().catch(() => undefined);
    },
  };
}

/** The SDK leaves out an invalid header without a message, and the collector may depend on it. */
function allowsHeaders(otlp: typeof Otlp, signal: string): boolean {
  const { parseKeyPairsIntoRecord } = createRequire(__filename)("@opentelemetry/core") as typeof Core;
  const lists = [
    process.env.OTEL_EXPORTER_OTLP_HEADERS,
    process.env[`OTEL_EXPORTER_OTLP_${signal.toUpperCase()}_HEADERS`],
  ];
  try {
    for (const [name, value] of lists.flatMap((list) => Object.entries(parseKeyPairsIntoRecord(list?.trim()))))
      otlp.createEmptyMetadata().set(name, value);
    return true;
  } catch {
    // gRPC's message quotes the header, which may be a credential.
    return false;
  }
}

function withPort(url: string): string {
  const { protocol, hostname, port } = new URL(url);
  return `${protocol}//${hostname}:${port || (protocol === "http:" ? 80 : 443)}`;
}
