// What runService gives each HTTP service, as its own program and as a command of the CLI.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, createServer as createSocketServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { eventually, freePort, until } from "@moldau/e2e-support";
import { startCluster } from "@moldau/testkit";

interface Export {
  resourceSpans: { resource: object; scopeSpans: { spans: object[] }[] }[];
}

const [traceId, parentSpanId] = ["ab".repeat(16), "cd".repeat(8)];
const SERVER_KIND = 2;
const folder = mkdtempSync(join(tmpdir(), "moldau-services-"));
const children: ChildProcess[] = [];
const spans: object[] = [];
const collector = createServer((request, response) => {
  void json(request).then((body) => {
    for (const { resource, scopeSpans } of (body as Export).resourceSpans) {
      spans.push(...scopeSpans.flatMap((scope) => scope.spans.map((span) => ({ ...span, resource }))));
    }
    response.end("{}");
  });
});
let cluster: Awaited<ReturnType<typeof startCluster>>;

beforeAll(async () => {
  await once(collector.listen(0, "127.0.0.1"), "listening");
  cluster = await startCluster();
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill("SIGKILL");
  spans.length = 0;
});
afterAll(async () => {
  collector.close();
  await cluster.stop();
  rmSync(folder, { recursive: true });
});

function launch(command: string, prefix: string, keys: Record<string, string> = {}) {
  const [app, ...args] = command.split(" ");
  const bootstrapKey = prefix === "SCHEMA_REGISTRY" ? "KAFKASTORE_BOOTSTRAP_SERVERS" : "BOOTSTRAP_SERVERS";
  const all = { [bootstrapKey]: cluster.bootstrap.join(), LISTENERS: "http://127.0.0.1:0", ...keys };
  const env = {
    ...Object.fromEntries(Object.entries(all).map(([key, value]) => [`${prefix}_${key}`, value])),
    HOME: folder,
    TMPDIR: folder,
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
  };
  const child = spawn(process.execPath, [join(__dirname, `../../../${app}/dist/${app}.cjs`), ...args], { env });
  children.push(child);
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const) child[name].on("data", (text) => (output[name] += String(text)));
  const ready = () =>
    until(
      () => `the ready line after ${output.stderr}`,
      () => /ready: (\S+)\n/.exec(output.stdout)?.[1],
    );
  return { child, output, ready, exited: once(child, "close") };
}

const linesOf = (log: string) =>
  log
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Record<string, string>);

const workerKeys = {
  GROUP_ID: "workers",
  CONFIG_STORAGE_TOPIC: "configs",
  OFFSET_STORAGE_TOPIC: "offsets",
  STATUS_STORAGE_TOPIC: "statuses",
};

it.each([
  ["registry", "SCHEMA_REGISTRY", "moldau-registry", "schema registry", "/subjects", {}],
  ["cli rest", "KAFKA_REST", "moldau-rest", "REST proxy", "/topics", {}],
  ["sql", "KSQL", "moldau-sql", "SQL server", "/info", {}],
  ["cli connect worker", "CONNECT", "moldau-connect", "connect worker", "/connectors", workerKeys],
])("%s logs JSON, continues a trace, and stops on SIGTERM", async (command, prefix, service, title, path, keys) => {
  const { child, output, ready, exited } = launch(command, prefix, { ...keys, DEBUG: "x" });
  const url = await ready();
  for (const sampled of ["01", "00"]) {
    const headers = { traceparent: `00-${traceId}-${parentSpanId}-${sampled}` };
    for (const each of [path, "/readyz"]) expect((await fetch(url + each, { headers })).status).toBe(200);
  }
  child.kill("SIGTERM");
  expect(await exited).toEqual([0, null]);

  expect(output.stdout).toBe(`${title} ready: ${url}\n`);
  const lines = linesOf(output.stderr);
  for (const line of lines) expect(line).toMatchObject({ service, time: expect.stringMatching(/^\d{4}-.*Z$/) });
  expect(lines[0]).toMatchObject({ level: "warn", msg: "debug has no effect here" });
  expect(lines).toContainEqual(expect.objectContaining({ msg: "stopping", reason: "SIGTERM" }));
  const resource = { attributes: expect.arrayContaining([{ key: "service.name", value: { stringValue: service } }]) };
  expect(spans).toMatchObject([{ name: `GET ${path}`, kind: SERVER_KIND, traceId, parentSpanId, resource }]);
});

it("reopens its log file on SIGHUP", async () => {
  const file = join(folder, "rest.log");
  const { child, ready, exited } = launch("rest", "KAFKA_REST", { MOLDAU_LOG_FILE: file });
  await ready();
  renameSync(file, `${file}.old`);
  child.kill("SIGHUP");
  await until("the new log file", () => existsSync(file));
  child.kill("SIGINT");
  expect(await exited).toEqual([0, null]);
  expect(linesOf(readFileSync(file, "utf8")).map(({ msg }) => msg)).toEqual(["stopping", "stopped"]);
});

it("is alive but not ready while it waits for its cluster, and can be stopped then", async () => {
  const url = `http://127.0.0.1:${await freePort()}`;
  const silent = createSocketServer((socket) => socket.on("error", () => undefined).resume()).unref();
  await once(silent.listen(0, "127.0.0.1"), "listening");
  const keys = { LISTENERS: url, KAFKASTORE_BOOTSTRAP_SERVERS: `127.0.0.1:${(silent.address() as AddressInfo).port}` };
  const { child, output, exited } = launch("registry", "SCHEMA_REGISTRY", keys);
  expect((await eventually(() => fetch(`${url}/livez`))).status).toBe(200);
  expect((await fetch(`${url}/readyz`)).status).toBe(503);
  child.kill("SIGTERM");
  await until("the stop begins", () => output.stderr.includes("stopping"));
  child.kill("SIGTERM");
  expect(await exited).toEqual([0, null]);
  expect(output.stdout).toBe("");
  silent.close();
});

it("names an invalid key, and exits with status 1", async () => {
  const { output, exited } = launch("rest", "KAFKA_REST", { MOLDAU_TRACE_SAMPLE_RATIO: "2" });
  expect(await exited).toEqual([1, null]);
  expect(output.stderr).toMatch(/^moldau-rest: moldau.trace.sample.ratio: /);
});
