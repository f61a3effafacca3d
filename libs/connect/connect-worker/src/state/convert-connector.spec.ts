import { connectorRecord } from "./config-records";
import { ConfigState } from "./config-state";
import { convertConnector, inactiveKeyProblems, keptDefaultsOf, removedKeyProblems } from "./convert-connector";
import { StatusState } from "./status-state";

const name = "sink";
const jdbc = { name, "connector.class": "io.confluent.connect.jdbc.JdbcSinkConnector" };
const RAW = { "raw.encodings.enabled": "true" };
const BOTH = { "coercion.enabled": "true", ...RAW };
const selecting = (release: string) => ({ ...jdbc, "moldau.compatibility": release });

function workerWith(
  config: Record<string, string>,
  origin: { release?: string; version?: string; runtimeProperties?: Record<string, string> } = {},
) {
  const store = { config: new ConfigState(), statuses: new StatusState() };
  store.config.apply(connectorRecord(name, config, origin.release), 0);
  const status = { state: "RUNNING", version: origin.version };
  store.statuses.apply({ key: `status-connector-${name}`, value: JSON.stringify(status) });
  const { runtimeProperties = {} } = origin;
  const providerKeys = new Map([
    ["config.providers", "env"],
    ["config.providers.env.class", "org.apache.kafka.common.config.provider.EnvVarConfigProvider"],
    ["config.providers.env.param.allowlist.pattern", ".*"],
  ]);
  return { store, settings: { providerKeys, env: { SELECTED: "0.4" }, defaultRegistry: undefined, runtimeProperties } };
}

it.each([
  [jdbc, { version: "0.1.0" }, BOTH],
  [jdbc, { version: "0.4.0" }, BOTH],
  [jdbc, { release: "0.3", version: "0.7.0" }, BOTH],
  [selecting(" 0.4"), { release: "0.7" }, BOTH],
  [selecting("${env:SELECTED}"), { release: "0.7" }, BOTH],
  [jdbc, { version: "0.5.0" }, {}],
  [jdbc, { version: "4.4.0" }, {}],
  [jdbc, { release: "0.6", version: "0.4.0" }, {}],
  [selecting("0.5"), { release: "0.4" }, {}],
  [selecting("0.5"), { version: "0.4.0" }, {}],
])("converts %j from %j once, and adds %j", (config, origin, added) => {
  const converted = convertConnector(workerWith(config, origin), config);
  expect(converted.config).toEqual({ ...jdbc, ...added });
  // Only this field makes a worker of 0.7 write the same values.
  expect(converted.release === "0.4").toBe(added === BOTH);
  const next = workerWith(converted.config, { ...origin, ...(converted.release && { release: converted.release }) });
  expect(convertConnector(next, converted.config)).toEqual(converted);
  // The tasks have the former configuration until the leader replaces them.
  expect(convertConnector(next, config).config).toEqual(converted.config);
});

it.each([
  ["io.debezium.connector.jdbc.JdbcSinkConnector", BOTH],
  ["io.confluent.connect.s3.S3SinkConnector", RAW],
  ["Hdfs3SinkConnector", RAW],
  [" DirectorySink ", RAW],
  ["io.confluent.connect.jdbc.JdbcSourceConnector", { "timestamp.granularity": "connect_logical" }],
])("adds to the class %s the keys %j", (className, added) => {
  const config = { name, "connector.class": className };
  const stored = { ...config, "moldau.compatibility": "0.4" };
  expect(convertConnector(workerWith(stored), stored).config).toEqual({ ...config, ...added });
});

describe("former defaults", () => {
  const mysql = { name, "connector.class": "io.debezium.connector.mysql.MySqlConnector" };
  const KEY = "enable.time.adjuster";

  it.each([{}, { release: "0.6" }, { release: "0.7" }])("stay with a connector from %j", (origin) => {
    const converted = convertConnector(workerWith(mysql, origin), mysql);
    expect(converted.config[KEY]).toBe("true");
    const next = workerWith(converted.config, converted.release ? { release: converted.release } : {});
    expect(convertConnector(next, converted.config)).toEqual(converted);
    // The user's file still lacks the keys.
    expect(convertConnector(next, mysql)).toEqual(converted);
    expect(convertConnector(next, { ...mysql, [KEY]: "false" }).config[KEY]).toBe("false");
  });

  it.each([
    [{ "connector.class": "FileStreamSink", "logical.types": "auto" }, { "logical.types": "keep" }],
    [{ "connector.class": "HttpSink", "logical.types": "convert" }, {}],
    [{ "connector.class": "S3Sink", "format.class": "JsonFormat" }, { "json.decimal.format": "BASE64" }],
    [{ "connector.class": "S3Sink", "format.class": "ParquetFormat" }, {}],
    [{ "connector.class": "Custom", "key.converter": "ProtobufConverter", "key.converter.exact.schemas": "true" }, {}],
    [{ "connector.class": "Custom", "key.converter": "ProtobufConverter" }, { "key.converter.exact.schemas": "false" }],
  ])("of %j are %j", (keys, added) => {
    const config = { name, ...keys };
    expect(convertConnector(workerWith(config), config).config).toEqual({ ...config, ...added });
  });

  it("follow the worker's converter, whose keys a connector could not change", () => {
    const plain = { name, "connector.class": "Custom" };
    const config = { ...plain, "key.converter.schemas.enable": "false" };
    const runtimeProperties = { "value.converter": "ProtobufConverter", "value.converter.time.digits": "9" };
    const worker = workerWith(config, { release: "0.7", runtimeProperties });
    const converted = convertConnector(worker, config).config;
    expect(converted).toEqual({ ...plain, "value.converter.exact.schemas": "false" });
    expect(convertConnector(worker, converted).config).toEqual(converted);
    expect(inactiveKeyProblems(worker, converted)).toEqual([]);
    expect(inactiveKeyProblems(worker, config)[0]!.message).toContain("also set key.converter=JsonConverter.");
    expect(inactiveKeyProblems(worker, { ...config, "key.converter": "JsonConverter" })).toEqual([]);
  });

  it("drop a value that no longer exists, and reject it in a replacement", () => {
    const config = { ...mysql, "stale.rows.handling.mode": "report" };
    const worker = workerWith(config, { release: "0.7" });
    expect(convertConnector(worker, config).config).toEqual({ ...mysql, [KEY]: "true" });
    expect(inactiveKeyProblems(worker, config)[0]!.message).toContain("report no longer exists");
  });

  it("are listed for the doctor until they are replaced", () => {
    const listed = (value: string, release: string) =>
      keptDefaultsOf(workerWith(mysql), { config: { ...mysql, [KEY]: value }, release });
    expect(listed("true", "0.7")).toBe(`${KEY}=true`);
    expect([listed("false", "0.7"), listed("true", "0.8")]).toEqual([undefined, undefined]);
  });

  it("keep the schemas of a capture", () => {
    const config = { name, "connector.class": "PostgresConnector", capture: "true" };
    expect(convertConnector(workerWith(config), config).config["exact.types"]).toBe("false");
  });

  it("do not reach a new connector, or its replacement", () => {
    const other = { ...mysql, name: "other" };
    const { config, release } = convertConnector(workerWith(mysql), other);
    expect(config).toEqual(other);
    expect(convertConnector(workerWith(mysql, { release: release! }), mysql).config).toEqual(mysql);
  });
});

it("keeps a selection that cannot be read", () => {
  const config = selecting("${env:MISSING}");
  expect(convertConnector(workerWith(config, { release: "0.7" }), config)).toEqual({ config, release: "0.7" });
});

it("keeps the stored keys for a replacement without them, until all are false", () => {
  const stored = { ...jdbc, ...BOTH, "coercion.enabled": "false" };
  const worker = workerWith(stored, { release: "0.4" });
  expect(convertConnector(worker, jdbc)).toEqual({ config: stored, release: "0.4" });
  const ended = convertConnector(worker, { ...jdbc, "raw.encodings.enabled": "false" });
  expect(convertConnector(workerWith(ended.config, { release: ended.release! }), jdbc).config).toEqual(jdbc);
});

it("rejects the removed key, unless it is still stored", () => {
  expect(removedKeyProblems(workerWith(selecting("0.4")), selecting("0.4"))).toEqual([]);
  const messageOf = (release: string) => removedKeyProblems(workerWith(jdbc), selecting(release))[0]?.message;
  expect(messageOf("0.4")).toMatch(/CHANGELOG.* coercion\.enabled=true and raw\.encodings\.enabled=true/);
  expect(messageOf("0.5")).toMatch(/CHANGELOG.* Remove it/);
});
