import type { Config } from "@moldau/config-keys";
import type { Logger } from "pino";
import { startClientMetricsReceiver } from "./client-metrics-receiver";
import { createLogger, openLogging } from "./logging";
import { createMetrics } from "./metrics";
import { startMetricsPush } from "./metrics-push";
import { OtelVariables } from "./otel-variables";
import { logSdkMessages } from "./otlp-transport";
import type { Metrics, Telemetry } from "./telemetry";
import { noTracing, startTracing, traceSettingsOf } from "./tracing";

export interface TelemetryOptions {
  /** The process's configuration: keys that begin with moldau.log, moldau.otlp and moldau.trace. */
  config: Pick<Config, "string" | "number">;
  /** The program's name in logs and traces, e.g. moldau-broker. */
  service: string;
  nodeId: number;
  /** Names a process that is not a node in logs and traces. */
  instance?: string;
  /**
   * A file for log lines in JSON, instead of moldau.log.file. Without either, lines go to standard error, formatted if that is a
   * terminal.
   */
  file?: string;
  /** The lowest level that also goes to the terminal if there is a `file`; none if undefined. */
  terminalLevel?: string;
}

/** `Telemetry`, with the methods for the process that owns it. */
export interface OwnedTelemetry extends Telemetry {
  /** Reopens the log file after it was renamed; does nothing if there is no file. */
  reopenLog(): void;
  /** Adds a registry to those that are pushed over OTLP. Absent if nothing is pushed. */
  alsoPush?: ((metrics: Pick<Metrics, "render">) => void) | undefined;
  /** Sends the remaining traces and metrics, for at most a second. */
  shutdown(): Promise<void>;
}

/** Logs, metrics and traces of one process. Without a configured endpoint OpenTelemetry is not even loaded. */
export function createTelemetry(options: TelemetryOptions): OwnedTelemetry {
  const { config, service, nodeId, instance, file, terminalLevel } = options;
  const otlpEndpoint = config.string("moldau.otlp.endpoint");
  const metrics = createMetrics({ process: true });
  const lost = metrics.counter("moldau_log_lines_lost_total", "Log lines that could not be written, by output", [
    "output",
  ]);
  const { log, reopen: reopenLog } = openLogging({
    service,
    nodeId,
    instance,
    level: config.string("moldau.log.level"),
    file: file ?? (config.string("moldau.log.file") || undefined),
    fileMaxBytes: config.number("moldau.log.file.max.bytes"),
    fileMaxCount: config.number("moldau.log.file.max.count"),
    terminalLevel,
    lost: (output) => lost.cell(output),
  });
  const variables = new OtelVariables(process.env, (message) => log.warn(message));
  const url = variables.exportUrl("traces", otlpEndpoint);
  const metricsUrl = variables.exportUrl("metrics", otlpEndpoint);
  const pushUrl = variables.pushUrl(otlpEndpoint);
  if (url !== "" || metricsUrl !== "" || pushUrl !== "") logSdkMessages(log, variables);
  if (url !== "") variables.reportUnsupported();
  const usesGrpc = metricsUrl !== "" && variables.protocol("metrics", metricsUrl) === "grpc";
  const tracing = startTracing({ service, nodeId, instance, url, log, metrics, variables, ...traceSettingsOf(config) });
  const clientMetrics =
    metricsUrl === "" ? undefined : startClientMetricsReceiver({ url: metricsUrl, usesGrpc, metrics, log });
  const push =
    pushUrl === "" ? undefined : startMetricsPush({ service, nodeId, instance, url: pushUrl, metrics, log, variables });
  return {
    log,
    reopenLog,
    alsoPush: push?.add,
    metrics,
    tracing,
    clientMetrics,
    shutdown: async () => void (await Promise.all([tracing.shutdown(), clientMetrics?.shutdown(), push?.shutdown()])),
  };
}

/** For tests: metrics work, nothing is logged or traced. Pass a log to see its lines. */
export function createTestTelemetry(log?: Logger): OwnedTelemetry {
  return {
    log: log ?? createLogger({ service: "test", nodeId: 0, level: "silent" }),
    reopenLog: () => undefined,
    metrics: createMetrics(),
    tracing: noTracing,
    shutdown: () => Promise.resolve(),
  };
}
