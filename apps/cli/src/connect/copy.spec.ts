// Which connectors `moldau connect copy` and `moldau capture adopt` store or print. The suite `connect copy` runs them.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { run } from "../run";
import { FakeCluster } from "../testing/fake-cluster";
import { fakeTerminal } from "../testing/fake-terminal";

type Keys = Record<string, string>;

const POSTGRES = "postgresql://app@db/shop";
const ADDED_KEYS = /capture|source\.connector|propagate|source\.types|isolate/;

const stored = new Map<string, Keys>();
let isReachable = true;

function respond(method: string, path: string, body: string): unknown {
  if (path === "/captures") return [];
  if (path.endsWith("/status")) return { name: path.split("/")[2], connector: { state: "RUNNING" }, tasks: [] };
  if (method === "GET" && path === "/connectors") return [...stored.keys()];
  if (method === "DELETE") {
    stored.delete(/^\/\w+\/([^?]+)/.exec(path)![1]!);
    return { released: [], topics: [], warnings: [] };
  }
  if (path.endsWith("/validate")) return { configs: [] };
  if (method === "POST") {
    const { name, config } = JSON.parse(body) as { name: string; config: Keys };
    stored.set(name, config);
    return {};
  }
  const name = /^\/connectors\/(.+)\/config$/.exec(path)?.[1];
  if (name === undefined) return {};
  if (method === "PUT") stored.set(name, JSON.parse(body) as Keys);
  return stored.get(name);
}

const worker = createServer((request, response) => {
  if (!isReachable) return void request.destroy();
  void text(request).then((body) => {
    const found = respond(request.method!, request.url!, body);
    response.writeHead(found ? 200 : 404).end(JSON.stringify(found ?? { message: "Unknown connector" }));
  });
});

async function moldau(args: string[], files: Keys = {}) {
  const MOLDAU_CONNECT = `127.0.0.1:${(worker.address() as AddressInfo).port}`;
  const terminal = fakeTerminal(new FakeCluster(), { env: { MOLDAU_CONNECT }, files });
  const exitCode = await run(args, terminal);
  return { exitCode, out: terminal.out().toString(), err: terminal.err() };
}

async function copy(options: string, { files = {} as Keys } = {}) {
  const words = ["connect", "copy", POSTGRES, "postgresql://app@dw/reports", "--name", "c", "--no-wait"];
  const result = await moldau([...words, ...(options.match(/\S+/g) ?? [])], files);
  expect(result).toMatchObject({ exitCode: 0 });
  return result;
}

const isCapture = () => stored.get("c-source")!.capture === "true";
const adopt = (...options: string[]) => moldau(["capture", "adopt", "c", "--no-wait", ...options]);

beforeAll(() => once(worker.listen(0, "127.0.0.1"), "listening"));
afterAll(() => void worker.close());
beforeEach(() => {
  stored.clear();
  isReachable = true;
});

it.each([
  ["--source-config", "skipped.operations", "t"],
  ["--source-config", "skipped.operations", "none"],
  ["--source-config", "tombstones.on.delete", "false"],
  ["--sink-config", "truncate.enabled", "false"],
  ["--sink-config", "transforms=u --sink-config transforms.u.type", "io.debezium.transforms.ExtractNewRecordState"],
])("creates and prints no capture with %s %s=%s", async (option, key, value) => {
  const options = `${option} ${key}=${value}`;
  expect((await copy(`${options} --print`)).out).not.toContain("capture");
  expect((await copy(options)).err).toContain(`with ${key.split(" ").at(-1)}, the source is not a capture`);
  expect(isCapture()).toBe(false);
});

it.each([
  ["offset.mismatch.strategy", "trust_offset"],
  ["errors.tolerance", "none"],
  ["topic.creation.default.retention.ms", "-1"],
])("creates and prints a capture with %s=%s, and warns", async (key, value) => {
  const options = `--source-config ${key}=${value}`;
  expect((await copy(options)).err).toContain(`the source is a capture, which overrides ${key}`);
  expect(isCapture()).toBe(true);
  expect((await copy(`${options} --print`)).out).toContain('capture: "true"');
});

it("keeps truncate events out of the compacted topics of a former capture", async () => {
  const files: Keys = {};
  isReachable = false;
  await copy("--print resources", { files });
  for (const _print of ["ends the capture", "keeps that form"]) {
    await copy("--print resources --sink-config truncate.enabled=false", { files });
    expect(Object.values(files).join()).toMatch(/skipped\.operations: t\n/);
    expect(Object.values(files).join()).not.toContain("capture");
  }
});

it.each([
  ["", true],
  ["--sink-config delete.enabled=false", true],
  ["--sink-config delete.enabled=false --sink-config truncate.enabled=false", true],
  ["--sink-config delete.enabled=false --sink-config truncate.enabled=true", false],
  ["--sink-config delete.enabled=false --source-config topic.creation.default.retention.ms=-1", true],
  ["--sink-config delete.enabled=false --source-config topic.creation.default.retention.ms=1000", false],
  ["--source-config topic.creation.default.cleanup.policy=compact", true],
  ["--source-config capture=true --source-config skipped.operations=t", true],
])("with the options %j, whether the source is a capture is %s", async (options, expected) => {
  await copy(options);
  expect(isCapture()).toBe(expected);
});

it("warns of a key that an existing capture overrides", async () => {
  await copy("");
  expect((await copy("--source-config skipped.operations=t")).err).toContain("overrides skipped.operations");
});

/** Stores a copy that is no capture, and lacks the keys that release 0.6 added to the plan. */
async function storeCopyOfRelease05() {
  await copy("--source-config capture=false");
  for (const [name, config] of stored)
    stored.set(name, Object.fromEntries(Object.entries(config).filter(([key]) => !ADDED_KEYS.test(key))));
}

it("creates a source with truncate events and without tombstones with capture=false", async () => {
  await copy("--source-config capture=false");
  expect(stored.get("c-source")).toMatchObject({ "skipped.operations": "none", "tombstones.on.delete": "false" });
  expect(stored.get("c-sink")).not.toHaveProperty(["source.connector"]);
});

it("keeps the form of a stored copy, also in the files that it replaces", async () => {
  await storeCopyOfRelease05();
  const before = structuredClone([...stored]);
  await copy("");
  expect([...stored]).toEqual(before);

  const files: Keys = {};
  await copy("--print resources", { files });
  const printed = { ...files };
  expect(Object.values(printed).join()).not.toMatch(ADDED_KEYS);
  isReachable = false;
  await copy("--print resources", { files });
  expect(files).toEqual(printed);
});

it("prints a capture for a copy that was adopted, and keeps the types of its columns", async () => {
  await storeCopyOfRelease05();
  expect((await adopt()).exitCode).toBe(0);
  const { out } = await copy("--print");
  expect(out).toMatch(/capture: "true"[^]*source\.connector: c-source/);
  expect(out).not.toContain("source.types.enabled");
});

it.each(["--source-config skipped.operations=t", "--sink-config truncate.enabled=false"])(
  "adopts a copy with %s only with --allow-data-loss",
  async (options) => {
    await copy(options);
    const { exitCode, err } = await adopt();
    expect([exitCode, isCapture()]).toEqual([1, false]);
    expect(err).toContain("--allow-data-loss");
    expect([(await adopt("--allow-data-loss")).exitCode, isCapture()]).toEqual([0, true]);
  },
);

it.each(["--source-config skipped.operations=t", "--sink-config truncate.enabled=false"])(
  "shows and removes a copy with %s, which is no capture",
  async (options) => {
    await copy(options);
    const shown = await moldau(["capture", "show", "c"]);
    expect(shown.exitCode).toBe(0);
    expect(shown.err).toContain("warning: c-source is not a capture");
    expect([(await moldau(["capture", "remove", "c"])).exitCode, stored.size]).toEqual([0, 0]);
  },
);

it("does not remove a copy that can be adopted, and names that command", async () => {
  await storeCopyOfRelease05();
  const { exitCode, err } = await moldau(["capture", "remove", "c"]);
  expect([exitCode, stored.size]).toEqual([1, 2]);
  expect(err).toContain("moldau capture adopt c-source");
});
