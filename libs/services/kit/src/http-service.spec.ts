import { once } from "node:events";
import { type IncomingMessage, type OutgoingHttpHeaders, request } from "node:http";
import { Attempts } from "./attempts";
import { claimOf } from "./authorization-header";
import {
  createForwarder,
  createHandler,
  type Forwarder,
  HttpError,
  isForwarded,
  listen,
  type Listener,
  readBody,
  readJson,
  rejectCrossSiteRequests,
  type Route,
} from "./index";

let listener: Listener;
let forwarder: Forwarder;

const routes: Route[] = [
  { method: "GET", path: "/names/:name", handle: ({ params, query }) => [params.name, query.get("q")] },
  { method: "POST", path: "/json::echo", handle: (call) => readJson(call.request, 100) },
  { method: "GET", path: "/refused", handle: () => Promise.reject(new HttpError(40403, "gone")) },
  { method: "GET", path: "/broken", handle: () => Promise.reject(new Error("broken")) },
  {
    method: "POST",
    path: "/forwarded",
    async handle(call) {
      const body = await readBody(call.request, 100);
      if (!isForwarded(call.request)) return forwarder.forward(call, { to: listener.url, body });
      if (body.length === 0) call.response.destroy();
      return [body.toString(), call.request.headers.authorization, call.request.headers.cookie];
    },
  },
];

beforeAll(async () => {
  const handle = createHandler({
    routes,
    before: (asked) => rejectCrossSiteRequests(asked, { names: ["proxy.example"] }),
  });
  listener = await listen({ host: "127.0.0.1", port: 0, handle });
  forwarder = await createForwarder();
});
afterAll(async () => {
  forwarder.close();
  await listener.close();
});

async function ask(line: string, body?: string | Buffer, headers: OutgoingHttpHeaders = {}): Promise<string> {
  const [method, path] = line.split(" ");
  const sent = request(listener.url, { method, path, headers, agent: false }).end(body);
  const [answer] = (await once(sent, "response")) as [IncomingMessage];
  return `${answer.statusCode} ${(await readBody(answer, Infinity)).toString()}`;
}

it.each([
  ["GET /names/a%2Fb%25;c/?q=1%262", '200 ["a/b%;c","1&2"]'],
  [`GET /names/${"n".repeat(300)}`, "200 "],
  ["GET /names/%zz", "400 "],
  ["GET /other", '404 {"error_code":404'],
  ["DELETE /names/a", '405 {"error_code":405'],
  ["POST /json:echo", "204 "],
  ["GET /refused", '404 {"error_code":40403,"message":"gone"}'],
  ["GET /broken", '500 {"error_code":500,"message":"broken"}'],
])("answers request %#", async (line, expected) => {
  expect(await ask(line)).toContain(expected);
});

it("reads JSON as Windows writes it, and rejects damaged or oversized bodies", async () => {
  expect(await ask("POST /json:echo", '\ufeff["ä"]\r\n')).toBe('200 ["ä"]');
  expect(await ask("POST /json:echo", Buffer.from('\ufeff["ä"]', "utf16le"))).toBe('200 ["ä"]');
  expect(await ask("POST /json:echo", Buffer.from('["ä"]', "latin1"))).toMatch(/^400 .*not JSON/);
  expect(await ask("POST /json:echo", "1".repeat(101))).toMatch(/^413/);
  expect(await ask("POST /json:echo", "1".repeat(101), { "transfer-encoding": "chunked" })).toMatch(/^413/);
});

it.each([
  [{ host: "other.example" }, "403"],
  [{ origin: "https://other.example" }, "403"],
  [{ "sec-fetch-site": "cross-site", "sec-fetch-dest": "image" }, "403"],
  [{ host: "proxy.example", origin: "https://proxy.example" }, "200"],
])("responds to a browser's %j with %s", async (headers, status) => {
  expect((await ask("GET /names/a", undefined, headers)).slice(0, 3)).toBe(status);
});

it("forwards the body and credentials but no cookies, and reports a node that does not respond", async () => {
  expect(await ask("POST /forwarded", "x", { authorization: "Basic e", cookie: "c" })).toBe('200 ["x","Basic e",null]');
  expect(await ask("POST /forwarded")).toMatch(/^502 .*cannot forward/);
});

it("reads Basic and Bearer", () => {
  const basic = (text: string) => claimOf(`Basic ${Buffer.from(text).toString("base64")}`, "sub");
  expect(basic("zoë:a:b")?.candidates[0]).toMatchObject({ username: "zoë", password: "a:b" });
  expect([basic("ann"), basic("ann\0bob:secret"), claimOf("Bearer opaque", "sub")].filter(Boolean)).toEqual([]);
  const token = `e30.${Buffer.from('{"sub":"1","name":"ann","exp":7}').toString("base64url")}.`;
  expect(claimOf(`bearer ${token}`, "name")).toMatchObject({ user: "ann", expiresAtMs: 7000 });
});

it("limits attempts for a minute, without those that were taken back", () => {
  const attempts = new Attempts(2);
  attempts.count("a", 0)();
  attempts.count("a", 0);
  expect(attempts.waitMs("a", 0)).toBe(0);
  attempts.count("a", 0);
  expect([attempts.waitMs("a", 1000), attempts.waitMs("b", 1000), attempts.waitMs("a", 60_000)]).toEqual([
    59_000, 0, 0,
  ]);
});
