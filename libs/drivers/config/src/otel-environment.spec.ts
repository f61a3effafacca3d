import { loadConfig } from "./load-config";

const RATIO = "moldau.trace.sample.ratio";
const PARENTS = "moldau.trace.parent.max.per.second";

/** The names of the variables that a start reports as ignored. */
const ignored = (config: { warnings(): readonly string[] }) =>
  config.warnings().flatMap((warning) => /^(OTEL_\w+) is ignored/.exec(warning)?.[1] ?? []);

it.each([
  [{ OTEL_EXPORTER_OTLP_ENDPOINT: " HTTPS://c:4318 " }, "https://c:4318", []],
  [{ OTEL_EXPORTER_OTLP_ENDPOINT: "collector:4317" }, "", ["OTEL_EXPORTER_OTLP_ENDPOINT"]],
  [{ OTEL_EXPORTER_OTLP_ENDPOINT: "http://c:port" }, "", ["OTEL_EXPORTER_OTLP_ENDPOINT"]],
  [{ OTEL_EXPORTER_OTLP_ENDPOINT: "" }, "", []],
  [{ OTEL_EXPORTER_OTLP_ENDPOINT: "c:4317", OTEL_EXPORTER_OTLP_PROTOCOL: "grpc" }, "https://c:4317", []],
  [{ OTEL_TRACES_EXPORTER: "otlp", OTEL_EXPORTER_OTLP_PROTOCOL: "grpc" }, "http://localhost:4317", []],
  [{ OTEL_TRACES_EXPORTER: "otlp" }, "http://localhost:4318", []],
])("%j gives the endpoint %j, and never prevents a start", (env, endpoint, reported) => {
  const config = loadConfig({ env, strict: true });
  expect([config.string("moldau.otlp.endpoint"), ignored(config)]).toEqual([endpoint, reported]);
});

it.each([
  ["parentbased_traceidratio", "0.25", 0.25, 50, []],
  ["parentbased_traceidratio", "2", 1, 50, ["OTEL_TRACES_SAMPLER_ARG"]],
  ["parentbased_always_off", "0.25", 0, 50, []],
  ["TraceIdRatio", "", 1, 0, []],
  ["always_on", "", 1, 0, []],
  ["xray", "0.25", 0.01, 50, ["OTEL_TRACES_SAMPLER"]],
  ["", "0.25", 0.01, 50, []],
])("the sampler %j with the argument %j has the ratio %d", (sampler, argument, ratio, parents, reported) => {
  const config = loadConfig({ env: { OTEL_TRACES_SAMPLER: sampler, OTEL_TRACES_SAMPLER_ARG: argument } });
  expect([config.number(RATIO), config.number(PARENTS), ignored(config)]).toEqual([ratio, parents, reported]);
});

it("a key takes precedence over the variables", () => {
  const env = { OTEL_TRACES_SAMPLER: "parentbased_always_on" };
  expect(loadConfig({ env, overrides: new Map([[RATIO, "0.5"]]) }).number(RATIO)).toBe(0.5);
});
