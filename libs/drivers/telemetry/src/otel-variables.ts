/**
 * The OTEL_* variables that have to be read without OpenTelemetry's SDK: those that decide whether it is loaded at all, and those
 * that it would apply to spans of its own. An empty value counts as unset, and an invalid one is reported and ignored.
 * Source: OpenTelemetry's "Environment Variable Specification" and "OTLP Exporter Configuration".
 */

/** A signal in the sense of OpenTelemetry, as its variables and paths name it. */
export type Signal = "traces" | "metrics";

const PROTOCOLS = ["http/json", "http/protobuf", "grpc"] as const;
const HTTP_PORT = "4318";
const GRPC_PORT = "4317";

export class OtelVariables {
  readonly #reported = new Set<string>();

  constructor(
    private readonly env: NodeJS.ProcessEnv,
    private readonly warn: (message: string) => void,
  ) {}

  text(name: string): string | undefined {
    return this.env[name]?.trim() || undefined;
  }

  /** One of `known`, which are in lower case. */
  choice<Known extends string>(name: string, known: readonly Known[]): Known | undefined {
    const value = this.text(name)?.toLowerCase();
    if (value === undefined || known.includes(value as Known)) return value as Known | undefined;
    return this.ignore(name, `the supported values are ${known.join(", ")}`);
  }

  integer(name: string, min: number): number | undefined {
    const value = this.text(name);
    if (value === undefined) return undefined;
    if (/^\d+$/.test(value) && Number(value) >= min && Number(value) < 2 ** 31) return Number(value);
    return this.ignore(name, `it must be an integer from ${min} to ${2 ** 31 - 1}`);
  }

  list(name: string): string[] | undefined {
    return this.text(name)
      ?.toLowerCase()
      .split(/\s*,\s*/);
  }

  /** Reports a variable once. The message leaves out the value, which may contain credentials. */
  ignore(name: string, reason: string): undefined {
    if (!this.#reported.has(name)) this.warn(`${name} is ignored: ${reason}`);
    this.#reported.add(name);
    return undefined;
  }

  /**
   * Where a signal is exported to: OTEL_EXPORTER_OTLP_TRACES_ENDPOINT (or …_METRICS_…) unchanged, or else `endpoint`, with the
   * signal's path unless gRPC is used. Empty if there is no collector, or if the variables turn the export off.
   */
  exportUrl(signal: Signal, endpoint: string): string {
    if (this.choice("OTEL_SDK_DISABLED", ["true", "false"]) === "true" || !this.#usesOtlp(signal)) return "";
    const name = `OTEL_EXPORTER_OTLP_${signal.toUpperCase()}_ENDPOINT`;
    const given = this.text(name);
    const own = given && this.#withScheme(signal, given);
    if (own !== undefined && /^https?:\/\//i.test(own) && URL.canParse(own)) return own;
    if (own !== undefined) this.ignore(name, "it must be the URL of an OTLP receiver, with http:// or https://");
    if (endpoint === "") return "";
    const url = new URL(this.#withScheme(signal, endpoint));
    if (this.protocol(signal, url.href) === "grpc") return url.href;
    url.pathname = `${url.pathname.replace(/\/+$/, "").replace(/\/v1\/(traces|metrics)$/, "")}/v1/${signal}`;
    return url.href;
  }

  #usesOtlp(signal: Signal): boolean {
    if (signal === "traces" && this.text("OTEL_TRACES_SAMPLER")?.toLowerCase() === "always_off") return false;
    const name = `OTEL_${signal.toUpperCase()}_EXPORTER`;
    const exporters = this.list(name) ?? [];
    if (exporters.includes("none")) return false;
    // Prometheus' format is always served, on the admin port.
    const known = signal === "metrics" ? ["otlp", "prometheus"] : ["otlp"];
    if (exporters.some((each) => !known.includes(each)))
      this.ignore(name, `the supported values are ${known.join(", ")}, none`);
    return true;
  }

  /**
   * Where a process pushes its own metrics; empty for nowhere. An endpoint alone is not enough: many receivers accept only
   * traces, and a process that is also scraped would be counted twice.
   */
  pushUrl(endpoint: string): string {
    if (this.list("OTEL_METRICS_EXPORTER")?.includes("otlp") !== true) return "";
    const port = this.#chosenProtocol("metrics")[1] === "grpc" ? GRPC_PORT : HTTP_PORT;
    return this.exportUrl("metrics", endpoint || `http://localhost:${port}`);
  }

  /**
   * Chooses the protocol for a signal. The default is JSON, but clients' metrics arrive as protobuf and are passed on as
   * such. Platforms set `grpc` for all their programs, so it does not apply to a URL that evidently names an OTLP/HTTP
   * receiver.
   */
  protocol(signal: Signal, url: string): (typeof PROTOCOLS)[number] {
    const [name, chosen] = this.#chosenProtocol(signal);
    const { port, pathname } = new URL(url);
    if (chosen === "grpc" && port !== HTTP_PORT && pathname === "/") return chosen;
    if (chosen === "grpc") this.ignore(name, `an endpoint with a path or with port ${HTTP_PORT} receives OTLP/HTTP`);
    return signal === "metrics" || chosen === "http/protobuf" ? "http/protobuf" : "http/json";
  }

  #chosenProtocol(signal: Signal) {
    const name = `OTEL_EXPORTER_OTLP_${signal.toUpperCase()}_PROTOCOL`;
    const common = "OTEL_EXPORTER_OTLP_PROTOCOL";
    const own = this.choice(name, signal === "metrics" ? PROTOCOLS.slice(1) : PROTOCOLS);
    return own === undefined ? ([common, this.choice(common, PROTOCOLS)] as const) : ([name, own] as const);
  }

  /**
   * Completes an endpoint without a scheme. A gRPC endpoint may be HOST:PORT. It then uses TLS, unless
   * OTEL_EXPORTER_OTLP_INSECURE is true.
   */
  #withScheme(signal: Signal, endpoint: string): string {
    if (!/^[^/]+:\d+$/.test(endpoint) || this.#chosenProtocol(signal)[1] !== "grpc") return endpoint;
    const insecure =
      this.text(`OTEL_EXPORTER_OTLP_${signal.toUpperCase()}_INSECURE`) ?? this.text("OTEL_EXPORTER_OTLP_INSECURE");
    return `${insecure?.toLowerCase() === "true" ? "http" : "https"}://${endpoint}`;
  }

  /** Reports the standard variables that ask for something that the servers do not have. */
  reportUnsupported(): void {
    if (this.list("OTEL_PROPAGATORS")?.includes("tracecontext") === false) {
      this.ignore("OTEL_PROPAGATORS", "trace contexts are always read from W3C's traceparent");
    }
    for (const name of ["OTEL_CONFIG_FILE", "OTEL_EXPERIMENTAL_CONFIG_FILE"]) {
      if (this.text(name) !== undefined) this.ignore(name, "use the other OTEL_* variables instead of a file");
    }
  }
}
