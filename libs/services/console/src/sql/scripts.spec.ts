// Scripts between two HTTP servers: one with the console's route, and one that stands in for the SQL server.
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { type ParsedScript, type ParsedStatement, RESULT_ROWS_MAX, type ScriptEvent } from "@moldau/console-api";
import { permutationsOf } from "@moldau/e2e-support";
import { ServiceClient } from "../service-client";
import { Scripts } from "./scripts";

const servers: Server[] = [];
const requests: { path: string | undefined; authorization: string | undefined; body: unknown }[] = [];
let respond: (response: ServerResponse, path: string | undefined) => void;
let url: string;
/** The response of the server's parser. Undefined for a server without that route. */
let parsed: ParsedScript | undefined;
let whyCannotRun: string | undefined;

async function serve(handle: (request: IncomingMessage, response: ServerResponse) => Promise<void>): Promise<string> {
  const server = createServer((request, response) => void handle(request, response)).listen(0, "127.0.0.1");
  servers.push(server);
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

beforeAll(async () => {
  const sqlUrl = await serve(async (request, response) => {
    if (request.url === "/prefix/statements/parse")
      return void response.writeHead(parsed ? 200 : 404).end(JSON.stringify(parsed ?? { message: "Not Found" }));
    requests.push({ path: request.url, authorization: request.headers.authorization, body: await json(request) });
    respond(response, request.url);
  });
  const sql = new ServiceClient({
    title: "SQL server",
    key: "KEY",
    url: `${sqlUrl}/prefix/`,
    authorization: "Bearer a",
    tls: undefined,
  });
  const scripts = new Scripts();
  url = await serve(async (request, response) =>
    scripts.stream({
      ctx: { sql, whyCannotRun },
      input: await json(request),
      response,
      confirmSession: () => Promise.resolve(),
    }),
  );
});
beforeEach(() => {
  requests.splice(0);
  whyCannotRun = undefined;
});
afterAll(() => servers.forEach((server) => server.close().closeAllConnections()));

const start = (script: string, signal?: AbortSignal) =>
  fetch(url, { method: "POST", body: JSON.stringify({ script, offsetReset: "latest" }), signal });

async function run(script: string): Promise<ScriptEvent[]> {
  const lines = (await (await start(script)).text()).trim().split("\n");
  return lines.map((line) => JSON.parse(line) as ScriptEvent).filter(({ type }) => type !== "heartbeat");
}

const statement = (ksql: string, kind: string, more?: Partial<ParsedStatement>): ParsedStatement => ({
  at: { start: 0, end: ksql.length },
  ksql,
  kind,
  ...more,
});
const PULL = statement("SELECT * FROM s", "query", { isPush: false });
const PUSH = statement("SELECT * FROM s EMIT CHANGES;", "query", { isPush: true });
const DROP = statement("DROP STREAM s;", "drop");
const SHOW = statement("SHOW VARIABLES;", "show");

function runParsed(...statements: ParsedStatement[]): Promise<ScriptEvent[]> {
  parsed = { statements };
  return run(statements.map(({ ksql }) => ksql).join(" "));
}

const header = (schema: string) => `${JSON.stringify({ header: { schema } })}\n`;
const rowsOf = (events: ScriptEvent[]) => events.flatMap((event) => (event.type === "rows" ? event.rows : []));

it("passes the user's credentials, properties, variables and the last command on to each statement", async () => {
  const status = { "@type": "currentStatus", commandSequenceNumber: 7, commandStatus: { message: "Dropped." } };
  respond = (response, path) =>
    void response.end(path === "/prefix/ksql" ? JSON.stringify([status]) : header("`A` INT"));
  const events = await runParsed(
    statement("SET 'auto.offset.reset' = 'earliest';", "set", {
      setting: { name: "auto.offset.reset", value: "earliest" },
    }),
    statement("DEFINE s = 'b';", "define", { setting: { name: "S", value: "b" } }),
    SHOW,
    PULL,
  );
  expect(events.map(({ type }) => type)).toEqual(["statement", "message", "statement", "columns", "end"]);
  expect(requests.at(-2)).toMatchObject({ body: { sessionVariables: { S: "b" } } });
  expect(requests.at(-1)).toMatchObject({
    path: "/prefix/query",
    authorization: "Bearer a",
    body: {
      ksql: "SELECT * FROM s;",
      streamsProperties: { "auto.offset.reset": "earliest" },
      commandSequenceNumber: 7,
    },
  });
});

it("runs nothing if a statement has a syntax error, and marks the word", async () => {
  const ksql = "SHOW\r\n STRAMS;";
  const script = `${DROP.ksql} ${ksql}`;
  const position = { line: 2, column: 2, excerpt: " STRAMS;\n ^^^^^^" };
  const message = `line 2:2: Syntax error.\n${position.excerpt}`;
  parsed = {
    statements: [DROP],
    error: { at: { start: DROP.ksql.length + 1, end: script.length }, ksql, message, position },
  };
  const at = { start: script.length - 7, end: script.length - 1 };
  expect(await run(script)).toEqual([{ type: "error", text: "Syntax error.", at }]);
  expect(requests).toEqual([]);
});

it("runs nothing in a read-only console if a statement changes something", async () => {
  whyCannotRun = "this console is read-only";
  expect(await runParsed(SHOW, DROP)).toEqual([{ type: "error", text: whyCannotRun }]);
  expect(requests).toEqual([]);
});

it("names the remedy if the server cannot parse scripts", async () => {
  parsed = undefined;
  expect(await run(SHOW.ksql)).toEqual([{ type: "error", text: expect.stringContaining("Upgrade it") as string }]);
});

it("keeps all digits, and identifies the rows of a changing table by their key", async () => {
  respond = (response) => {
    response
      .setHeader("moldau-key-columns", "[0]")
      .write(header("`K,` BIGINT KEY, `V` STRUCT<`A` DECIMAL(4, 2), `B` INT>"));
    response.write(
      '{"row":{"columns":[9007199254740993,{"A":1.50}]}}\n{"row":{"columns":[2,null],"tombstone":true}}\n',
    );
    response.end('{"errorMessage":{"message":"The topic was deleted."}}\n');
  };
  const events = await runParsed(PUSH);
  expect(events[1]).toEqual({
    type: "columns",
    kind: "table",
    columns: [
      { name: "K,", type: "BIGINT KEY" },
      { name: "V", type: "STRUCT<`A` DECIMAL(4, 2), `B` INT>" },
    ],
  });
  expect(rowsOf(events)).toEqual([
    { id: "[9007199254740993]", cells: ["9007199254740993", '{"A":1.50}'] },
    { id: "[2]", cells: ["2", null], isDeleted: true },
  ]);
  expect(events.at(-1)).toEqual({ type: "error", text: "The topic was deleted." });
});

it("ends a long pull query with a warning, and sends only the last rows of a fast push query", async () => {
  const rows = Array.from({ length: 2_000 }, (_, i) => `{"row":{"columns":[${i}]}}\n`);
  respond = (response) => void response.end(header("`A` INT") + rows.join(""));
  const pulled = await runParsed(PULL);
  expect([rowsOf(pulled).length, pulled.at(-2)!.type]).toEqual([RESULT_ROWS_MAX, "warning"]);
  const pushed = (await runParsed(PUSH)).filter((event) => event.type === "rows");
  expect(pushed.reduce((sum, { count }) => sum + count, 0)).toBe(rows.length);
  expect(Math.max(...pushed.map(({ rows }) => rows.length))).toBe(RESULT_ROWS_MAX);
  expect(rowsOf(pushed).at(-1)!.cells).toEqual(["1999"]);
});

it("passes on the parts of a live query's response in every order, up to an error", async () => {
  const lines = {
    columns: header("`A` INT"),
    rows: '{"row":{"columns":[1]}}\n',
    warning: '{"warning":"A record was skipped."}\n',
    error: '{"errorMessage":{"message":"The topic was deleted."}}\n',
  };
  for (const order of permutationsOf(Object.keys(lines) as (keyof typeof lines)[])) {
    respond = (response) => void response.end(order.map((name) => lines[name]).join(""));
    const events = await runParsed(PUSH);
    expect(events.map(({ type }) => type)).toEqual(["statement", ...order.slice(0, order.indexOf("error") + 1)]);
    expect(events.at(-1)).toEqual({ type: "error", text: "The topic was deleted." });
  }
});

it("closes the query and skips the rest of the script when the browser has gone", async () => {
  const browser = new AbortController();
  const closed = new Promise((resolve) => {
    respond = (response) => {
      response.once("close", resolve).write(header("`A` INT"));
      browser.abort();
    };
  });
  parsed = { statements: [PUSH, DROP] };
  await start(`${PUSH.ksql} ${DROP.ksql}`, browser.signal).catch(() => undefined);
  await closed;
  expect(requests.map(({ path }) => path)).toEqual(["/prefix/query"]);
});

it.each([
  [401, '{"message":"no"}', "rejected the credentials"],
  [302, "", "status 302; check KEY"],
  [200, "<html>", "not JSON; check KEY"],
])("explains a response with status %i and the body %j", async (status, body, expected) => {
  respond = (response) => void response.writeHead(status).end(body);
  expect((await runParsed(SHOW)).at(-1)).toEqual({
    type: "error",
    text: expect.stringContaining(expected) as string,
  });
});
