// A cluster of four programs, each with an admin port of its own.
import { createServer } from "node:http";
import { createAdmin, createProducer } from "@moldau/client";
import type { Failure, Reads, SearchProgress } from "@moldau/console-api";
import { freePorts, until } from "../../support/cluster";
import { post, start, statusOf, stopPrograms } from "./programs";

let bootstrap: string[];
const consoles: Record<string, string> = {};

/** Stands in for a SQL server, which the console asks to parse a script. */
const sqlPaths: (string | undefined)[] = [];
const sqlServer = createServer((request, response) => {
  sqlPaths.push(request.url);
  const statements = [
    { at: { start: 0, end: 12 }, ksql: "SHOW TOPICS;", kind: "show" },
    { at: { start: 13, end: 27 }, ksql: "DROP STREAM a;", kind: "drop" },
  ];
  response.setHeader("content-type", "application/json").end(JSON.stringify({ statements }));
});

async function freeAddresses(count: number): Promise<string[]> {
  return (await freePorts(count)).map((port) => `127.0.0.1:${port}`);
}

async function read<Name extends keyof Reads>(app: string, name: Name, query = "") {
  return (await (await fetch(`${consoles[app]}api/${name}?${query}`)).json()) as Reads[Name]["response"] &
    Partial<Failure>;
}

beforeAll(async () => {
  const [quorum, kafka, sql, ...free] = await freeAddresses(10);
  sqlServer.listen(Number(sql!.split(":")[1]), "127.0.0.1").unref();
  bootstrap = [kafka!];
  const nodes = {
    controller: [`listeners=RPC://${quorum}`],
    standalone: ["process.roles=broker,gateway", `listeners=PLAINTEXT://${kafka},RPC://${free.pop()}`],
    coordinator: [`listeners=RPC://${free.pop()}`, `moldau.console.sql.url=http://${sql}`],
    broker: [`listeners=RPC://${free.pop()}`, "moldau.console.access=network"],
  };
  for (const [i, [app, own]] of Object.entries(nodes).entries()) {
    const admin = free.pop();
    consoles[app] = `http://${admin}/console/`;
    const settings = [
      ...own,
      `node.id=${i + 1}`,
      `controller.quorum.voters=1@${quorum}`,
      `moldau.admin.listener=${admin}`,
    ];
    const program = start(app, (data) => [
      ...(app === "standalone" ? ["server"] : []),
      ...[...settings, `log.dirs=${data}`].flatMap((setting) => ["-o", setting]),
    ]);
    await until(`${app} is ready`, async () => {
      if (program.exit !== undefined) throw new Error(`${app} has ended: ${program.output}`);
      return (await statusOf(`http://${admin}/readyz`).catch(() => undefined)) === 200;
    });
    if (app !== "coordinator") continue;
    // Before the second broker is there, which clients cannot reach.
    const producer = createProducer({ bootstrap });
    await producer.sendAll(["green tea", "coffee", "Black Tea"].map((value) => ({ topic: "orders", value })));
    await producer.close();
  }
}, 120_000);

afterAll(async () => {
  await stopPrograms();
  sqlServer.close();
}, 60_000);

it.each(["controller", "standalone", "coordinator"])(
  "the console of the %s program shows the whole cluster",
  async (app) => {
    const page = await fetch(new URL("/", consoles[app]), { headers: { accept: "text/html" } });
    expect([page.url, page.headers.get("content-security-policy")]).toEqual([
      consoles[app],
      expect.stringContaining("default-src 'none'"),
    ]);
    expect(await statusOf(`${consoles[app]}main.js`)).toBe(200);
    const { rows } = await read(app, "nodes");
    expect(rows.map(({ roles, process }) => [roles.join(), process !== null])).toEqual([
      ["controller", true],
      ["broker,gateway", true],
      ["coordinator", true],
      ["broker", true],
    ]);
    const [topic] = (await read(app, "topics")).rows;
    expect(topic).toMatchObject({ name: "orders", records: 3 });
    expect(topic!.load!.sizeBytes).toBeGreaterThan(0);
  },
);

it("finds the end of a partition that is named twice, as one that a group has both committed and assigned", async () => {
  const admin = createAdmin({ bootstrap });
  const at = { topic: "orders", partition: 0 };
  expect([...(await admin.listOffsets([at, at], "latest").finally(() => admin.close()))]).toEqual([["orders-0", 3]]);
});

it("searches", async () => {
  const answer = await post(`${consoles.controller}api/search`, {
    topic: "orders",
    text: "tea",
    order: "newest",
    limit: 10,
  });
  const lines = (await answer.text())
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as SearchProgress);
  expect(lines.flatMap(({ records }) => records.map(({ value }) => value.text))).toEqual(["Black Tea", "green tea"]);
  expect(lines.at(-1)!.rest).toEqual([]);
});

it.each([
  "produce",
  "replay",
  "delete-topic",
  "register-schema",
  "reset",
  "job",
  "schedule",
  "all-jobs",
  "config",
  "quota",
  "user",
  "add-acl",
  "remove-acl",
])("refuses %s by default", async (name) => {
  const answer = await post(`${consoles.standalone}api/${name}`, {});
  expect([answer.status, await answer.text()]).toEqual([403, expect.stringContaining("moldau.console.writes=true")]);
});

it("rejects a script with a change in a read-only console", async () => {
  const response = await post(`${consoles.coordinator}api/sql`, {
    script: "SHOW TOPICS; DROP STREAM a;",
    offsetReset: "latest",
  });
  expect(await response.text()).toMatch(/^{"type":"error","text":"this console is read-only/);
  expect(sqlPaths).not.toContain("/ksql");
});

it.each(["validate-connector", "dry-run-connector", "save-connector", "control-connector"])(
  "rejects %s in a read-only console",
  async (name) => {
    const response = await post(`${consoles.standalone}api/${name}`, {});
    expect([response.status, await response.text()]).toEqual([403, expect.stringContaining("read-only")]);
  },
);

it("is not opened to the network without logins", async () => {
  expect((await read("broker", "nodes")).message).toContain("needs a SASL listener");
});

it("refuses other sites, forms, and files that are not its own", async () => {
  const url = consoles.standalone!;
  expect(await statusOf(url, { host: "other.example" })).toBe(403);
  expect(await statusOf(`${url}api/topics`, { origin: "http://127.0.0.1:1" })).toBe(403);
  expect((await post(`${url}api/search`, {}, { "content-type": "text/plain" })).status).toBe(415);
  expect(await statusOf(`${url}..%2fconsole.cjs`)).toBe(404);
});

it.each([
  ["topics", "size=100000", "size must be an integer from 1 to 100"],
  ["topics", "sort=age", "sort must be one of"],
  ["topic", "topic=absent", "unknown topic"],
  ["record", "topic=orders&partition=1&offset=0", "partition must be"],
  ["record", "topic=orders&partition=0&offset=99", "no record at offset 99"],
  ["subjects", "", "moldau.console.schema.registry.url"],
  ["queries", "", "moldau.console.sql.url"],
  ["connectors", "", "moldau.console.connect.url"],
  ["connector", "name=..", "name must be a name other than"],
  ["acls", "", "authorizer.class.name"],
] as const)("explains what is wrong with %s?%s", async (name, query, expected) => {
  expect((await read("standalone", name, query)).message).toContain(expected);
});
