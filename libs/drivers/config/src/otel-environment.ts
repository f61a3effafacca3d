/**
 * The OTEL_* variables that supply a key unless the key itself is set. The same variables configure other programs on a machine, so
 * one that cannot be used here is reported and never prevents a start. Source: OpenTelemetry's "Environment Variable Specification".
 */

export interface OtelFallbacks {
  settings: { key: string; value: string; where: string }[];
  notes: string[];
}

const ENDPOINT = "OTEL_EXPORTER_OTLP_ENDPOINT";
const EXPORTER = "OTEL_TRACES_EXPORTER";
const SAMPLER = "OTEL_TRACES_SAMPLER";
const SAMPLER_ARG = "OTEL_TRACES_SAMPLER_ARG";
const DEFAULT_ENDPOINTS = { http: "http://localhost:4318", grpc: "http://localhost:4317" };

/** Derives the OTLP endpoint and the sampling settings from the variables, for the keys that `isSet` does not report. */
export function otelFallbacks(
  env: Readonly<Record<string, string | undefined>>,
  isSet: (key: string) => boolean,
): OtelFallbacks {
  const found: OtelFallbacks = { settings: [], notes: [] };
  const read = (name: string) => env[name]?.trim() ?? "";
  const supply = (key: string, value: string, name: string) => {
    if (!isSet(key)) found.settings.push({ key, value, where: `environment ${name}` });
  };
  const ignore = (name: string, reason: string) => found.notes.push(`${name} is ignored: ${reason}`);

  const protocol = read("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL") || read("OTEL_EXPORTER_OTLP_PROTOCOL");
  const usesGrpc = protocol.toLowerCase() === "grpc";
  const defaultEndpoint = DEFAULT_ENDPOINTS[usesGrpc ? "grpc" : "http"];
  const insecure = read("OTEL_EXPORTER_OTLP_TRACES_INSECURE") || read("OTEL_EXPORTER_OTLP_INSECURE");
  // A gRPC endpoint may be HOST:PORT.
  const scheme = insecure.toLowerCase() === "true" ? "http://" : "https://";
  const endpoint = (usesGrpc && /^[^/]+:\d+$/.test(read(ENDPOINT)) ? scheme : "") + read(ENDPOINT);
  if (/^https?:\/\/[^\s/]/i.test(endpoint) && URL.canParse(endpoint)) {
    supply(
      "moldau.otlp.endpoint",
      endpoint.replace(/^https?/i, (name) => name.toLowerCase()),
      ENDPOINT,
    );
  } else if (endpoint !== "") {
    if (!isSet("moldau.otlp.endpoint")) {
      ignore(ENDPOINT, `it must be the URL of an OTLP receiver, such as ${defaultEndpoint}`);
    }
  } else if (/\botlp\b/i.test(read(EXPORTER)) && read("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT") === "") {
    supply("moldau.otlp.endpoint", defaultEndpoint, EXPORTER);
  }

  const sampler = read(SAMPLER).toLowerCase();
  const root = /^(?:parentbased_)?(always_on|always_off|traceidratio)$/.exec(sampler)?.[1];
  if (root === undefined) {
    if (sampler !== "")
      ignore(SAMPLER, "the supported values are always_on, always_off, traceidratio and parentbased_…");
    return found;
  }
  let ratio = root === "always_off" ? 0 : 1;
  if (root === "traceidratio" && read(SAMPLER_ARG) !== "") {
    const given = Number(read(SAMPLER_ARG));
    if (given >= 0 && given <= 1) ratio = given;
    else ignore(SAMPLER_ARG, "it must be a number from 0 to 1");
  }
  supply("moldau.trace.sample.ratio", String(ratio), SAMPLER);
  // A sampler without `parentbased_` ignores the sampling decisions of callers.
  if (root === sampler) supply("moldau.trace.parent.max.per.second", "0", SAMPLER);
  return found;
}
