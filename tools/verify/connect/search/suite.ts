// The search sink against OpenSearch. `--only=PART,…` selects parts. See ../README.md.
import assert from "node:assert/strict";
import {
  type ContractRow,
  Decimal,
  errorKindOf,
  type HarnessOptions,
  Schemas,
  sinkContract,
  testSink,
} from "@moldau/connect";
import { searchSink } from "@moldau/connectors-search";
import { eventually } from "../../../support/cluster";
import { findOpenSearch, OpenSearchServer } from "../../../support/connect/opensearch-server";
import { runUnderKills } from "../../../support/connect/sink-under-kills";
import { describeUnless, includesLong } from "../../../support/suites";
import { describeContract } from "../contract/contracts";
import { checkAddedPartitions, checkMovedUpserts, checkOvertaken } from "./added-partitions";

let server: OpenSearchServer;

const DELETES = { "behavior.on.null.values": "delete" };
const open = (config: HarnessOptions["config"], options: HarnessOptions = {}) =>
  testSink(searchSink, { config: { "connection.url": server.url, ...config }, ...options });
const documentsOf = async (index: string) => Object.fromEntries(await server.documents(index));
const hitsOf = async (index: string, query: unknown) =>
  (await server.call<{ count: number }>("POST", `/${index}/_count`, { query })).count;

async function checkVersions(): Promise<void> {
  const history = [
    ["a", { n: 0 }],
    ["b", { n: 1 }],
    ["a", { n: 2 }],
    ["b", null],
    ["never", null],
  ] as const;
  const records = history.map(([key, value], offset) => ({ topic: "Versions", key, value, offset }));
  const warnings: string[] = [];
  const sink = await open(
    { ...DELETES, "connection.compression": true },
    { onLog: (_, message) => warnings.push(message) },
  );
  await sink.put(records);
  await sink.put(records.slice(0, 3));
  await sink.put([{ topic: "absent", key: "a", value: null }]);
  await sink.close();
  assert.deepEqual(await documentsOf("versions"), { a: { n: 2 } });
  assert.deepEqual(warnings, []);
  console.log("  repeated records neither overwrite a later version nor restore a deleted document");
}

/** The key moves to a new partition, whose offsets are lower. */
async function checkMovedKeys(): Promise<void> {
  const start: typeof searchSink.start = (context) =>
    searchSink.start({ ...context, endOffsetOf: async ({ partition }) => (partition === 0 ? 100 : 2) });
  const sink = await testSink({ ...searchSink, start }, { config: { "connection.url": server.url, ...DELETES } });
  const at = (partition: number, offset: number, key: string, n?: number) => ({
    topic: "moved",
    partition,
    offset,
    key,
    value: n === undefined ? null : { n },
  });
  const committed = async () => (await sink.flush()).map(({ offset }) => offset);
  await sink.put([at(0, 50, "a", 1), at(0, 51, "b", 1), at(0, 52, "c", 1)]);
  await sink.put([at(1, 0, "a", 2), at(1, 1, "b")]);
  assert.deepEqual(await committed(), [53, 2]);
  // After a restore, offset 52 belongs to another key.
  await sink.put([at(0, 40, "c", 2)]);
  assert.deepEqual(await committed(), [40, 2]);
  await sink.put([at(0, 52, "d", 1)]);
  assert.deepEqual(await committed(), [53, 2]);
  // In a backlog, the new partition is read first.
  await sink.put([
    { ...at(1, 2, "e", 2), timestampMs: 2 },
    { ...at(0, 53, "e", 1), timestampMs: 1 },
  ]);
  await sink.close();
  assert.deepEqual(await documentsOf("moved"), { a: { n: 2 }, c: { n: 2 }, d: { n: 1 }, e: { n: 2 } });
  console.log("  updates and deletions arrive after added partitions and after a restore");
}

/** The index has the mapping that release 0.4 left. */
async function checkEarlierMapping(): Promise<void> {
  const amount = { properties: { scale: { type: "integer" }, value: { type: "binary" } } };
  await server.call("PUT", "/earlier", {
    mappings: { properties: { day: { type: "integer" }, amount, price: { type: "long" } } },
  });
  const day = Schemas.int32({ name: "io.debezium.time.Date" });
  const valueSchema = Schemas.struct({
    day,
    amount: Schemas.struct(
      { scale: Schemas.int32(), value: Schemas.bytes() },
      { name: "io.debezium.data.VariableScaleDecimal" },
    ),
    price: Schemas.float64(),
    added: day,
  });
  const warnings: string[] = [];
  const sink = await open({}, { onLog: (_, message) => warnings.push(message.split(" ")[2]!) });
  await sink.put([
    {
      topic: "earlier",
      key: "k",
      valueSchema,
      value: { day: 1, amount: { scale: 1, value: Uint8Array.of(125) }, price: 0.5, added: 1 },
    },
  ]);
  await sink.close();
  assert.deepEqual(await documentsOf("earlier"), {
    k: { day: 1, amount: { scale: 1, value: "fQ==" }, price: 0.5, added: "1970-01-02" },
  });
  assert.deepEqual(warnings, ["day", "amount", "price"]);
  console.log("  an existing index keeps its types, with a warning for each that loses meaning");
}

async function checkMigrations(): Promise<void> {
  const at = (unit: string) => Schemas.int64({ name: `io.debezium.time.${unit}Timestamp` });
  const tier = Schemas.int32({ defaultValue: 5 });
  const warnings: string[] = [];
  const sink = await open({}, { onLog: (_, message) => warnings.push(message) });
  const put = async (fields: Parameters<typeof Schemas.struct>[0], value: Record<string, number>) => {
    await sink.put([{ topic: "migrated", key: value.at!, valueSchema: Schemas.struct(fields), value }]);
    await documentsOf("migrated");
  };
  await put({ at: at(""), first: tier }, { at: 1, first: 5 });
  await put({ at: at("Micro"), first: tier, plain: Schemas.int32() }, { at: 2000, first: 5, plain: 1 });
  assert.equal(warnings.join(), "");
  await put({ at: at("Micro"), first: tier, tier }, { at: 2001, first: 5, tier: 5 });
  await sink.close();
  assert.match(warnings.join("\n"), /^Older documents .* lack the new field tier,.*\nThe field at .* round .*$/);
  console.log("  a new field with a default, and microseconds in a field of milliseconds, each get a warning");
}

async function checkUpserts(): Promise<void> {
  const sink = await open({ ...DELETES, "write.method": "upsert" });
  const history = [
    [1, { a: 1, b: 1 }],
    [2, { a: 1 }],
    [1, { b: 2, c: 2 }],
    [2, null],
    [2, { c: 3 }],
  ] as const;
  await sink.put(history.map(([id, value]) => ({ topic: "upserts", key: { id }, value })));
  await sink.put([{ topic: "absent-too", key: "a", value: null }]);
  await sink.close();
  assert.deepEqual(await documentsOf("upserts"), { 1: { a: 1, b: 2, c: 2 }, 2: { c: 3 } });
  console.log("  upserts merge fields, in order with deletions");
}

async function checkMappings(): Promise<void> {
  const valueSchema = Schemas.struct({
    ...{ id: Schemas.int64(), name: Schemas.string(), price: Schemas.decimal(2), data: Schemas.bytes() },
    ...{ day: Schemas.date(), at: Schemas.timestamp(), sizes: Schemas.map(Schemas.int32(), Schemas.boolean()) },
  });
  const value = {
    ...{ id: 2n ** 62n + 1n, name: "Red Shoe", price: Decimal.parse("9.90"), data: Uint8Array.of(1) },
    ...{ day: -365, at: 1_709_343_000_123, sizes: new Map([[42, true]]) },
  };
  await server.call("PUT", "/_index_template/own", {
    index_patterns: ["templated"],
    template: { mappings: { properties: { name: { type: "keyword" } } } },
  });
  const sink = await open({ "key.ignore": true });
  await sink.put(["mapped", "templated"].map((topic) => ({ topic, value, valueSchema })));
  await sink.close();
  assert.deepEqual(Object.keys(await documentsOf("mapped")), ["mapped+0+0"]);
  const filter = [
    ...[{ term: { id: "4611686018427387905" } }, { match: { name: "shoe" } }, { term: { "name.keyword": "Red Shoe" } }],
    ...[{ term: { price: 9.9 } }, { term: { day: "1969-01-01" } }, { term: { at: "2024-03-02T01:30:00.123Z" } }],
    { term: { "sizes.key": 42 } },
  ];
  for (const query of filter) assert.equal(await hitsOf("mapped", query), 1, JSON.stringify(query));
  await documentsOf("templated");
  assert.equal(await hitsOf("templated", { term: { name: "Red Shoe" } }), 1);
  console.log(`  ${filter.length} queries find a document by its mapped types, and an index template is kept`);
}

async function checkBadDocuments(): Promise<void> {
  await server.call("PUT", "/strict", { mappings: { dynamic: "strict", properties: { n: { type: "byte" } } } });
  const values = [
    { n: 0 },
    { n: "text" },
    { n: 2 },
    { other: 3 },
    { n: 400 },
    { n: "x".repeat(2 << 20) },
    { _id: "x" },
    { n: 7 },
  ];
  for (const method of ["insert", "upsert"]) {
    const sink = await open({ "write.method": method }, { tolerateErrors: true });
    await sink.put(values.map((value, index) => ({ topic: "strict", key: method + index, value })));
    await sink.close();
    assert.deepEqual(
      sink.rejected.map(({ record }) => record.offset),
      [1, 3, 4, 5, 6],
      method,
    );
  }
  assert.equal((await server.documents("strict")).size, 6);
  const sink = await open({});
  await assert.rejects(sink.put([{ topic: "strict", key: "k", value: { n: "text" } }]), /failed to parse field \[n\]/);
  await sink.close();
  console.log("  5 bad documents of 8 are rejected one by one, including one above http.max_content_length");
}

async function checkDataStreams(): Promise<void> {
  const config = { "key.ignore": true, "data.stream.type": "logs", "data.stream.dataset": "app" };
  const records = [0, 1].map((offset) => ({ topic: "web", offset, timestampMs: 1000, value: { offset } }));
  const warnings: string[] = [];
  const sink = await open(config, { onLog: (_, message) => warnings.push(message) });
  await assert.rejects(sink.put(records), { name: "ConfigError", message: /template/ });
  await server.call("PUT", "/_index_template/logs", { index_patterns: ["logs-*"], data_stream: {} });
  await sink.put(records);
  await server.call("POST", "/logs-app-web/_refresh");
  await sink.put(records);
  assert.equal(warnings.join(), "");
  await sink.put([{ ...records[1], value: { offset: 7 } }]);
  assert.match(warnings.join(), /other documents with the IDs of new records.*offset 1 of web-0/);
  await sink.close();
  assert.deepEqual(
    [...(await server.documents("logs-app-web")).values()],
    [0, 1].map((offset) => ({ offset, "@timestamp": 1000 })),
  );
  const external = { "external.resource.usage": "INDEX", "topic.to.external.resource.mapping": "t:nowhere" };
  await assert.rejects(open(external), /nowhere does not exist/);
  console.log("  a data stream receives repeated records once");
}

async function checkOutages(): Promise<void> {
  const sink = await open({}, { tolerateErrors: true });
  const put = (offset: number) => sink.put([{ topic: "outages", key: offset, offset, value: { offset } }]);
  const block = (isBlocked: boolean) => server.call("PUT", "/outages/_settings", { "index.blocks.write": isBlocked });
  const outages = [
    [() => block(true), () => block(false)],
    [() => server.call("POST", "/outages/_close"), () => server.call("POST", "/outages/_open")],
    [() => server.kill(), () => server.restart()],
  ] as const;
  await put(0);
  for (const [index, [begin, end]] of outages.entries()) {
    await begin();
    await assert.rejects(put(index + 1), (error) => errorKindOf(error) === "retriable");
    await end();
    await eventually(() => put(index + 1));
  }
  await sink.close();
  assert.deepEqual([(await server.documents("outages")).size, sink.rejected], [4, []]);
  console.log("  a write block, a closed index and kill -9 of the node are retried, without dead letters");
}

/** The node's write queue holds fewer requests than the sink sends at once. */
async function checkKills(): Promise<void> {
  const KEYS = 1009;
  const isDeletion = (id: number): boolean => id % 11 === 0;
  await server.call("PUT", "/events", { settings: { number_of_shards: 4, number_of_replicas: 0 } });
  const { count, kills } = await runUnderKills({
    config: { "connector.class": "ElasticsearchSinkConnector", "connection.url": server.url, ...DELETES },
    recordOf: (id) => ({ key: `k${id % KEYS}`, id: isDeletion(id) ? null : id }),
  });
  const last = Array.from({ length: KEYS }, (_, index) => count - KEYS + index).filter((id) => !isDeletion(id));
  assert.deepEqual(await server.documents("events"), new Map(last.map((id) => [`k${id % KEYS}`, { id }])));
  const [{ rejected }] = await server.call<[{ rejected: string }]>("GET", "/_cat/thread_pool/write?format=json");
  console.log(
    `  ${count} changes give the ${last.length} expected documents, after ${kills} kills of the worker and ${rejected} rejections by the write queue`,
  );
}

describeUnless(!findOpenSearch() && "opensearch is not on PATH")("OpenSearch", () => {
  beforeAll(async () => {
    server = await OpenSearchServer.start({
      "http.max_content_length": "1mb",
      "thread_pool.write.size": 1,
      "thread_pool.write.queue_size": 4,
    });
  });
  afterAll(() => server.stop());

  test("versions", checkVersions);
  test("moved keys", checkMovedKeys);
  test("upserts of moved keys", () => checkMovedUpserts(server));
  test("overtaken keys", () => checkOvertaken(server));
  test("added partitions", () => checkAddedPartitions(server));
  test("earlier mapping", checkEarlierMapping);
  test("migrations", checkMigrations);
  test("upserts", checkUpserts);
  test("mappings", checkMappings);
  test("bad documents", checkBadDocuments);
  if (!includesLong) return;
  test("data streams", checkDataStreams);
  test("outages", checkOutages);
  describeContract(
    "sink",
    sinkContract(searchSink, {
      badRecord: { key: "bad", value: { id: "text" } },
      outage: () =>
        server.call("POST", "/contract_outage/_close").then(() => () => server.call("POST", "/contract_outage/_open")),
      open: async (name) => ({
        config: { "connection.url": server.url },
        rows: async () => [...(await server.documents(name)).values()] as unknown as ContractRow[],
      }),
    }),
  );
  test("kills", checkKills);
});
