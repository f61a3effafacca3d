// Incidents of the worker and of the file, directory and HTTP connectors. Each is provoked, and ended by the repair that it prints.
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Admin, createAdmin, createProducer } from "@moldau/client";
import { type Ask, callerOf, eventually, markLogEnds, openIncidents, remedied, until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

jest.setTimeout(180_000);

const folder = realpathSync(mkdtempSync(join(tmpdir(), "moldau-incidents-")));
const STRINGS = { "value.converter": "org.apache.kafka.connect.storage.StringConverter" };
/** The ids in each path of the API, newest first. */
const lists: Record<string, number[]> = {};
const api = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url!, "http://api");
  const ids = (lists[pathname] ?? []).filter((id) => id > Number(searchParams.get("after")));
  response.end(JSON.stringify(ids.slice(0, Number(searchParams.get("limit") ?? Infinity)).map((id) => ({ id }))));
});
let cluster: TestCluster;
let admin: Admin;
let connect: Ask;

async function start(): Promise<void> {
  const config = { "connector.allowed.paths": folder, "offset.flush.interval.ms": "100" };
  cluster = await startCluster({ dataDir: join(folder, "cluster"), registry: true, connect: { config } });
  admin = createAdmin(cluster.client);
  connect = callerOf(cluster.connectUrl!);
}

beforeAll(async () => {
  await once(api.listen(0, "127.0.0.1"), "listening");
  await start();
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
  api.close();
  rmSync(folder, { recursive: true, force: true });
});

/** The worker rejects a request during a rebalance, and a change of offsets until the tasks have stopped. */
const call = (route: string, body?: object) =>
  eventually(async () => {
    const { status, body: response } = await connect(route, body);
    if (status >= 300) throw new Error(JSON.stringify(response));
    return response;
  });
const configure = (name: string, config: object) => call(`PUT /connectors/${name}/config`, config);

async function whileStopped(name: string, work: () => unknown): Promise<void> {
  await call(`PUT /connectors/${name}/stop`);
  await eventually(async () =>
    expect(await call(`GET /connectors/${name}/status`)).toMatchObject({ connector: { state: "STOPPED" }, tasks: [] }),
  );
  await work();
  await call(`PUT /connectors/${name}/resume`);
}

async function acknowledge(name: string): Promise<void> {
  const workload = (await admin.describeWorkloads())!.workloads.find((each) => each.name === name)!;
  await admin.changeWorkload({ action: "acknowledge", workload });
}

function httpSource(name: string, query: string, keys: object) {
  const url = `http://127.0.0.1:${(api.address() as AddressInfo).port}/${name}${query}`;
  const json = { "value.converter": "JsonConverter", "value.converter.schemas.enable": "false" };
  const polling = { url, "topic.name.pattern": name, "request.interval.ms": "100" };
  return configure(name, { "connector.class": "HttpSourceConnector", ...polling, ...json, ...keys });
}

const CHAINING = {
  "http.offset.mode": "CHAINING",
  "http.offset.order": "increasing",
  "http.offset.json.pointer": "/id",
};

async function untilRead(topic: string, id: number): Promise<void> {
  await eventually(async () => {
    const { records } = await admin.readRecords({ topic, partition: 0, offset: 0 }, { bytesMax: 2 ** 20 });
    expect(Array.from(records, ({ value }) => Buffer.from(value!).toString())).toContain(JSON.stringify({ id }));
  });
}

it("records that were deleted before a sink read them", async () => {
  const [name, file] = ["expired", join(folder, "expired")];
  await cluster.createTopics({ [name]: { records: ["a"] } });
  await configure(name, { "connector.class": "FileStreamSink", topics: name, file, ...STRINGS });
  await until(async () => (await admin.committedOffsets(`connect-${name}`))[0]?.offset === 1);
  await using producer = createProducer(cluster.client);
  await whileStopped(name, async () => {
    await producer.send({ topic: name, value: "b" });
    await admin.deleteRecords([{ topic: name, partition: 0, beforeOffset: 2 }]);
  });
  await remedied("missed-records", openIncidents(admin, name), async () => {
    await producer.send({ topic: name, value: "b" });
    await acknowledge(name);
  });
  await until(() => readFileSync(file, "utf8") === "a\nb\n");
});

it("a bad record that stops only its own partition", async () => {
  const [name, file] = ["isolating", join(folder, "isolating")];
  await cluster.createTopics({ "isolating-a": { records: ["1", "{2", "3"] }, "isolating-b": { records: ["4"] } });
  const config = { "connector.class": "FileStreamSink", "topics.regex": "isolating-.*", file };
  const json = { "value.converter": "JsonConverter", "value.converter.schemas.enable": "false" };
  const lines = () => readFileSync(file, "utf8").split("\n").slice(0, -1);
  await configure(name, { ...config, ...json, "errors.isolate.partitions": "true" });
  await remedied("blocked-partition", openIncidents(admin, name), async (message) => {
    expect(message).toContain("offset 1 of isolating-a-0");
    await using producer = createProducer(cluster.client);
    await producer.send({ topic: "isolating-b", value: "5" });
    await eventually(() => expect(lines().sort()).toEqual(["1", "4", "5"]));
    await configure(name, { ...config, ...STRINGS, "errors.isolate.partitions": "true" });
  });
  await eventually(() => expect(lines().slice(3)).toEqual(["{2", "3"]));
});

it("a file that was replaced while its source was stopped", async () => {
  const [name, file] = ["replaced", join(folder, "replaced")];
  writeFileSync(file, "old\n");
  await configure(name, { "connector.class": "FileStreamSource", topic: name, file, ...STRINGS });
  await cluster.waitForRecords(name, 1, { timeoutMs: 90_000 });
  await whileStopped(name, () => writeFileSync(file, "another\n"));
  await remedied("replaced-file", openIncidents(admin, name), () => acknowledge(name));
  await cluster.waitForRecords(name, 2, { timeoutMs: 90_000 });
});

it("a line that is completed after it was read", async () => {
  const [name, file] = ["split", join(folder, "split")];
  writeFileSync(file, "be");
  const keys = { "connector.class": "FileStreamSource", topic: name, file, ...STRINGS };
  await configure(name, { ...keys, "last.line.wait.ms": "0" });
  await cluster.waitForRecords(name, 1, { timeoutMs: 90_000 });
  writeFileSync(file, "gin\n", { flag: "a" });
  await remedied("split-line", openIncidents(admin, name), async () => {
    await configure(name, { ...keys, "last.line.wait.ms": "3600000" });
    await acknowledge(name);
  });
});

it("a sink that is moved back to records whose files are gone", async () => {
  const [name, directory] = ["rewound", join(folder, "lake")];
  mkdirSync(directory);
  const files = () =>
    readdirSync(directory, { recursive: true, encoding: "utf8" }).filter((path) => /\+\d+\.json$/.test(path));
  const isWritten = async () =>
    files().length === 1 && (await admin.committedOffsets(`connect-${name}`))[0]?.offset === 1;
  await cluster.createTopics({ [name]: { records: ["a"] } });
  const format = { "format.class": "JsonFormat", "flush.size": "1" };
  await configure(name, {
    "connector.class": "DirectorySinkConnector",
    topics: name,
    directory,
    ...format,
    ...STRINGS,
  });
  await until(isWritten);
  await whileStopped(name, async () => {
    rmSync(join(directory, files()[0]!));
    await eventually(() => admin.commitOffsets(`connect-${name}`, [{ topic: name, partition: 0, offset: 0 }]));
  });
  await remedied("rewound", openIncidents(admin, name), () =>
    whileStopped(name, () => call(`DELETE /connectors/${name}/offsets`)),
  );
  await until(isWritten);
});

it("an API that lists its newest record first", async () => {
  const name = "shifted";
  lists["/shifted"] = [1];
  await httpSource(name, "", { "http.offset.mode": "LINK_HEADER" });
  await untilRead(name, 1);
  lists["/shifted"].unshift(2);
  await remedied("newest-first", openIncidents(admin, name), async () => {
    await whileStopped(name, async () => {
      await httpSource(name, "", CHAINING);
      await call(`DELETE /connectors/${name}/offsets`);
    });
    await untilRead(name, 2);
    await acknowledge(name);
  });
});

it("more new records than fit on a page", async () => {
  const name = "paged";
  const withLimit = (limit: number) =>
    httpSource(name, `?after=\${offset}&limit=${limit}`, { "http.initial.offset": "0", ...CHAINING });
  lists["/paged"] = [2, 1];
  await withLimit(2);
  await untilRead(name, 2);
  lists["/paged"].unshift(5, 4, 3);
  await remedied("full-page", openIncidents(admin, name), async (message) => {
    const offset = JSON.parse(/offset to (\{.*\})/.exec(message)![1]!) as object;
    await untilRead(name, 5);
    await whileStopped(name, async () => {
      await withLimit(10);
      const { offsets } = (await call(`GET /connectors/${name}/offsets`)) as { offsets: object[] };
      await call(`PATCH /connectors/${name}/offsets`, { offsets: [{ ...offsets[0], offset }] });
    });
    await untilRead(name, 3);
    await acknowledge(name);
  });
});

it("Protobuf keeps microseconds, which are no incident", async () => {
  const [name, file] = ["precise", join(folder, "precise")];
  const schema = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; message M { google.protobuf.Timestamp at = 1; }`;
  const registry = callerOf(cluster.registryUrl!);
  const { body } = await registry(`POST /subjects/${name}-value/versions`, { schemaType: "PROTOBUF", schema });
  // The schema's id and the message's index, then 1 s and 1,000 ns after the epoch.
  const value = Buffer.of(0, 0, 0, 0, (body as { id: number }).id, 0, 0x0a, 5, 0x08, 1, 0x10, 0xe8, 0x07);
  await cluster.createTopics({ [name]: {} });
  await using producer = createProducer(cluster.client);
  await producer.send({ topic: name, value });
  const sink = { "connector.class": "FileStreamSink", topics: name, file, "value.converter": "ProtobufConverter" };
  await configure(name, sink);
  await eventually(() => expect(readFileSync(file, "utf8")).toBe('{"at":"1970-01-01T00:00:01.000001Z"}\n'));
  expect(await openIncidents(admin, name)()).toEqual([]);
});

it("a log that has lost a record which a sink had written", async () => {
  const [name, file] = ["truncated", join(folder, "truncated")];
  async function send(value: string): Promise<void> {
    await using producer = createProducer(cluster.client);
    await producer.send({ topic: name, value });
  }
  await cluster.createTopics({ [name]: { records: ["a"] } });
  const loseEnd = markLogEnds(cluster.dataDir, [`${name}-0`]);
  await send("lost");
  await configure(name, { "connector.class": "FileStreamSink", topics: name, file, ...STRINGS });
  await until(async () => (await admin.committedOffsets(`connect-${name}`))[0]?.offset === 2);
  await whileStopped(name, async () => {
    await admin.close();
    await cluster.stop();
    loseEnd();
    await start();
    await send("b");
  });
  await remedied("truncated-log", openIncidents(admin, name), async (message) => {
    expect(message).toMatch(/continues at offset 1.*moldau workload acknowledge truncated/);
    await eventually(() => expect(readFileSync(file, "utf8")).toBe("a\nlost\nb\n"));
    await acknowledge(name);
  });
});
