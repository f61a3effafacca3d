import { InMemorySpanExporter } from "@opentelemetry/sdk-trace";
import { createTestTelemetry } from "./create-telemetry";
import { OtelVariables } from "./otel-variables";
import { startTracing } from "./tracing";

const COLLECTOR = "http://c:4318";
const TRACES = `${COLLECTOR}/v1/traces`;
const METRICS = `${COLLECTOR}/v1/metrics`;

/** `ignored` has the names of the reported variables. */
function variablesOf(env: NodeJS.ProcessEnv) {
  const ignored: string[] = [];
  return { ignored, variables: new OtelVariables(env, (message) => ignored.push(message.split(" ")[0]!)) };
}

it.each([
  [{}, TRACES, METRICS, []],
  [{ OTEL_SDK_DISABLED: "True" }, "", "", []],
  [{ OTEL_SDK_DISABLED: "1" }, TRACES, METRICS, ["OTEL_SDK_DISABLED"]],
  [{ OTEL_SDK_DISABLED: "", OTEL_TRACES_EXPORTER: " " }, TRACES, METRICS, []],
  [{ OTEL_TRACES_EXPORTER: "none" }, "", METRICS, []],
  [{ OTEL_METRICS_EXPORTER: "NONE", OTEL_TRACES_EXPORTER: "otlp" }, TRACES, "", []],
  [{ OTEL_TRACES_EXPORTER: "zipkin" }, TRACES, METRICS, ["OTEL_TRACES_EXPORTER"]],
  [{ OTEL_TRACES_SAMPLER: "always_off" }, "", METRICS, []],
  [{ OTEL_EXPORTER_OTLP_METRICS_ENDPOINT: "http://m:1/x" }, TRACES, "http://m:1/x", []],
  [{ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: "localhost:4317" }, TRACES, METRICS, ["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"]],
])("%j selects where signals are exported to", (env, traces, metrics, reported) => {
  const { variables, ignored } = variablesOf(env);
  const urls = [variables.exportUrl("traces", COLLECTOR), variables.exportUrl("metrics", COLLECTOR)];
  expect([...urls, ignored]).toEqual([traces, metrics, reported]);
});

it.each([
  ["", ""],
  [`${TRACES}/`, METRICS],
  [`${COLLECTOR}/base/?tenant=a`, `${COLLECTOR}/base/v1/metrics?tenant=a`],
])("appends the signal's path to the endpoint %j", (endpoint, url) => {
  expect(variablesOf({}).variables.exportUrl("metrics", endpoint)).toBe(url);
});

it.each([
  [{}, "http://c:4317", "http://c:4317/", "grpc"],
  [{}, "https://c", "https://c/", "grpc"],
  [{ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: "t:4317" }, "", "https://t:4317", "grpc"],
  [{ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: "t:1", OTEL_EXPORTER_OTLP_INSECURE: "true" }, "", "http://t:1", "grpc"],
  [{ OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: "http/protobuf" }, "http://c:1", "http://c:1/v1/traces", "http/protobuf"],
  [{}, COLLECTOR, TRACES, "http/json"],
  [{}, "https://c/otlp", "https://c/otlp/v1/traces", "http/json"],
])("with gRPC, %j and the endpoint %j, exports to %s with %s", (env, endpoint, url, protocol) => {
  const { variables, ignored } = variablesOf({ OTEL_EXPORTER_OTLP_PROTOCOL: "grpc", ...env });
  expect([variables.exportUrl("traces", endpoint), variables.protocol("traces", url)]).toEqual([url, protocol]);
  expect(ignored).toEqual(protocol === "http/json" ? ["OTEL_EXPORTER_OTLP_PROTOCOL"] : []);
});

it("reports values that are invalid or not supported, and uses the defaults", () => {
  const env = { OTEL_EXPORTER_OTLP_PROTOCOL: "grpc", OTEL_BSP_MAX_EXPORT_BATCH_SIZE: "0", OTEL_PROPAGATORS: "b3" };
  const { variables, ignored } = variablesOf(env);
  expect(variables.protocol("traces", TRACES)).toBe("http/json");
  expect(variables.integer("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", 1)).toBeUndefined();
  variables.reportUnsupported();
  expect(ignored).toEqual(Object.keys(env));
});

describe("an exported span", () => {
  afterEach(() => jest.restoreAllMocks());

  function exported(env: NodeJS.ProcessEnv) {
    // The SDK's detector reads the variables of the process.
    jest.replaceProperty(process, "env", env);
    const { variables, ignored } = variablesOf(env);
    const exporter = new InMemorySpanExporter();
    const { log, metrics } = createTestTelemetry();
    const tracing = startTracing({
      service: "s",
      nodeId: 7,
      url: "",
      log,
      metrics,
      sampleRatio: 1,
      exporter,
      variables,
    });
    const span = tracing.start("kafka.Produce", "", { a: "abcdef", b: 12_345, c: "c" })!;
    span.link(span.traceparent);
    span.end();
    return { span: exporter.getFinishedSpans()[0]!, ignored };
  }

  it("has the resource that the variables describe", () => {
    const { span, ignored } = exported({
      OTEL_RESOURCE_ATTRIBUTES: "k8s.cluster.name=eu%2C1,service.namespace=shop,service.name=other",
      OTEL_SERVICE_NAME: "events",
    });
    expect(ignored).toEqual([]);
    expect(span.resource.attributes).toMatchObject({
      "k8s.cluster.name": "eu,1",
      "service.namespace": "shop",
      "service.name": "events",
      "service.instance.id": "7",
      "telemetry.sdk.name": "opentelemetry",
    });
  });

  it("has the process's resource if the list is malformed, which is reported", () => {
    const { span, ignored } = exported({ OTEL_RESOURCE_ATTRIBUTES: "a=1,b" });
    expect([span.resource.attributes["service.name"], ignored]).toEqual(["s", ["OTEL_RESOURCE_ATTRIBUTES"]]);
  });

  it("keeps to the limits", () => {
    const { span } = exported({
      OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT: "3",
      OTEL_ATTRIBUTE_COUNT_LIMIT: "1",
      OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT: "2",
      OTEL_SPAN_LINK_COUNT_LIMIT: "0",
    });
    expect([span.attributes, span.droppedAttributesCount]).toEqual([{ a: "abc", b: 12_345 }, 1]);
    expect([span.links, span.droppedLinksCount]).toEqual([[], 1]);
  });
});
