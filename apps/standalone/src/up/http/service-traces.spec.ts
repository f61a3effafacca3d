// The HTTP services of one `moldau up`, without a collector.
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import type { Page, RecordDetail, Trace, TraceRow } from "@moldau/console-api";
import { eventually, until } from "@moldau/e2e-support";

const moldau = join(__dirname, "../../../../cli/bin/moldau.cjs");
const data = mkdtempSync(join(tmpdir(), "moldau-service-traces-"));
const traceId = "ab".repeat(16);
const unsampled = `00-${"ef".repeat(16)}-${"cd".repeat(8)}-00`;
const hooks: { headers: IncomingHttpHeaders; body: string }[] = [];
const target = createServer((request, response) => {
  void text(request).then((body) => {
    if (request.method === "POST") hooks.push({ headers: request.headers, body });
    response.writeHead(hooks.length === 1 ? 503 : 200).end();
  });
});
let cluster: ChildProcess;
let output = "";

const addressOf = (name: string) => new RegExp(` ${name}=(\\S+)\\s`).exec(output)?.[1];

async function call<T>(service: string, path: string, body?: object, headers = {}): Promise<T> {
  const post = {
    method: "POST",
    body: JSON.stringify(body),
    headers: { "content-type": "application/json", ...headers },
  };
  const response = await fetch(addressOf(service)! + path, body && post);
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as T;
}

const read = <T>(path: string) => call<T>("admin", `/console/api/${path}`);

function order(headers: object) {
  const schema = JSON.stringify({ type: "record", name: "Order", fields: [{ name: "n", type: "int" }] });
  const body = { value_schema: schema, records: [{ value: { n: 1 } }] };
  const type = { "content-type": "application/vnd.kafka.avro.v2+json" };
  return call<{ offsets: { offset: number }[] }>("rest", "/topics/orders", body, { ...type, ...headers });
}

beforeAll(async () => {
  await once(target.listen(0, "127.0.0.1"), "listening");
  const args = ["up", "--data", data, "--port", "0", "--admin-port", "0", "-o", "group.initial.rebalance.delay.ms=0"];
  cluster = spawn(process.execPath, [moldau, ...args]);
  for (const stream of [cluster.stdout!, cluster.stderr!]) stream.on("data", (chunk) => (output += String(chunk)));
  await until("the cluster is ready", () => addressOf("admin") && addressOf("connect"));
  await order({ traceparent: `00-${traceId}-${"cd".repeat(8)}-01`, tracestate: "shop=1" });
  await order({ traceparent: unsampled });
  await order({ traceparent: "malformed" });
  await call("sql", "/ksql", {
    ksql: `CREATE STREAM orders (n INT, context BYTES HEADER('traceparent')) WITH (kafka_topic='orders', value_format='AVRO');
      CREATE STREAM seen WITH (value_format='JSON') AS SELECT FROM_BYTES(context, 'ascii') AS seen FROM orders;
      CREATE STREAM copies WITH (kafka_topic='copies') AS SELECT * FROM seen;`,
    streamsProperties: { "auto.offset.reset": "earliest" },
  });
  const config = {
    "connector.class": "HttpSinkConnector",
    topics: "copies",
    "http.api.url": `http://127.0.0.1:${(target.address() as AddressInfo).port}`,
    "value.converter": "StringConverter",
  };
  await call("connect", "/connectors", { name: "out", config });
  await until("the sink's requests", () => hooks[3]);
});

afterAll(async () => {
  cluster.kill();
  await once(cluster, "close");
  target.close();
  rmSync(data, { recursive: true, force: true });
});

it("passes a valid context from the caller to the sink's target, sampled or not", () => {
  const sampled = [expect.stringMatching(`^00-${traceId}-.{16}-01$`), "shop=1"];
  const contexts = hooks.map(({ headers }) => [headers.traceparent, headers.tracestate]);
  expect(contexts).toEqual([sampled, sampled, [unsampled, undefined], [undefined, undefined]]);
});

it("leads from a record in the console to the spans of all services, and the waits between them", async () => {
  const record = await read<RecordDetail>("record?topic=orders&partition=0&offset=0");
  // A query reads the header as it is stored.
  expect(JSON.parse(hooks[0]!.body)).toEqual({ SEEN: record.headers[0]!.value.text });
  await eventually(async () => {
    const { parts } = await read<Trace>(`trace?id=${record.traceId}`);
    expect(parts.map(({ depth, place, label, error }) => `${depth} ${place}: ${error ?? label}`)).toEqual(
      expect.arrayContaining([
        "0 rest: POST /topics/orders",
        "1 registry: POST /subjects/:subject/versions",
        "1 node 1: kafka.Produce",
        "1 waiting: wait in orders",
        "1 sql: process orders (CSAS_SEEN_0)",
        "1 sql: process SEEN (CSAS_COPIES_1)",
        "2 node 1: kafka.Produce",
        "2 connect: process copies (out)",
        "3 connect: HTTP 503",
        "3 connect: POST (out)",
      ]),
    );
  });
  for (const filter of ["query=CSAS_SEEN_0", "connector=out&topic=orders"])
    expect((await read<Page<TraceRow>>(`traces?${filter}`)).rows).toMatchObject([{ id: traceId }]);
  expect(await read("traces?connector=other")).toMatchObject({ total: 0 });
});

it("moldau trace TOPIC writes nothing", async () => {
  const where = ["--bootstrap", addressOf("bootstrap")!, "--admin", addressOf("admin")!];
  await promisify(execFile)(process.execPath, [moldau, "trace", "orders", "--seconds", "1", ...where]);
  expect((await order({})).offsets).toMatchObject([{ offset: 3 }]);
});
