// Each case provokes an error or a rejection, applies the settings that its message advises, and expects the connector to work.
import { once } from "node:events";
import { globSync, mkdirSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { Properties } from "@moldau/connect";
import { commonKeys, runtimeKeys, type TaskRuntime } from "@moldau/connect-tasks";
import { advisedSettings, eventually, useStallFreeTime } from "@moldau/e2e-support";
import { Fixture } from "./tasks-support/fixture";

useStallFreeTime();

jest.setTimeout(90_000);
const fixture = new Fixture();
const folder = realpathSync(fixture.folder);
let runtime: TaskRuntime;
beforeAll(() => {
  runtime = fixture.runtime({
    "connector.allowed.paths": folder,
    "value.converter.schemas.enable": "true",
    "task.restart.backoff.ms": "30000",
  });
});

const PLAIN = { "value.converter.schemas.enable": "false" };
const MASK = { transforms: "mask", "transforms.mask.type": "MaskField$Value", "transforms.mask.fields": "n,phone" };
const counter = (more: Properties) => ({ name: "counter", "connector.class": "Counter", topic: "counted", ...more });
const errorsOf = async (properties: Properties) => (await runtime.validate({ properties })).errors;
const fileSink = (name: string, more?: Properties) => ({
  name,
  "connector.class": "FileStreamSink",
  topics: name,
  file: join(folder, name),
  ...more,
});

/** Runs a task until it fails, and returns the message. */
async function failureOf(properties: Properties): Promise<string> {
  const { task, failure } = fixture.start(runtime, properties);
  return failure().finally(() => task.stop());
}

async function expectOutput(properties: Properties, read: () => string, expected: string): Promise<void> {
  expect(await errorsOf(properties)).toEqual([]);
  const { task } = fixture.start(runtime, properties);
  await eventually(() => expect(read()).toBe(expected)).finally(() => task.stop());
}

test("plain JSON needs only the key that the error names", async () => {
  const sink = fileSink("plain");
  await fixture.send("plain", [1]);
  const [advised] = advisedSettings(await failureOf(sink));
  expect(advised).toEqual(PLAIN);
  await expectOutput({ ...sink, ...advised }, () => readFileSync(sink.file, "utf8"), '{"n":1}\n');
});

test("a mask that does not match is rejected, and fails its task even if errors are tolerated", async () => {
  const sink = fileSink("masked", { ...PLAIN, ...MASK, "errors.tolerance": "all" });
  await fixture.send("masked", [7]);
  const problem = expect.stringMatching(/^The transform mask .* no field phone to hide.* optional\.fields/);
  expect([await errorsOf(sink), await errorsOf(counter(MASK))]).toEqual([[problem], [problem]]);
  expect(await failureOf(sink)).toEqual(problem);
  const optional = { "transforms.mask.optional.fields": "phone" };
  expect(await errorsOf(counter({ ...MASK, ...optional }))).toEqual([]);
  await expectOutput({ ...sink, ...optional }, () => readFileSync(sink.file, "utf8"), '{"n":0}\n');
});

test("a mask whose predicate matches no topic is rejected", async () => {
  const only = { predicates: "p", "predicates.p.type": "TopicNameMatches", "transforms.mask.predicate": "p" };
  const sink = fileSink("shop.users", { ...PLAIN, ...MASK, ...only });
  expect(await errorsOf({ ...sink, "predicates.p.pattern": "users" })).toEqual([
    expect.stringMatching(/would hide nothing.* such as shop\.users/),
  ]);
  expect(await errorsOf({ ...sink, "predicates.p.pattern": "shop.users" })).toEqual([]);
});

test("a sink's own rule is checked with the latest records", async () => {
  await fixture.send("ruled", [1, ...Array<string>(9).fill('{"card":1}')]);
  const sink = fileSink("ruled", { ...PLAIN, "connector.class": "Lines" });
  expect(await errorsOf({ ...sink, "hide.field": "card" })).toEqual([]);
  expect(await errorsOf({ ...sink, "hide.field": "crad" })).toEqual(["There is no field crad."]);
});

test("a tombstone in a directory sink", async () => {
  const directory = join(folder, "lake");
  mkdirSync(directory);
  await fixture.send("lake", ["null", 2]);
  const keys = { "connector.class": "DirectorySink", directory, "format.class": "JsonFormat", "flush.size": "1" };
  const sink = { name: "lake", topics: "lake", ...keys, ...PLAIN };
  const [advised] = advisedSettings(await failureOf(sink));
  const files = join(directory, "topics/lake/partition=0");
  const read = () => readdirSync(files).map((name) => readFileSync(join(files, name), "utf8"));
  await expectOutput({ ...sink, ...advised }, () => read().join(""), '{"n":2}\n');
});

test.each([
  [{ cuont: "1" }, "Did you mean count?"],
  [{ "value.converter.schema.enable": "false" }, "Did you mean value.converter.schemas.enable?"],
  [{ "transforms.mask.type": "MaskField$Value" }, "does not list its name"],
  [{ "topic.creation.large.partitions": "3" }, "does not list its group"],
  [{ "producer.override.ack": "all" }, "unknown"],
  [{ "transaction.boundary.interval.ms": "5" }, "transaction.boundary=interval"],
])("%j would have no effect, and is rejected", async (keys, advice) => {
  expect(await errorsOf(counter(keys))).toEqual([expect.stringContaining(advice)]);
});

test.each<[string, Properties]>([
  [
    "transaction.boundary",
    {
      "connector.class": "FileStreamSource",
      topic: "lines",
      file: join(folder, "lines"),
      "transaction.boundary": "connector",
    },
  ],
  [
    "request.body.format",
    {
      "connector.class": "HttpSink",
      topics: "hook",
      "request.body.format": "json",
      "regex.patterns": "a",
      "regex.replacements": "b",
    },
  ],
  [
    "http.offset.mode",
    { "connector.class": "HttpSource", "topic.name.pattern": "polled", "http.offset.mode": "SIMPLE_INCREMENTING" },
  ],
])("a configuration is accepted with the %s that its rejection advises", async (key, keys) => {
  await using api = createServer((_request, response) => response.end("[]"));
  await once(api.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(api.address() as AddressInfo).port}`;
  const addressKey = { HttpSink: "http.api.url", HttpSource: "url" }[keys["connector.class"]!];
  const properties = { name: "advised", ...keys, ...(addressKey && { [addressKey]: url }) };
  const advised = advisedSettings((await errorsOf(properties)).join(" ")).find((each) => key in each);
  expect(advised).toBeDefined();
  expect(await errorsOf({ ...properties, ...advised })).toEqual([]);
});

test("a stored connector with such a key still runs", async () => {
  const sink = fileSink("stored", { ...PLAIN, fiel: "x" });
  await fixture.send("stored", [3]);
  const { task } = fixture.start(runtime, sink);
  await eventually(() => expect(readFileSync(sink.file, "utf8")).toBe('{"n":3}\n')).finally(() => task.stop());
});

test("a connector with a registry URL of its own does not get the worker's credentials", async () => {
  const requests: [path: string | undefined, hasCredentials: boolean][] = [];
  await using registry = createServer(({ url, headers }, response) => {
    requests.push([url!.split("/")[1], "authorization" in headers]);
    response.end("[]");
  });
  await once(registry.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(registry.address() as AddressInfo).port}`;
  const worker = fixture.runtime({
    "value.converter": "AvroConverter",
    "value.converter.schema.registry.url": `${url}/worker`,
    "value.converter.basic.auth.user.info": "worker:secret",
  });
  await worker.validate({ properties: counter({ "value.converter.normalize.schemas": "true" }) });
  await worker.validate({ properties: counter({ "value.converter.schema.registry.url": `${url}/own` }) });
  expect(requests).toEqual([
    ["worker", true],
    ["own", false],
  ]);
});

test("each setting that a message of Connect advises exists, and accepts the advised value", async () => {
  const plugins = await runtime.plugins();
  const workerKeys = Object.entries(runtimeKeys).map(([name, key]) => ({ name, ...key }));
  const keys: { name: string; type: string; aliases?: readonly string[]; values?: readonly string[] }[] = [
    ...plugins.flatMap((plugin) => plugin.keys),
    ...commonKeys("source"),
    ...commonKeys("sink"),
    ...workerKeys,
  ];
  const accepts = (name: string, value: string) =>
    keys
      .filter((key) => key.name === name || key.aliases?.includes(name))
      .some(({ type, values = type === "boolean" ? ["true", "false"] : undefined }) =>
        values ? values.includes(value) || value === "true" : true,
      );
  const cwd = join(__dirname, "../../../../libs");
  const sources = ["connectors/*/src/**/*.ts", "connect/connect-tasks/src/**/*.ts", "cores/problems/src/*/connector-*"];
  const advised = globSync(sources, { cwd, exclude: ["**/*.spec.ts"] })
    .flatMap((file) => advisedSettings(readFileSync(join(cwd, file), "utf8")))
    .flatMap((settings) => Object.entries(settings))
    // These have the settings of topics.
    .filter(([name]) => !name.startsWith("topic.creation."));
  expect(advised.length).toBeGreaterThan(40);
  expect(advised.filter(([name, value]) => !accepts(name, value))).toEqual([]);
});
