import { KafkaError } from "@moldau/base";
import { describeBroker, describeGroup, loadConfig, readClientMatch, resourceProblem } from "./index";

const { INVALID_CONFIG, INVALID_REQUEST } = KafkaError;
const problem = (type: number, values: Record<string, string>, given: Record<string, string> = {}, name = "1") => {
  const config = loadConfig({ overrides: new Map(Object.entries(given)) });
  return resourceProblem({ type, name, values: new Map(Object.entries(values)) }, config);
};

it("accepts valid configuration", () => {
  expect(problem(2, { "retention.ms": "1", "min.compaction.lag.ms": "5" })).toBeUndefined();
  expect(problem(4, { "log.retention.ms": "1" })).toBeUndefined();
  expect(problem(16, { metrics: "*", "interval.ms": "100", match: "client_id=a.*" })).toBeUndefined();
  expect(problem(32, { "consumer.session.timeout.ms": "50000" })).toBeUndefined();
});

it.each<[number, Record<string, string>, number, string]>([
  [2, { retention: "1" }, INVALID_CONFIG, "Unknown topic config name: retention"],
  [
    2,
    { "min.compaction.lag.ms": "9", "max.compaction.lag.ms": "8" },
    INVALID_CONFIG,
    "min.compaction.lag.ms (9) > max.compaction.lag.ms (8)",
  ],
  [4, { "num.partitions": "3" }, INVALID_REQUEST, "Cannot update these configs dynamically: [num.partitions]"],
  [4, { "log.retention.ms": "soon" }, INVALID_REQUEST, "log.retention.ms"],
  [4, { "log.cleaner.threads": "0" }, INVALID_REQUEST, "Log cleaner threads should be at least 1"],
  [4, { "max.connections": "0" }, INVALID_REQUEST, "Invalid max.connections 0"],
  [4, { "max.connection.creation.rate": "0" }, INVALID_REQUEST, "Invalid max.connection.creation.rate 0"],
  [16, { metric: "*" }, INVALID_REQUEST, "Unknown client metrics configuration: metric"],
  [16, { "interval.ms": "99" }, INVALID_REQUEST, "interval must be between 100 and 3600000 (1 hour)"],
  [16, { match: "client=a" }, INVALID_CONFIG, "Illegal client matching pattern: client=a"],
  [16, { match: "client_id=a(" }, INVALID_CONFIG, "Illegal client matching pattern: client_id=a("],
  [32, { "consumer.session.timeout.ms": "44999" }, INVALID_CONFIG, "in the range 45000 to 60000 inclusive."],
  [32, { "consumer.session.timeout.ms": "60001" }, INVALID_CONFIG, "in the range 45000 to 60000 inclusive."],
  [32, { "consumer.heartbeat.interval.ms": "4999" }, INVALID_CONFIG, "in the range 5000 to 15000 inclusive."],
  [32, { "consumer.heartbeat.interval.ms": "15001" }, INVALID_CONFIG, "in the range 5000 to 15000 inclusive."],
  [32, { "session.timeout.ms": "1" }, INVALID_CONFIG, "Unknown group config name"],
  [8, { root: "INFO" }, INVALID_REQUEST, "Unknown resource type 8"],
])("refuses, of type %s %j: %s", (type, values, errorCode, message) => {
  expect(problem(type, values)).toEqual({ errorCode, errorMessage: expect.stringContaining(message) as string });
});

describe("dynamic keys of brokers", () => {
  const set = (values: Record<string, string>, name = "1") => problem(4, values, {}, name)?.errorMessage;

  it("may be unknown, since plug-ins may read them", () => {
    for (const name of ["1", ""]) expect(set({ "my.plugin.key": "x", "super.users": "User:a" }, name)).toBeUndefined();
    expect(set({ "listener.name.out.ssl.keystore.location": "/x", "listener.name.out.my.key": "x" })).toBeUndefined();
    expect(set({ "listener.name.out.max.connections": "10" }, "")).toBeUndefined();
  });

  it("are refused with the reason if Kafka refuses them", () => {
    expect(set({ "ssl.keystore.location": "/x" })).toBe(
      "These security configs can be dynamically updated only per-listener using the listener prefix: [ssl.keystore.location]",
    );
    expect(set({ "authorizer.class.name": "x" })).toContain("dynamically: [authorizer.class.name]");
    expect(set({ "listener.name.out.ssl.protocol": "x" }, "")).toContain("broker id must be specified");
    expect(set({ "listener.name.out.max.connections": "many" })).toContain("Not a number of type INT");
    expect(set({ "log.segment.bytes": "13" })).toContain("Value must be at least 14");
  });
});

it("segments may be smaller than the 1 MiB of Kafka 4", () => {
  const config = loadConfig();
  const current = new Map([["segment.bytes", "1000"]]);
  const alter = (values: Record<string, string>) =>
    resourceProblem({ type: 2, name: "t", values: new Map(Object.entries(values)), current }, config);
  expect(alter({ "segment.bytes": "1000", "retention.ms": "1" })).toBeUndefined();
  expect(alter({ "segment.bytes": "13" })?.errorMessage).toContain("Value must be at least 14");
  expect(alter({ "segment.bytes": "1001", "internal.segment.bytes": "1001" })).toBeUndefined();
});

it("a group's session timeout must exceed its heartbeat interval, whatever the brokers' bounds", () => {
  const bounds = { "group.consumer.min.session.timeout.ms": "1", "group.consumer.max.heartbeat.interval.ms": "50000" };
  expect(problem(32, { "consumer.session.timeout.ms": "5000" }, bounds)?.errorMessage).toContain("greater than");
  expect(problem(32, { "consumer.heartbeat.interval.ms": "45000" }, bounds)?.errorMessage).toContain("greater than");
});

it("a subscription matches if all its patterns match whole attributes", () => {
  const match = readClientMatch("client_software_name=Java, client_software_version=11\\.1.*");
  if (typeof match === "string") throw new Error(match);
  expect(match({ client_software_name: "Java", client_software_version: "11.1.2" })).toBe(true);
  expect(match({ client_software_name: "Java", client_software_version: "10" })).toBe(false);
  expect(match({ client_software_name: "JavaScript", client_software_version: "11.1" })).toBe(false);
  expect(match({ client_software_version: "11.1" })).toBe(false);
});

it("the sizes of a subscription's pattern and of the matched text are limited", () => {
  expect(readClientMatch(`client_id=${"a?".repeat(300)}`)).toContain("too large");
  expect(readClientMatch("client_id=(a?){400}")).toContain("too large");
  const match = readClientMatch("client_id=a+");
  if (typeof match === "string") throw new Error(match);
  expect(match({ client_id: "a".repeat(100) })).toBe(true);
  expect(match({ client_id: "a".repeat(30_000) })).toBe(false);
});

it("the described configuration of brokers and groups can be set again", () => {
  const nothing = {
    dynamic: new Map<string, string>(),
    dynamicDefault: new Map<string, string>(),
    static: new Map<string, string>(),
  };
  const rows = describeBroker(nothing).filter(({ readOnly, value }) => !readOnly && value !== null);
  expect(rows.length).toBeGreaterThan(30);
  const ofListener = ["ssl.keystore.type", "ssl.truststore.type"];
  for (const { name, value } of rows.filter((each) => !ofListener.includes(each.name)))
    expect([name, problem(4, { [name]: value! })]).toEqual([name, undefined]);
  for (const { name, value } of describeGroup(new Map(), nothing)) {
    expect([name, problem(32, { [name]: value! })]).toEqual([name, undefined]);
  }
});

describe("listeners of a running broker", () => {
  const set = (values: Record<string, string>, name = "1") => problem(4, values, {}, name)?.errorMessage;
  const map = "listener.security.protocol.map";

  it("may be added and moved, each with a protocol and a port of its own", () => {
    expect(set({ listeners: "PLAINTEXT://127.0.0.1:9092" })).toBeUndefined();
    expect(
      set({ listeners: "PLAINTEXT://:9092,OUT://:9094", [map]: "PLAINTEXT:PLAINTEXT,OUT:PLAINTEXT" }),
    ).toBeUndefined();
    expect(set({ listeners: "PLAINTEXT://:9092,OUT://:9094" })).toContain("add OUT:PLAINTEXT to listener.security");
    // The broker's own file may have its key store.
    expect(set({ listeners: "SSL://:9092" })).toBeUndefined();
    expect(set({ listeners: "PLAINTEXT://:9092,PLAINTEXT://:9093" })).toContain("PLAINTEXT is listed twice");
    expect(set({ listeners: "PLAINTEXT://:9092,SASL_PLAINTEXT://:9092" })).toContain("use port 9092");
    expect(set({ listeners: "A://:9092,B://h:9092", [map]: "A:PLAINTEXT,B:PLAINTEXT" })).toContain("use port 9092");
    expect(set({ listeners: "RPC://127.0.0.1:9192" })).toContain("at least one listener");
  });

  it("can be set for single brokers only, and not the advertised ones", () => {
    expect(set({ listeners: "PLAINTEXT://:9092" }, "")).toBe(
      "Cannot update these configs at default cluster level, broker id must be specified: [listeners]",
    );
    expect(set({ "advertised.listeners": "PLAINTEXT://h:9092" })).toContain("Cannot update these configs dynamically");
  });
});
