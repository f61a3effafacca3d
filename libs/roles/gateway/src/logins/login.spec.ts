import * as fc from "fast-check";
import { KafkaError } from "@moldau/base";
import { apis, ApiKey, Reader, readResponseHeader, UNLIMITED, Writer, writeRequestHeader } from "@moldau/protocol";
import { type Account, oauthServer, plainServer, refused, type SaslServer } from "@moldau/sasl";
import type { ResponseFrame } from "../requests/call";
import { Login, type LoginRules, type Reply, SessionEnded, UnexpectedRequest } from "./login";

const ACCOUNTS = new Map([
  ["alice", "a"],
  ["bob", "b"],
]);

/** A connection at a listener with PLAIN and OAUTHBEARER. */
function connect({ maxSessionMs = 0, expiresAtMs }: { maxSessionMs?: number; expiresAtMs?: number } = {}) {
  const clock = { ms: 1_000_000 };
  const begin = (mechanism: string): SaslServer =>
    mechanism === "PLAIN"
      ? plainServer((user, password) => (ACCOUNTS.get(user) === password ? undefined : "wrong password"))
      : oauthServer((token) =>
          Promise.resolve<Account | ReturnType<typeof refused>>(
            token === "good" ? { user: "alice", expiresAtMs } : refused("expired", "alice"),
          ),
        );
  const rules: LoginRules = {
    mechanisms: ["PLAIN", "OAUTHBEARER"],
    begin,
    rejectionOf: (mechanism) => (mechanism === "CRAM-MD5" ? "CRAM-MD5 is not supported" : undefined),
    maxSessionMs: () => maxSessionMs,
    answerVersions: ({ client }) => {
      client.softwareName = "spec";
      return [Buffer.from("versions")];
    },
    budgetOf: () => UNLIMITED,
    nowMs: () => clock.ms,
    monotonicMs: () => clock.ms,
  };
  const login = new Login(rules, { port: 1 }, "127.0.0.1");
  const frame = (apiKey: number, version: number, message: object = {}) => {
    const writer = new Writer();
    writeRequestHeader(writer, { apiKey, apiVersion: version, correlationId: 5, clientId: "spec" });
    apis.get(apiKey)!.writeRequest(writer, message, version);
    return writer.toBytes();
  };
  const read = <T>(apiKey: number, version: number, answer: ResponseFrame): T => {
    const reader = new Reader(Buffer.concat(answer as Uint8Array[]));
    expect(readResponseHeader(reader, apiKey, version).correlationId).toBe(5);
    return apis.get(apiKey)!.readResponse(reader, version) as T;
  };
  const shakeHands = async (mechanism = "PLAIN", version = 1) => {
    const reply = await login.receive(frame(ApiKey.SaslHandshake, version, { mechanism }));
    return { ...reply, told: read<object>(ApiKey.SaslHandshake, version, reply.answer) };
  };
  const authenticate = async (token: string, version = 2) => {
    const reply = await login.receive(frame(ApiKey.SaslAuthenticate, version, { authBytes: Buffer.from(token) }));
    return { ...reply, told: read<{ sessionLifetimeMs: number }>(ApiKey.SaslAuthenticate, version, reply.answer) };
  };
  const metadata = () => frame(ApiKey.Metadata, 12, { topics: null });
  return { login, clock, frame, shakeHands, authenticate, metadata };
}

describe("a client", () => {
  it("asks for versions, shakes hands, logs in, and is served", async () => {
    const { login, frame, shakeHands, authenticate, metadata } = connect();
    expect(login.admits(metadata())).toBe(false);
    await login.receive(frame(ApiKey.ApiVersions, 4, { clientSoftwareName: "a", clientSoftwareVersion: "1" }));
    expect((await shakeHands()).told).toEqual({ errorCode: 0, mechanisms: ["PLAIN", "OAUTHBEARER"] });
    const { told, entered, ends } = await authenticate("\0alice\0a");
    expect(told).toMatchObject({ errorCode: 0, errorMessage: null, sessionLifetimeMs: 0 });
    expect(entered).toMatchObject({ account: { user: "alice" }, mechanism: "PLAIN", knowsSessions: true });
    expect(ends).toBeUndefined();
    expect(login.admits(metadata())).toBe(true);
  });

  it("asks again after a version that is not served", async () => {
    const { login, frame, shakeHands } = connect();
    const unknown = Uint8Array.from(
      frame(ApiKey.ApiVersions, 4, { clientSoftwareName: "a", clientSoftwareVersion: "1" }),
    );
    unknown[3] = 99;
    const { answer } = await login.receive(unknown);
    const reader = new Reader(Buffer.concat(answer as Uint8Array[]), 4);
    expect(apis.get(ApiKey.ApiVersions)!.readResponse(reader, 0)).toMatchObject({
      errorCode: KafkaError.UNSUPPORTED_VERSION,
      apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 5 }],
    });
    await login.receive(frame(ApiKey.ApiVersions, 0));
    expect((await shakeHands()).told).toMatchObject({ errorCode: 0 });
  });

  it("sends tokens without headers after an old handshake", async () => {
    const { login, shakeHands, metadata } = connect();
    await shakeHands("PLAIN", 0);
    const { answer, entered } = await login.receive(Buffer.from("\0alice\0a"));
    expect(answer).toEqual([new Uint8Array(0)]);
    expect(entered).toMatchObject({ knowsSessions: false });
    expect(login.admits(metadata())).toBe(true);
  });

  it("learns only that its login is wrong; the operator learns why", async () => {
    const { login, shakeHands, authenticate } = connect();
    await shakeHands();
    const { told, ends, refused: refusal } = await authenticate("\0alice\0x");
    expect(told).toMatchObject({
      errorCode: KafkaError.SASL_AUTHENTICATION_FAILED,
      errorMessage: "authentication failed: the username or password is wrong (PLAIN)",
    });
    expect(ends).toBe(true);
    expect(refusal).toEqual({ state: "refused", user: "alice", reason: "wrong password" });
    await expect(authenticate("\0alice\0a")).rejects.toThrow("a request after failing to authenticate");
    expect(login.admits(Buffer.alloc(4))).toBe(false);
  });

  it("gets no answer to a wrong login after an old handshake", async () => {
    const { login, shakeHands } = connect();
    await shakeHands("PLAIN", 0);
    expect(await login.receive(Buffer.from("\0alice\0x"))).toMatchObject({ answer: null, ends: true });
  });

  it("that asks for a mechanism that does not exist gets the list", async () => {
    const { told, ends, refused: refusal } = await connect().shakeHands("GSSAPI");
    expect(told).toEqual({ errorCode: KafkaError.UNSUPPORTED_SASL_MECHANISM, mechanisms: ["PLAIN", "OAUTHBEARER"] });
    expect(ends).toBe(true);
    expect(refusal?.reason).toBe(
      "the client requested GSSAPI (Kerberos), which Moldau does not support; set sasl.mechanism to one of PLAIN, OAUTHBEARER",
    );
  });

  it("of an enabled mechanism that cannot be served gets the reason", async () => {
    const { shakeHands, authenticate } = connect();
    await shakeHands("CRAM-MD5");
    const errorMessage = "authentication failed: CRAM-MD5 is not supported (CRAM-MD5)";
    expect(await authenticate("\0alice\0secret")).toMatchObject({ told: { errorMessage }, ends: true });
  });

  it("whose token is refused has one more round, and the operator is told before it", async () => {
    const { shakeHands, authenticate } = connect();
    await shakeHands("OAUTHBEARER");
    const first = await authenticate("n,,\x01auth=Bearer bad\x01\x01");
    expect(first.told).toMatchObject({ errorCode: 0, authBytes: Buffer.from('{"status":"invalid_token"}') });
    expect(first).toMatchObject({ refused: { reason: "expired" } });
    expect(first.ends).toBeUndefined();
    const last = await authenticate("\x01");
    expect(last.told).toMatchObject({ errorCode: KafkaError.SASL_AUTHENTICATION_FAILED });
    expect(last.ends).toBe(true);
    expect(last.refused).toBeUndefined();
  });
});

it.each([
  ["without authenticating", []],
  ["without authenticating, after asking for versions", ["versions"]],
  ["during authentication", ["versions", "handshake"]],
])("a request %s closes the connection", async (_when, steps) => {
  const { login, frame, shakeHands, metadata } = connect();
  if (steps.includes("versions")) await login.receive(frame(ApiKey.ApiVersions, 0));
  if (steps.includes("handshake")) await shakeHands();
  await expect(login.receive(metadata())).rejects.toThrow(UnexpectedRequest);
});

it("versions are told once, as in Kafka", async () => {
  const { login, frame } = connect();
  await login.receive(frame(ApiKey.ApiVersions, 0));
  await expect(login.receive(frame(ApiKey.ApiVersions, 0))).rejects.toThrow(
    "the client sent ApiVersions without authenticating",
  );
});

it("a second token before the answer to the first closes the connection", async () => {
  const { login, shakeHands } = connect();
  await shakeHands("PLAIN", 0);
  const first = login.receive(Buffer.from("\0alice\0a"));
  await expect(login.receive(Buffer.from("\0bob\0b"))).rejects.toThrow("before the authentication response");
  expect((await first).entered).toMatchObject({ account: { user: "alice" } });
});

describe("a session with an end", () => {
  const enter = async (options: Parameters<typeof connect>[0]) => {
    const connection = connect(options);
    await connection.shakeHands();
    return { ...connection, first: await connection.authenticate("\0alice\0a") };
  };

  it("is renewed between requests", async () => {
    const { login, clock, first, shakeHands, authenticate, metadata } = await enter({ maxSessionMs: 60_000 });
    expect(first.told.sessionLifetimeMs).toBe(60_000);
    clock.ms += 50_000;
    expect(login.admits(metadata())).toBe(true);
    await shakeHands();
    clock.ms += 20;
    const { told, entered } = await authenticate("\0alice\0a");
    expect(told.sessionLifetimeMs).toBe(60_000);
    expect(entered).toMatchObject({ again: { tookMs: 20 } });
    clock.ms += 50_000;
    expect(login.admits(metadata())).toBe(true);
  });

  it("ends with the next request, if it is not renewed", async () => {
    const { login, clock, metadata } = await enter({ maxSessionMs: 60_000 });
    clock.ms += 60_000;
    expect(login.admits(metadata())).toBe(false);
    await expect(login.receive(metadata())).rejects.toThrow(SessionEnded);
  });

  it("can be renewed late", async () => {
    const { login, clock, shakeHands, authenticate, metadata } = await enter({ maxSessionMs: 60_000 });
    clock.ms += 70_000;
    await shakeHands();
    await authenticate("\0alice\0a");
    expect(login.admits(metadata())).toBe(true);
  });

  it("stays with its user and its mechanism", async () => {
    const other = await enter({ maxSessionMs: 60_000 });
    await other.shakeHands();
    expect(await other.authenticate("\0bob\0b")).toMatchObject({
      told: { errorCode: KafkaError.SASL_AUTHENTICATION_FAILED },
      ends: true,
      refused: { reason: "the client authenticated as alice, and tried to reauthenticate as bob" },
    });
    const changed = await enter({ maxSessionMs: 60_000 });
    await changed.shakeHands("OAUTHBEARER");
    expect(await changed.authenticate("n,,\x01auth=Bearer good\x01\x01")).toMatchObject({
      told: { errorCode: KafkaError.SASL_AUTHENTICATION_FAILED },
      ends: true,
      refused: { reason: "the client authenticated with PLAIN, and tried to reauthenticate with OAUTHBEARER" },
    });
  });

  it("is not renewed twice in a second", async () => {
    const { login, clock, shakeHands, authenticate, metadata } = await enter({ maxSessionMs: 60_000 });
    await shakeHands();
    await authenticate("\0alice\0a");
    clock.ms += 500;
    expect(await shakeHands()).toMatchObject({ told: { errorCode: KafkaError.ILLEGAL_SASL_STATE } });
    expect(login.admits(metadata())).toBe(true);
  });

  it("ends with the token, but not at once if only the clocks differ", async () => {
    const lifetimeOf = async (expiresAtMs: number, maxSessionMs = 0) => {
      const { shakeHands, authenticate } = connect({ expiresAtMs, maxSessionMs });
      await shakeHands("OAUTHBEARER");
      return (await authenticate("n,,\x01auth=Bearer good\x01\x01")).told.sessionLifetimeMs;
    };
    expect(await lifetimeOf(1_000_000 + 300_000)).toBe(300_000);
    expect(await lifetimeOf(1_000_000 + 300_000, 60_000)).toBe(60_000);
    expect(await lifetimeOf(1_000_000 - 5_000)).toBe(10_000);
  });
});

it("a session without an end cannot be renewed, but goes on", async () => {
  const { login, shakeHands, authenticate, metadata } = connect();
  await shakeHands();
  await authenticate("\0alice\0a");
  expect(await shakeHands()).toMatchObject({ told: { errorCode: KafkaError.ILLEGAL_SASL_STATE } });
  expect(await authenticate("\0alice\0a")).toMatchObject({ told: { errorCode: KafkaError.ILLEGAL_SASL_STATE } });
  expect(login.admits(metadata())).toBe(true);
});

it("no bytes but those of a login let anybody in", async () => {
  const start = fc.constantFrom(
    [0, 17, 0, 1],
    [0, 17, 0, 0],
    [0, 18, 0, 0],
    [0, 18, 0, 4],
    [0, 36, 0, 2],
    [0, 3, 0, 1],
    [],
  );
  const frames = fc.array(fc.tuple(start, fc.uint8Array({ maxLength: 60 })), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(frames, async (sent) => {
      const { login, metadata } = connect();
      for (const [begin, rest] of sent) {
        const reply: Reply | undefined = await login.receive(Buffer.from([...begin, ...rest])).catch((error: Error) => {
          expect(error.name).toBe("CloseConnection");
          return undefined;
        });
        if (reply === undefined) break;
        expect(reply.entered).toBeUndefined();
      }
      expect(login.admits(metadata())).toBe(false);
    }),
    { seed: 3, numRuns: 1_000 },
  );
});

it.each(["a", "wrong"])("is in progress from the handshake until the result for the password %s", async (password) => {
  const { login, shakeHands, authenticate } = connect();
  expect(login.isInProgress).toBe(false);
  await shakeHands();
  expect(login.isInProgress).toBe(true);
  await authenticate(`\0alice\0${password}`);
  expect(login.isInProgress).toBe(false);
});
