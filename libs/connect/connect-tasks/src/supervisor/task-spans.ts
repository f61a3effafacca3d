import { hostname } from "node:os";
import {
  createLogger,
  createMetrics,
  type FinishedSpan,
  type Logger,
  OtelVariables,
  type RecordSpans,
  startTracing,
} from "@moldau/telemetry";
import type { RuntimeOptions } from "../api";
import type { RuntimeConfig } from "../keys/runtime-keys";

/** Receives the spans of all tasks. The worker's collector may differ from that of a process that it shares. */
export class TaskSpans implements RecordSpans {
  /** 0 without a collector. */
  readonly sampleRatio: number = 0;
  private readonly exporting: ReturnType<typeof startTracing> | undefined;

  constructor(
    private readonly options: Pick<RuntimeOptions, "log" | "tracing">,
    config: RuntimeConfig,
  ) {
    const variables = new OtelVariables(process.env, (message) => options.log("warn", message));
    const endpoint = config["moldau.otlp.endpoint"] ?? process.env.OTEL_EXPORTER_OTLP_ENDPOINT ?? "";
    const url = variables.exportUrl("traces", endpoint);
    if (url === "") return;
    this.sampleRatio = config["moldau.trace.sample.ratio"];
    this.exporting = startTracing({
      service: "moldau-connect",
      nodeId: 0,
      instance: `${hostname()}:${process.pid}`,
      url,
      variables,
      log: loggerFor(options.log),
      metrics: createMetrics(),
      sampleRatio: 0,
    });
  }

  get isWatched(): boolean {
    return this.options.tracing?.isWatched ?? false;
  }

  add(span: FinishedSpan): void {
    this.options.tracing?.process.services?.keep(span);
    this.exporting?.services?.export(span);
  }

  async close(): Promise<void> {
    await this.exporting?.shutdown();
  }
}

function loggerFor(log: RuntimeOptions["log"]): Logger {
  const write = (line: string): void => {
    const { level, msg, reason } = JSON.parse(line) as { level: string; msg: string; reason?: string };
    log(level === "info" ? "info" : "warn", reason === undefined ? msg : `${msg}: ${reason}`);
  };
  return createLogger({ service: "moldau-connect", nodeId: 0, level: "info", destination: { write } });
}
