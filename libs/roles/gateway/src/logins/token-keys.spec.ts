import { generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { until } from "@moldau/e2e-support";
import { readToken, type SignedToken } from "@moldau/sasl";
import { systemClock } from "@moldau/timers";
import { keyUrl, TokenKeys } from "./token-keys";

const encode = (value: unknown) => Buffer.from(JSON.stringify(value)).toString("base64url");
const pair = () => generateKeyPairSync("ec", { namedCurve: "P-256" });

/** Only a test that expects this limit to pass sets a shorter one. */
const LOGIN_WAIT_MS = 60_000;

let provider: Server;
let requests: number;
let answer: { status: number; text: string };
/** The provider responds after it. */
let delay: Promise<void> | undefined;
let keys: TokenKeys;
const warnings: object[] = [];
const clock = { ms: 0 };

function publish(pairs: Record<string, { publicKey: KeyObject }>): void {
  const found = Object.entries(pairs).map(([kid, { publicKey }]) => ({ ...publicKey.export({ format: "jwk" }), kid }));
  answer = { status: 200, text: JSON.stringify({ keys: found }) };
}

function tokenOf(kid: string, { privateKey }: { privateKey: KeyObject }): SignedToken {
  const signed = `${encode({ alg: "ES256", kid })}.${encode({})}`;
  const signature = sign("sha256", Buffer.from(signed), { key: privateKey, dsaEncoding: "ieee-p1363" });
  return readToken(`${signed}.${signature.toString("base64url")}`) as SignedToken;
}

function open(loginWaitMs = LOGIN_WAIT_MS, refreshMs = 3_600_000): TokenKeys {
  const { port } = provider.address() as AddressInfo;
  return (keys = new TokenKeys({
    url: new URL(`http://127.0.0.1:${port}/keys`),
    refreshMs,
    retryMs: 5,
    retryMsMax: 20,
    loginWaitMs,
    clock: { ...systemClock, nowMs: () => clock.ms, monotonicMs: () => clock.ms },
    log: { warn: (fields) => void warnings.push(fields) },
  }));
}

beforeEach(async () => {
  requests = 0;
  delay = undefined;
  warnings.length = 0;
  provider = createServer((_request, response) => {
    requests++;
    const headers = answer.status === 302 ? { location: "/other" } : {};
    void Promise.resolve(delay).then(() => response.writeHead(answer.status, headers).end(answer.text));
  }).listen(0, "127.0.0.1");
  await once(provider, "listening");
});
afterEach(async () => {
  keys.stop();
  provider.closeAllConnections();
  await new Promise((resolve) => provider.close(resolve));
});

it("fetches a provider's keys once, and again when a token names a new one", async () => {
  const [first, second] = [pair(), pair()];
  publish({ first });
  open();
  expect(await keys.hasSigned(tokenOf("first", first))).toBe(true);
  expect(await keys.hasSigned(tokenOf("first", second))).toBe(false);
  expect(requests).toBe(1);
  publish({ first, second });
  // Anybody can invent names of keys.
  expect(await keys.hasSigned(tokenOf("second", second))).toBe(false);
  expect(requests).toBe(1);
  clock.ms += 10_000;
  expect(await keys.hasSigned(tokenOf("second", second))).toBe(true);
  expect(requests).toBe(2);
});

it.each([
  ["an error", { status: 500, text: "" }, /500/],
  ["a redirect", { status: 302, text: "" }, /redirect/],
  ["something else", { status: 200, text: "{}" }, /not a JSON web key set/],
  ["too much", { status: 200, text: " ".repeat(1024 * 1024 + 1) }, /more than 1048576 bytes/],
])("after %s it tries again; until then nobody is refused", async (_what, wrong, reason) => {
  const only = pair();
  answer = wrong;
  open(200);
  await expect(keys.hasSigned(tokenOf("only", only))).rejects.toThrow("could not be fetched yet");
  await until(() => warnings.length > 0);
  expect(warnings[0]).toMatchObject({ reason: expect.stringMatching(reason) as string });
  publish({ only });
  await until(() => keys.hasSigned(tokenOf("only", only)).catch(() => false));
});

it("a new key is not rejected while the provider is slow or down, and known keys keep working", async () => {
  const [first, second] = [pair(), pair()];
  publish({ first });
  open(20);
  await until(() => keys.hasSigned(tokenOf("first", first)).catch(() => false));
  let respond!: () => void;
  delay = new Promise((resolve) => (respond = resolve));
  clock.ms += 10_000;
  await expect(keys.hasSigned(tokenOf("second", second))).rejects.toThrow("names a new key");
  answer = { status: 503, text: "" };
  respond();
  await until(() => warnings.length > 0);
  await expect(keys.hasSigned(tokenOf("second", second))).rejects.toThrow("names a new key");
  expect(await keys.hasSigned(tokenOf("first", first))).toBe(true);
  publish({ second });
  await until(() => keys.hasSigned(tokenOf("second", second)).catch(() => false));
});

it("the last key can be withdrawn", async () => {
  const only = pair();
  publish({ only });
  open(LOGIN_WAIT_MS, 50);
  expect(await keys.hasSigned(tokenOf("only", only))).toBe(true);
  publish({});
  await until(async () => !(await keys.hasSigned(tokenOf("only", only)).catch(() => true)));
});

it("ends a pending fetch when it is stopped, and logs nothing", async () => {
  publish({ only: pair() });
  delay = new Promise(() => undefined);
  open();
  const [request] = (await once(provider, "request")) as [IncomingMessage];
  const closed = once(request.socket, "close");
  keys.stop();
  await closed;
  expect(warnings).toEqual([]);
});

it("keys come from encrypted connections, files, or this machine", () => {
  keys = open();
  for (const text of ["https://idp.example/keys", "file:///keys.json", "http://localhost:8080/", "http://[::1]/"]) {
    expect(keyUrl(text, undefined).href).toBe(text);
  }
  for (const text of ["http://idp.example/keys", "http://127.evil.example/", "ftp://a/b", "keys.json"]) {
    expect(() => keyUrl(text, undefined)).toThrow(/must begin with https/);
  }
  expect(keyUrl("https://a/", ["https://a/"]).href).toBe("https://a/");
  expect(() => keyUrl("https://b/", ["https://a/"])).toThrow(/not among the allowed.urls/);
});
