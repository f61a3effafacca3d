import { hostname } from "node:os";
import {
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
    const warn = (...parts: unknown[]) =>
      options.log("warn", parts.filter((part) => typeof part === "string").join(" "));
    const variables = new OtelVariables(process.env, warn);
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
      log: { warn, info: warn } as unknown as Logger,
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
