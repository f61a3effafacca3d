import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { createInterface } from "node:readline";
import {
  type Admin,
  createAdmin,
  createConsumer,
  createTransactionalProducer,
  type IncomingRecord,
} from "@moldau/client";
import { type RunningRestProxy, type StartOptions, startRestProxy } from "@moldau/rest-proxy";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { afterAllTests, type Ask, callerOf, eventually, roundRobin, useStallFreeTime } from "@moldau/e2e-support";
import { describedApi } from "./testing/described-api";

useStallFreeTime();

// Two REST proxies behind a load balancer, so that every second request for a consumer instance is forwarded.

type Row = Record<string, unknown>;

let cluster: TestCluster;
let admin: Admin;
const proxies: RunningRestProxy[] = [];
let balancer: Awaited<ReturnType<typeof roundRobin>>;
let send: Ask;
let unused: Set<string>;
let v3: string;

async function startProxy(limits: StartOptions["limits"] = { requestBytesMax: 1_000_000 }): Promise<string> {
  const client = { bootstrap: cluster.bootstrap };
  const listeners = [{ host: "127.0.0.1", port: 0 }];
  proxies.push(await startRestProxy({ client, listeners, limits, peers: {}, registry: { url: cluster.registryUrl! } }));
  return proxies.at(-1)!.url;
}

beforeAll(async () => {
  const config = {
    "auto.create.topics.enable": "false",
    "transaction.state.log.num.partitions": "1",
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
  };
  cluster = await startCluster({ brokers: 2, registry: true, rest: true, direct: true, config });
  admin = createAdmin({ bootstrap: cluster.bootstrap });
  balancer = await roundRobin([await startProxy(), await startProxy()]);
  ({ send, unused } = await describedApi(callerOf(balancer.url)));
  v3 = `/v3/clusters/${(await admin.describeCluster()).clusterId}`;
});
afterAll(async () => {
  balancer.close();
  await Promise.all([admin, ...proxies].map((each) => each.close()));
  await cluster.stop();
});

async function ok<T = Row>(...sent: Parameters<Ask>): Promise<T> {
  const { status, text, body } = await send<T>(...sent);
  if (status >= 300) throw new Error(`${sent[0]}: ${text}`);
  return body;
}

async function rejection(...sent: Parameters<Ask>): Promise<string> {
  const { status, body } = await send<{ error_code: number; message: string }>(...sent);
  expect(String(body.error_code).slice(0, 3)).toBe(String(status));
  return `${body.error_code} ${body.message}`;
}

const as = (format: string) => ({ "content-type": `application/vnd.kafka.${format}.v2+json` });
const create = (name: string, more = {}) => ok(`POST ${v3}/topics`, { topic_name: name, ...more });
const produce = (topic: string, ...values: unknown[]) =>
  ok(`POST /topics/${topic}`, { records: values.map((value) => ({ value })) }, as("json"));
const rows = async (path: string) => (await ok<{ data: Row[] }>(`GET ${v3}/${path}`)).data;
const read = (at: string, query = "") => ok<Row[]>(`GET ${at}/records?timeout=20000&${query}`);
const values = async (at: string, query = "") => (await read(at, query)).map(({ value }) => value);
const committed = async (group: string) => (await admin.committedOffsets(group)).map(({ offset }) => offset);

async function instance(group: string, settings = {}): Promise<string> {
  const all = { format: "json", ...settings };
  const url = new URL((await ok<{ base_uri: string }>(`POST /consumers/${group}`, all)).base_uri);
  expect(url.origin).toBe(balancer.url);
  return url.pathname;
}

async function reader(topic: string, settings = {}): Promise<string> {
  const at = await instance(topic, settings);
  await ok(`POST ${at}/assignments`, { partitions: [{ topic, partition: 0 }] });
  return at;
}

describe("version 2", () => {
  const avro = { type: "record", name: "R", fields: [{ name: "n", type: ["null", "long"] }] };

  it.each([
    ["binary", undefined, '"AP8="'],
    ["json", undefined, '{"b":1.0,"1":[9007199254740993,"ä \\" }"]}'],
    ["avro", JSON.stringify(avro), '{"n":{"long":9007199254740993}}'],
    ["jsonschema", '{"type":"object","required":["n"]}', '{"n":1}'],
    ["protobuf", 'syntax = "proto3"; message M { string s = 1; }', '{"s":"ä"}'],
  ])("reads in the format %s exactly what was written", async (format, schema, json) => {
    await create(format);
    const schemas = schema ? `"key_schema":${JSON.stringify(schema)},"value_schema":${JSON.stringify(schema)},` : "";
    const body = `{${schemas}"records":[{"key":${json},"value":${json}},{"value":null}]}`;
    const written = await ok(`POST /topics/${format}/partitions/0`, body, as(format));
    expect(written.offsets).toEqual([0, 1].map((offset) => ({ partition: 0, offset, error_code: null, error: null })));
    const { text } = await send(`GET ${await reader(format, { format })}/records?timeout=20000`);
    expect(text).toContain(`"key":${json},"value":${json},"partition":0,"offset":0`);
    expect(text).toContain(`"key":null,"value":null,"partition":0,"offset":1`);
  });

  it("writes nothing of an invalid request, and never returns 200 for a failed record", async () => {
    await create("strict", { configs: [{ name: "max.message.bytes", value: 1000 }] });
    const reject = (format: string, body: object) => rejection("POST /topics/strict", body, as(format));
    const records = [{ value: "AA==" }, { value: 1 }];
    expect(await reject("binary", { records })).toMatch(/^400 records\/1\/value/);
    expect(await reject("binary", { records: [{ value: "a b" }] })).toMatch(/^400 .*base64/);
    expect(await reject("json", { records: [{ valeu: 1 }] })).toMatch(/^422 .*unknown field valeu/);
    expect(await reject("xml", { records })).toMatch(/^415/);
    expect(await reject("avro", { records })).toMatch(/^42202/);
    expect(await reject("avro", { records, value_schema: '"string"' })).toMatch(/^400 records\/1/);
    expect(await reject("avro", { records, value_schema: '"strong"' })).toMatch(/^42205/);
    expect(await reject("avro", { records, value_schema: '"int"' })).toMatch(/^42207/);
    expect(await reject("json", { records: [{ value: "x".repeat(2000) }] })).toMatch(/^413 1 of 1 records failed/);
    expect(await rejection("POST /topics/absent", { records }, as("json"))).toMatch(/^40401/);
    expect(await ok("GET /topics/strict/partitions/0/offsets")).toEqual({ beginning_offset: 0, end_offset: 0 });
    expect(await send("POST /topics/strict", { records: [{ partition: 0 }, { partition: 7 }] })).toMatchObject({
      status: 404,
      body: { error_code: 40402, offsets: [{ offset: 0 }, { offset: null, error_code: 50002 }] },
    });
  });

  it("describes brokers, topics and partitions", async () => {
    await create("shown", { replicas_assignments: { 0: [2] } });
    const partition = { partition: 0, leader: 2, replicas: [{ broker: 2, leader: true, in_sync: true }] };
    expect(await ok("GET /brokers")).toEqual({ brokers: [1, 2] });
    expect(await ok("GET /topics")).toContain("shown");
    expect(await ok("GET /topics/shown")).toMatchObject({ configs: { "cleanup.policy": "delete" } });
    expect(await ok("GET /topics/shown/partitions")).toEqual([partition]);
    expect(await ok("GET /topics/shown/partitions/0")).toEqual(partition);
    expect(await rejection("GET /topics/shown/partitions/1")).toMatch(/^40402/);
    expect((await callerOf(cluster.restUrl!)("GET /readyz")).status).toBe(200);
    for (const line of ["GET /", "POST /"]) expect((await callerOf(cluster.restUrl!)(line)).text).toBe("{}");
  });
});

describe("consumer instances", () => {
  it("are found by their name at any proxy, and commit only what was delivered", async () => {
    await create("named");
    await produce("named", 1, 2, 3, 4);
    const at = await instance("named", { name: "my/name" });
    for (let i = 0; i < 2; i++) expect(await rejection("POST /consumers/named", { name: "my/name" })).toMatch(/^40902/);
    expect(await rejection(`GET ${at}/records`)).toMatch(/^40903/);
    await ok(`POST ${at}/subscription`, { topic_pattern: "nam.d" });
    expect(await ok(`GET ${at}/subscription`)).toEqual({ topics: ["named"] });
    expect(await rejection(`GET ${at}/records`, "", { accept: as("avro")["content-type"] })).toMatch(/^40601/);
    expect([await values(at, "max_bytes=1"), await values(at, "max_bytes=2")]).toEqual([[1], [2, 3]]);
    expect(await committed("named")).toEqual([1]);
    await ok(`DELETE ${at}`);
    expect(await committed("named")).toEqual([3]);
    for (let i = 0; i < 2; i++) expect(await rejection(`GET ${at}/records`)).toMatch(/^40403/);
    const metrics = await Promise.all(proxies.map(({ url }) => callerOf(url)("GET /metrics")));
    expect(metrics.map(({ text }) => text).join()).toMatch(/^moldau_rest_forwarded_total [1-9]/m);
  });

  it("seek and commit when told to", async () => {
    await create("manual");
    await produce("manual", 1, 2, 3);
    const at = await reader("manual", { "auto.commit.enable": false });
    const place = { topic: "manual", partition: 0 };
    const partitions = { partitions: [place] };
    expect(await ok(`GET ${at}/assignments`)).toEqual(partitions);
    expect(await rejection(`POST ${at}/subscription`, { topics: ["manual"] })).toMatch(/^40903/);
    await ok(`POST ${at}/offsets`, { offsets: await read(at, "max_bytes=1") });
    expect(await ok(`GET ${at}/offsets`, partitions)).toEqual({ offsets: [{ ...place, offset: 1, metadata: "" }] });
    await ok(`POST ${at}/positions`, { offsets: [{ ...place, offset: 2 }] });
    expect(await values(at)).toEqual([3]);
    await ok(`POST ${at}/positions/beginning`, partitions);
    expect(await values(at, "max_bytes=2")).toEqual([1, 2]);
    await ok(`POST ${at}/offsets`);
    await ok(`POST ${at}/positions/end`, partitions);
    await produce("manual", 4);
    expect(await values(at)).toEqual([4]);
    const timestamps = ["2000", "2999"].map((year) => ({ ...place, timestamp: `${year}-01-01T00:00:00Z` }));
    await ok(`POST ${at}/positions`, { timestamps });
    expect(await ok(`GET ${at}/records?timeout=0`)).toEqual([]);
    await ok(`POST ${at}/positions`, { timestamps: [timestamps[0], ...timestamps.toReversed()] });
    expect(await values(at, "max_bytes=1")).toEqual([1]);
    await ok(`DELETE ${at}/subscription`);
    expect([await ok(`GET ${at}/assignments`), await committed("manual")]).toEqual([{ partitions: [] }, [2]]);
  });

  it("stop at a record that they cannot read, and say how to go on", async () => {
    await create("mixed");
    await ok("POST /topics/mixed", { records: ["1", "no", "3"].map((each) => ({ key: "/w==", value: btoa(each) })) });
    const at = await reader("mixed");
    expect(await read(at)).toMatchObject([{ key: "/w==", key_format: "binary", value: 1 }]);
    for (let i = 0; i < 2; i++) expect(await rejection(`GET ${at}/records`)).toMatch(/^42203 .*seek to offset 2/);
    await ok(`POST ${at}/positions`, { offsets: [{ topic: "mixed", partition: 0, offset: 2 }] });
    expect(await values(at)).toEqual([3]);
  });

  it("keep the records of a caller that has given up", async () => {
    await create("impatient");
    await produce("impatient", 1);
    const at = await reader("impatient", { "fetch.min.bytes": 2 });
    for (const { url } of proxies) {
      const hasty = callerOf(url, { signal: AbortSignal.timeout(300) });
      await expect(hasty(`GET ${at}/records?timeout=200000`)).rejects.toThrow();
    }
    await ok(`GET ${at}/assignments`);
    await produce("impatient", 2);
    expect(await values(at)).toEqual([1, 2]);
  });

  it("lose nothing in a rebalance", async () => {
    await create("shared", { partitions_count: 2 });
    const records = Array.from({ length: 400 }, (_, value) => ({ value, partition: value % 2 }));
    await ok("POST /topics/shared", { records }, as("json"));
    const [first, second] = [await instance("shared"), await instance("shared")];
    await ok(`POST ${first}/subscription`, { topics: ["shared"] });
    const seen = new Set(await values(first, "max_bytes=1"));
    await ok(`POST ${second}/subscription`, { topics: ["shared"] });
    const take = async (at: string, query: string) =>
      (await ok<Row[]>(`GET ${at}/records?${query}`)).map(({ value }) => seen.add(value)).length;
    while ((await take(second, "timeout=400")) === 0) await take(first, "max_bytes=1");
    await eventually(async () => {
      for (const at of [first, second]) await take(at, "timeout=0");
      expect(seen.size).toBe(400);
    });
  });

  it.each(["expires", "stops with its proxy"])("do not commit the last response if one %s", async (end) => {
    const topic = end.split(" ")[0]!;
    await create(topic);
    await produce(topic, 1, 2);
    const own = callerOf(await startProxy({ instanceIdleMs: end === "expires" ? 2_000 : 60_000 }));
    const at = `/consumers/${topic}/instances/a`;
    await own(`POST /consumers/${topic}`, { name: "a", format: "json", "auto.offset.reset": "earliest" });
    await own(`POST ${at}/subscription`, { topics: [topic] });
    for (const value of [1, 2])
      expect((await own(`GET ${at}/records?timeout=20000&max_bytes=1`)).body).toMatchObject([{ value }]);
    if (end === "expires")
      await eventually(async () => expect((await own("GET /metrics")).text).toMatch(/instances 0\n/));
    await proxies.pop()!.close();
    const successor = await instance(topic);
    await ok(`POST ${successor}/subscription`, { topics: [topic] });
    expect(await values(successor)).toEqual([2]);
    await ok(`DELETE ${successor}`);
    expect(await committed(topic)).toEqual([2]);
  });

  it("skip aborted records, unless they ask for them", async () => {
    await create("aborted");
    await using producer = createTransactionalProducer({ bootstrap: cluster.bootstrap, transactionalId: "payer" });
    const withdrawn = producer.transaction(async () => {
      await producer.send({ topic: "aborted", value: "1" });
      throw new Error("withdrawn");
    });
    await expect(withdrawn).rejects.toThrow("withdrawn");
    await produce("aborted", 2);
    expect(await values(await reader("aborted"))).toEqual([2]);
    expect(await values(await reader("aborted", { "isolation.level": "read_uncommitted" }))).toEqual([1, 2]);
  });

  it("are limited in number, and end when idle", async () => {
    const small = callerOf(await startProxy({ instancesMax: 1, instanceIdleMs: 1_000, bufferBytesMax: 100 }));
    const both = await Promise.all([small("POST /consumers/idle"), small("POST /consumers/idle")]);
    expect(both.map(({ status }) => status).sort()).toEqual([200, 429]);
    expect((await small("POST /topics/any", " ".repeat(101))).body.error_code).toBe(42901);
    await eventually(async () =>
      expect((await small("GET /metrics")).text).toMatch(/instances 0\n[^]*buffer_bytes 0\n/),
    );
    await proxies.pop()!.close();
  });
});

describe("version 3", () => {
  const record = (data: unknown, more = {}) => ({ value: { type: "JSON", data }, ...more });

  it("responds to each record of an open stream before the next one is sent", async () => {
    await create("stream");
    const sent = request(`${balancer.url}${v3}/topics/stream/records`, { method: "POST", agent: false });
    sent.write(JSON.stringify(record(1)));
    const [input] = (await once(sent, "response")) as [IncomingMessage];
    const lines = createInterface({ input })[Symbol.asyncIterator]();
    const next = async () => JSON.parse((await lines.next()).value as string) as Row;
    expect(await next()).toMatchObject({ error_code: 200, offset: 0, value: { type: "JSON", size: 1 } });
    sent.write("{bad}");
    expect(await next()).toMatchObject({ error_code: 400 });
    sent.end(`${JSON.stringify(record(2)).repeat(2_500)}{"value":`);
    const offsets: unknown[] = [];
    while (offsets.length < 2_500) offsets.push((await next()).offset);
    expect(offsets).toEqual(offsets.map((_, i) => i + 1));
    expect((await next()).message).toMatch(/ends within a record/);
  });

  it("gives a request of known length the status of its first failure", async () => {
    await create("whole");
    const text = [record("ä"), record(2, { partition_id: 9 }), record(3)]
      .map((each) => JSON.stringify(each))
      .join("\r\n");
    const { status, lines } = await send(`POST ${v3}/topics/whole/records`, Buffer.from(`\ufeff${text}`, "utf16le"));
    expect([status, ...lines.map((line) => line.error_code)]).toEqual([404, 200, 40403, 200]);
    const entries = [record(1, { id: "a" }), record(2, { id: "b", timestamp: "today" })];
    expect(await send(`POST ${v3}/topics/whole/records:batch`, { entries })).toMatchObject({
      status: 207,
      body: { successes: [{ id: "a", offset: 2 }], failures: [{ id: "b", error_code: 400 }] },
    });
  });

  it("finds a schema by text, id, version or subject, and keeps headers and time", async () => {
    await create("typed");
    const line = `POST ${v3}/topics/typed/records`;
    const { value } = await ok<{ value: Row }>(line, {
      key: { type: "STRING", data: "k" },
      value: { type: "AVRO", schema: '"boolean"', data: true },
      headers: [{ name: "h", value: "AQ==" }],
      timestamp: "2020-01-01T01:00:00+01:00",
    });
    expect(value).toMatchObject({ type: "AVRO", subject: "typed-value", schema_version: 1, size: 6 });
    for (const choice of [{ schema_id: value.schema_id }, { schema_version: 1 }, { subject: "typed-value" }, {}]) {
      expect((await ok(line, { value: { data: false, ...choice } })).value).toEqual(value);
    }
    expect(await rejection(line, { key: { schema_id: value.schema_id, data: true } })).toMatch(/^42207 .*typed-key/);
    const consumer = createConsumer({ bootstrap: cluster.bootstrap });
    await consumer.assign([{ topic: "typed", partition: 0, offset: 0 }]);
    const [{ key, headers, timestampMs }] = (await consumer.poll(20_000).finally(() => consumer.close())) as [
      IncomingRecord,
    ];
    expect([String(key), headers[0]?.name, headers[0]?.value?.[0], timestampMs]).toEqual([
      "k",
      "h",
      1,
      Date.UTC(2020, 0),
    ]);
  });

  it("creates, widens and deletes topics", async () => {
    const topic = `${v3}/topics/wide`;
    await create("wide", { validate_only: true });
    expect(await rejection(`GET ${topic}`)).toMatch(/^40403/);
    expect(await create("wide")).toMatchObject({ partitions_count: 1, replication_factor: 2 });
    expect(await rejection(`POST ${v3}/topics`, { topic_name: "wide" })).toMatch(/^40002/);
    for (const data of [1, 2]) await produce("wide", data);
    expect(await ok(`PATCH ${topic}`, { partitions_count: 3 })).toMatchObject({ partitions_count: 3 });
    expect(await ok(`POST ${topic}/records`, record(1, { partition_id: 2 }))).toMatchObject({ partition_id: 2 });
    expect(await ok(`GET ${topic}/partitions/2/offset`)).toMatchObject({ earliest_offset: 0, latest_offset: 1 });
    expect((await ok(`GET ${topic}?include_authorized_operations=true`)).authorized_operations).toContain(
      "ALTER_CONFIGS",
    );
    const listed = (await rows("topics?includeAuthorizedOperations=true")).find((row) => row.topic_name === "wide");
    expect(listed?.authorized_operations).toContain("ALTER_CONFIGS");
    await ok(`DELETE ${topic}`);
    await eventually(async () => expect((await send(`GET ${topic}`)).status).toBe(404));
    expect(await rejection("GET /v3/clusters/other/topics")).toMatch(/^404 Cluster other/);
  });

  it.each([
    ["topics/_schemas/configs", "topics/-/configs", "retention.ms", "DYNAMIC_TOPIC_CONFIG"],
    ["brokers/1/configs", "brokers/-/configs", "log.retention.ms", "DYNAMIC_BROKER_CONFIG"],
    ["broker-configs", "broker-configs", "log.retention.ms", "DYNAMIC_DEFAULT_BROKER_CONFIG"],
  ])("changes %s", async (path, ofAll, name, source) => {
    const has = (value: string) =>
      eventually(async () => expect(await ok(`GET ${v3}/${path}/${name}`)).toMatchObject({ value, source }));
    await ok(`PUT ${v3}/${path}/${name}`, { value: "7000000" });
    await has("7000000");
    await ok(`POST ${v3}/${path}:alter`, { data: [{ name, value: "8000000" }] });
    await has("8000000");
    const count = async (at: string) => (await rows(at)).filter(({ value }) => value === "8000000").length;
    expect(await count(ofAll)).toBe(1);
    expect(await rejection(`PUT ${v3}/${path}/${name}`, { value: "long" })).toMatch(/^40002/);
    await ok(`DELETE ${v3}/${path}/${name}`);
    await eventually(async () => expect(await count(path)).toBe(0));
  });

  it("changes several topics in one request, and names those that fail", async () => {
    for (const topic of ["left", "right"]) await create(topic);
    const line = `POST ${v3}/topics/-/configs:alter`;
    const set = (topic_name: string, value?: string) => ({ topic_name, configs: [{ name: "retention.ms", value }] });
    const have = (...expected: string[]) =>
      eventually(async () => {
        const entries = ["left", "right"].map((topic) => ok(`GET ${v3}/topics/${topic}/configs/retention.ms`));
        expect((await Promise.all(entries)).map(({ value }) => value)).toEqual(expected);
      });
    expect(await send(line, { data: [set("left", "1000"), set("right", "2000")] })).toMatchObject({ status: 204 });
    await have("1000", "2000");

    await ok(line, { data: [set("left", "3")], validate_only: true });
    expect(await rejection(line, { data: [set("left", "4"), set("right")] })).toMatch(
      /^400 retention.ms needs a value/,
    );
    expect(await rejection(line, { data: [set("left", "5"), set("left", "6")] })).toMatch(
      /^400 a topic is named twice/,
    );
    expect(await send(line, { data: [set("left", "long"), set("absent", "7"), set("right", "8000")] })).toMatchObject({
      status: 207,
      body: {
        failures: [
          { topic_name: "left", error_code: 40002 },
          { topic_name: "absent", error_code: 40403 },
        ],
      },
    });
    await have("1000", "8000");
  });

  it("creates, finds and deletes ACLs", async () => {
    const pattern = { resource_type: "TRANSACTIONAL_ID", resource_name: "a", pattern_type: "PREFIXED" };
    const acl = { ...pattern, principal: "User:ann", host: "*", operation: "WRITE", permission: "ALLOW" };
    await ok(`POST ${v3}/acls`, acl);
    await ok(`POST ${v3}/acls:batch`, { data: [{ ...acl, principal: "User:bob" }] });
    await eventually(async () => expect(await rows("acls?resource_name=ab&pattern_type=match")).toHaveLength(2));
    const all = `DELETE ${v3}/acls?resource_type=ANY&pattern_type=ANY&operation=ANY&permission=ANY`;
    expect(await rejection(`DELETE ${v3}/acls`)).toMatch(/^400/);
    expect(await rejection(`${all}&principle=User:ann`)).toMatch(/^422/);
    expect(await ok(`${all}&principal=User:ann`)).toMatchObject({ data: [acl] });
  });

  it("shows a group's members and lag", async () => {
    await create("late");
    await produce("late", 1, 2, 3);
    const at = await instance("late");
    await ok(`POST ${at}/subscription`, { topics: ["late"] });
    const offsets = await read(at, "max_bytes=1");
    const group = "consumer-groups/late";
    expect(await rows(`${group}/lags`)).toMatchObject([{ current_offset: -1, log_end_offset: 3, lag: 3 }]);
    await ok(`POST ${at}/offsets`, { offsets });
    const id = (await rows(`${group}/consumers`))[0]!.consumer_id as string;
    const lag = { consumer_id: id, topic_name: "late", current_offset: 1, log_end_offset: 3, lag: 2 };
    expect(await ok(`GET ${v3}/${group}`)).toMatchObject({ state: "STABLE", type: "CLASSIC", is_simple: false });
    expect(await rows(`${group}/lags`)).toMatchObject([lag]);
    expect(await ok(`GET ${v3}/${group}/lag-summary`)).toMatchObject({ total_lag: 2, max_lag_consumer_id: id });
    expect(await rejection(`GET ${v3}/consumer-groups/absent`)).toMatch(/^40405/);
    await followLinks(`${v3}/${group}`, /consumer-groups/);
  });

  it("shows a reassignment, and its links lead somewhere", async () => {
    const throttled = [{ name: "leader.replication.throttled.replicas", value: "*" }];
    await admin.alterConfigs({ type: "broker", name: "1" }, { "leader.replication.throttled.rate": "1" });
    await create("moving", { replicas_assignments: { 0: [1] }, configs: throttled });
    for (let i = 0; i < 4; i++) await produce("moving", "x".repeat(900_000));
    await admin.reassignPartitions([{ topic: "moving", partition: 0, replicas: [2] }]);
    const move = { topic_name: "moving", adding_replicas: [2], removing_replicas: [1] };
    expect(await rows("topics/-/partitions/-/reassignment")).toMatchObject([move]);
    await followLinks("/v3/clusters", /^(?!.*(configs\/|consumer-groups\/|topics\/(?!moving)))/);
  });
});

async function followLinks(start: string, wanted: RegExp): Promise<void> {
  const paths = new Set([start]);
  for (const path of paths) {
    const links = JSON.stringify(await ok(`GET ${path}`)).matchAll(/"(?:self|related)":"http:\/\/[^/]+([^"]+)/g);
    for (const [, link] of links) if (wanted.test(link!)) paths.add(link!);
  }
}

it("creates a topic with explicit replica assignments, and rejects contradictory ones", async () => {
  const [first, second] = (await ok<{ brokers: number[] }>("GET /brokers")).brokers;
  await create("assigned-replicas", { replicas_assignments: { 1: [first], 0: [second] } });
  const [topic] = await admin.describeTopics(["assigned-replicas"]);
  expect(topic!.partitions.map(({ replicas }) => replicas)).toEqual([[second], [first]]);
  const rejected = (more: object) => rejection(`POST ${v3}/topics`, { topic_name: "contradictory", ...more });
  expect(await rejected({ replicas_assignments: { 1: [first] } })).toMatch(/^400 .* without a gap/);
  expect(await rejected({ replicas_assignments: { 0: [first] }, partitions_count: 2 })).toMatch(
    /^400 .* takes the place/,
  );
});

it.each([
  [{ format: "xml" }, /^42204 format must be one of/],
  [{ "fetch.min.bytes": -2 }, /^42204 fetch.min.bytes must be/],
  [{ name: 1 }, /^400 name must be string/],
])("rejects the consumer settings %j", async (settings, expected) => {
  expect(await rejection("POST /consumers/invalid", settings)).toMatch(expected);
});

// Every operation of the OpenAPI description has returned a described response.
afterAllTests(() => expect([...unused]).toEqual([]));
