import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { run } from "../run";
import { FakeCluster } from "../testing/fake-cluster";
import { fakeTerminal } from "../testing/fake-terminal";

const entry = { state: "RUNNING", worker_id: "w:8083" };
const trace = "The table is missing. Create it.\n\tat put";
const status = { name: "a b", type: "sink", connector: entry, tasks: [{ ...entry, id: 0, state: "FAILED", trace }] };
const info = { config: { name: "a b", password: "[hidden]" } };
const statistics = {
  lag_seconds: 1.25,
  records_per_second: 40,
  last_error: {
    message: "Bad value",
    timestamp: 0,
    record: { topic: "t", partition: 0, offset: 7, excerpt: "\u001b[2J" },
  },
  tasks: [{ records: 5 }],
};
const responses: Record<string, unknown> = {
  "GET /connectors?expand=status&expand=info&expand=statistics": { "a b": { status, info, statistics } },
  "POST /connectors": info,
  "PUT /connector-plugins/Copy/config/validate": {
    configs: [{ value: { name: "tpics", errors: [], warnings: ["tpics is unknown."] } }],
  },
  "PUT /connector-plugins/Bad/config/validate": {
    configs: [
      { value: { name: "port", errors: ["It must be a number."] } },
      { value: { name: "password", errors: ["password: cannot resolve it"] } },
    ],
  },
  "GET /connectors/a%20b": info,
  "GET /connectors/a%20b/status": status,
  "GET /connectors/a%20b/statistics": statistics,
  "PATCH /connectors/a%20b/offsets": { message: "Altered" },
};
const bodies: string[] = [];
const server = createServer((request, response) => {
  if (request.url === "/connectors/reset") return void request.destroy();
  void text(request).then((body) => {
    if (body !== "") bodies.push(body);
    const found = responses[`${request.method} ${request.url}`];
    response.writeHead(found ? 200 : 404).end(JSON.stringify(found ?? { message: "Unknown connector" }));
  });
});

async function moldau(args: string[], stdin = "") {
  const env = { MOLDAU_CONNECT: `127.0.0.1:${(server.address() as AddressInfo).port}` };
  const terminal = fakeTerminal(new FakeCluster(), { env, stdin });
  const exitCode = await run(["connect", ...args], terminal);
  return { exitCode, out: terminal.out().toString(), err: terminal.err() };
}

beforeAll(() => once(server.listen(0, "127.0.0.1"), "listening"));
afterAll(() => void server.close());

it("lists a connector with a failed task as failed", async () => {
  expect((await moldau(["list"])).out).toMatch(/^a b +sink +FAILED +0\/1 +1\.3 +40$/m);
});

it("shows the cause and the last error's record, without control characters", async () => {
  const { out } = await moldau(["show", "a b"]);
  expect(out).toContain("FAILED: The table is missing. Create it.\n");
  expect(out).toContain("Bad value (record t/0/7:  [2J)");
});

it("prints the warnings about a new connector, and exits with status 1 if it fails", async () => {
  const { exitCode, err } = await moldau(["create", "-", "--name", "a b", "-c", "topics=t"], "connector.class=Copy");
  expect(JSON.parse(bodies.pop()!)).toEqual({
    name: "a b",
    config: { name: "a b", "connector.class": "Copy", topics: "t" },
  });
  expect([exitCode, err]).toEqual([
    1,
    "warning: tpics is unknown.\nmoldau: Created connector a b, but it has failed: The table is missing. Create it.\n",
  ]);
});

it("names the key of each error once", async () => {
  const { err } = await moldau(["create", "--name", "a b", "-c", "connector.class=Bad"]);
  expect(err).toBe("moldau: the configuration is invalid: port: It must be a number. password: cannot resolve it\n");
});

it("suggests TLS if the worker closes a plain connection", async () => {
  expect((await moldau(["show", "reset"])).err).toContain("if it uses TLS, pass --command-config");
});

it("sends offsets with all their digits", async () => {
  const offsets = '{"offsets": [{"partition": {}, "offset": {"lsn": 9007199254740993}}]}';
  expect((await moldau(["offsets", "a b", "--set", "-"], offsets)).out).toBe("Altered\n");
  expect(bodies.pop()).toBe(offsets);
});

it("prints the worker's error", async () => {
  expect(await moldau(["pause", "other"])).toEqual({ exitCode: 1, out: "", err: "moldau: Unknown connector\n" });
});
