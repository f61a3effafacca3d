import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createTransactionalProducer } from "@moldau/client";
import { until } from "@moldau/e2e-support";
import { createRegistryClient, parseJson, type RegistryClient, type Schema, writerFor } from "@moldau/serdes";
import { startCluster, type TestCluster } from "@moldau/testkit";

const launcher = join(__dirname, "../../../cli/bin/moldau.cjs");
const folder = mkdtempSync(join(tmpdir(), "moldau-query-e2e-"));
const tempDir = mkdtempSync(join(folder, "temp-"));
const properties = join(folder, "client.properties");
let cluster: TestCluster;
let registry: RegistryClient;

beforeAll(async () => {
  cluster = await startCluster({ tls: true, sasl: true, registry: true });
  const { tls, sasl } = cluster.client;
  registry = createRegistryClient({ url: cluster.registryUrl!, tls, auth: sasl });
  writeFileSync(join(folder, "ca.pem"), tls!.ca);
  const settings = {
    "bootstrap.servers": cluster.bootstrap.join(),
    "security.protocol": "SASL_SSL",
    "sasl.mechanism": "PLAIN",
    "sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required username="${sasl!.username}" password="${sasl!.password}";`,
    "ssl.truststore.type": "PEM",
    "ssl.truststore.location": "ca.pem",
    "schema.registry.url": cluster.registryUrl!,
  };
  writeFileSync(
    properties,
    Object.entries(settings)
      .map(([key, value]) => `${key}=${value}\n`)
      .join(""),
  );
});

afterAll(async () => {
  registry.close();
  await cluster.stop();
  rmSync(folder, { recursive: true });
});

function start(...args: string[]) {
  const all = [launcher, "query", "--command-config", properties, "--temp-dir", tempDir, "--output", "json", ...args];
  let finish: (result: { status: unknown; lines: string[]; notes: string }) => void;
  const ended = new Promise<Parameters<typeof finish>[0]>((resolve) => (finish = resolve));
  const child = execFile(process.execPath, all, { cwd: folder }, (error, output, notes) =>
    finish({ status: error?.code ?? 0, lines: output.split("\n").slice(0, -1), notes }),
  );
  return { child, ended };
}

/** Registers the schema, and encodes the JSON text with it. */
async function encode(topic: string, schema: Schema, json: string, isKey = false): Promise<Uint8Array> {
  await registry.register(`${topic}-${isKey ? "key" : "value"}`, schema);
  return (await writerFor(registry, { schema }, { topic, isKey })).encode(parseJson(json), "json");
}

it("decodes each version of Avro, Protobuf and JSON Schema values with exact types", async () => {
  const avro = (...fields: object[]) => ({ schema: JSON.stringify({ type: "record", name: "Payment", fields }) });
  const price = { name: "price", type: { type: "bytes", logicalType: "decimal", precision: 30, scale: 10 } };
  const at = { name: "at", type: { type: "long", logicalType: "timestamp-micros" } };
  const common = '"price":"12345678901234567890.0123456789","at":"2026-03-01T10:00:00.123456Z"';
  const first = avro({ name: "amt", type: "int" }, price, at, { name: "removed", type: "float" });
  const second = avro(
    { name: "amount", aliases: ["amt"], type: "long" },
    price,
    at,
    { name: "currency", type: "string", default: "EUR" },
    { name: "unset", type: ["null", "int"], default: null },
  );
  const key = await encode("avro", avro({ name: "id", type: "int" }), '{"id":3}', true);
  const protobuf = {
    schemaType: "PROTOBUF",
    schema: `syntax = "proto3"; import "google/protobuf/timestamp.proto";
      message M { uint64 id = 1; google.protobuf.Timestamp at = 2; map<string, Inner> parts = 3; message Inner { repeated bytes data = 1; } }`,
  } as const;
  const day = { type: "integer", title: "org.apache.kafka.connect.data.Date" };
  const json = {
    schemaType: "JSON",
    schema: JSON.stringify({ type: "object", properties: { day, n: { type: "integer" } } }),
  } as const;
  const message = '{"id":"18446744073709551615","at":"2026-03-01T10:00:00.123456789Z","parts":{"a":{"data":["/wA="]}}}';
  await cluster.createTopics({
    avro: {
      records: [
        { key, value: await encode("avro", first, `{"amt":5,${common},"removed":0.1}`) },
        { key, value: await encode("avro", second, `{"amount":9007199254740993,${common},"currency":"CZK"}`) },
        { key, value: Buffer.from([0, 0, 0, 1, 0, 2]) },
      ],
    },
    protobuf: { records: [{ value: await encode("protobuf", protobuf, message) }] },
    "json.schema": {
      records: [{ value: await encode("json.schema", json, '{"day":1,"extra":{"x":9007199254740993}}') }],
    },
    empty: {},
  });
  await registry.register("empty-value", second);
  const extended = protobuf.schema.replace("data = 1;", "data = 1; bool added = 2;");
  await registry.register("protobuf-value", { ...protobuf, schema: extended });
  const values = (topic: string) =>
    `SELECT to_json(t)::VARCHAR AS r FROM (SELECT COLUMNS('^[^_]|_key') FROM ${topic}) t`;
  const types = "SELECT to_json(list(column_type)[:5])::VARCHAR FROM (DESCRIBE empty)";
  const { lines, notes } = await start(
    [...["avro", "protobuf", "json.schema"].map(values), types].join(" UNION ALL "),
    "--skip-invalid",
  ).ended;
  const exact = '"price":12345678901234567890.0123456789,"at":"2026-03-01 10:00:00.123456+00"';
  expect(notes.split("\n").sort()).toEqual([
    "",
    expect.stringMatching(/^warning: skipped 1 record of avro; .* offset 2 .* no schema 256$/),
    "warning: topic empty has no committed records",
  ]);
  expect(lines.map((line) => (JSON.parse(line) as { r: string }).r)).toEqual([
    `{"amount":5,${exact},"currency":"EUR","unset":null,"removed":0.1,"_key":{"id":3}}`,
    `{"amount":9007199254740993,${exact},"currency":"CZK","unset":null,"removed":null,"_key":{"id":3}}`,
    '{"id":18446744073709551615,"at":"2026-03-01 10:00:00.123456789","parts":{"a":{"data":["\\\\xFF\\\\x00"],"added":false}},"_key":null}',
    '{"day":"1970-01-02","n":null,"extra":{"x":9007199254740993},"_key":null}',
    '["BIGINT","DECIMAL(30,10)","TIMESTAMP WITH TIME ZONE","VARCHAR","INTEGER"]',
  ]);
});

it("reads only committed records of the time range, and warns about an open transaction", async () => {
  await cluster.createTopics({ payments: { records: [{ value: '{"n":1}', timestampMs: Date.now() - 7_200_000 }] } });
  const producer = createTransactionalProducer({ ...cluster.client, transactionalId: "payments" });
  const send = async (value: string) => {
    await producer.beginTransaction();
    await producer.send({ topic: "payments", value });
  };
  try {
    await send('{"n":"aborted"}');
    await producer.abortTransaction();
    await send('{"n":2}');
    await producer.commitTransaction();
    await send('{"n":"open"}');
    expect(await start("SELECT n FROM payments", "--since", "1h").ended).toEqual({
      status: 0,
      lines: ['{"n":2}'],
      notes: "warning: the records of payments-0 from the start of an open transaction on are not included\n",
    });
  } finally {
    await producer.close();
  }
});

// Windows cannot send a signal that a process can handle.
(process.platform === "win32" ? it.skip : it)("removes its temporary files at Ctrl-C", async () => {
  await cluster.createTopics({ slow: { records: ['{"n":1}'] } });
  const { child, ended } = start("SELECT sum(hash(range + n)) FROM slow, range(1e15::BIGINT)");
  await until("the topic is spooled", () => readdirSync(tempDir, { recursive: true }).length > 1).finally(() =>
    child.kill("SIGINT"),
  );
  expect([await ended, readdirSync(tempDir)]).toEqual([{ status: 130, lines: [], notes: "" }, []]);
});
