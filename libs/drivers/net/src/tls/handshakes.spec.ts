import { connect } from "node:net";
import { connect as connectTls, type ConnectionOptions, type TLSSocket } from "node:tls";
import { until } from "@moldau/e2e-support";
import { contextOf, identity, tlsPort } from "../testing/certificates";
import { Client, serve } from "../testing/serve";
import { HandshakePace } from "./handshake-pace";

const server = identity("localhost");
const known = { alice: identity("alice"), mallory: identity("mallory") };
const { alice } = known;
const as = (who?: typeof alice, more: ConnectionOptions = {}): ConnectionOptions => ({
  ...who,
  rejectUnauthorized: false,
  ...more,
});

async function answer(client: Client): Promise<string> {
  client.send("a");
  await until("an answer, or the end", () => client.frames.length > 0 || client.closed);
  return client.texts[0] ?? "closed";
}

describe("client certificates", () => {
  it.each([
    ["none", undefined, "a", undefined],
    ["none", "mallory", "a", undefined],
    ["requested", undefined, "a", undefined],
    ["requested", "alice", "a", "alice"],
    ["requested", "mallory", "closed", "its CA is not in ssl.truststore"],
    ["required", "alice", "a", "alice"],
    ["required", "mallory", "closed", "its CA is not in ssl.truststore"],
    ["required", undefined, "closed", "presented no certificate, but ssl.client.auth is required"],
  ] as const)("%s, and the client is %s: %s", async (clientAuth, who, expected, said) => {
    const { port, server: kafka, refused } = await serve({}, { tls: tlsPort(server, clientAuth, alice) });
    const client = new Client(port, true, as(who && known[who]));
    expect(await answer(client)).toBe(expected);
    if (expected === "closed") return expect(refused).toEqual([expect.stringContaining(said!)]);
    const [connection] = kafka.connections;
    expect(connection!.protocol).toBe("TLSv1.3");
    const certificate = connection!.peerCertificate;
    expect(certificate && Buffer.from(certificate).includes(said!)).toBe(said === undefined ? undefined : true);
  });

  it("are known again when a client resumes its session", async () => {
    const { port, server: kafka } = await serve({}, { tls: tlsPort(server, "required", alice) });
    const first = new Client(port, true, as(alice));
    let session: Buffer | undefined;
    first.socket.on("session", (ticket: Buffer) => (session = ticket));
    await answer(first);
    await until("a ticket", () => session !== undefined);
    const second = new Client(port, true, as(alice, { session }));
    expect(await answer(second)).toBe("a");
    expect((second.socket as TLSSocket).isSessionReused()).toBe(true);
    const [one, two] = [...kafka.connections];
    expect(two!.peerCertificate).toEqual(one!.peerCertificate);
  });

  it("are required also of a client that resumes a session which had none", async () => {
    const optional = tlsPort(server, "requested", alice);
    const { port, server: kafka, refused } = await serve({}, { tls: optional });
    const first = new Client(port, true, as());
    let session: Buffer | undefined;
    first.socket.on("session", (ticket: Buffer) => (session = ticket));
    await answer(first);
    await until("a ticket", () => session !== undefined);
    const strict = await kafka.listen({ host: "127.0.0.1", port: 0, tls: { ...optional, clientAuth: "required" } });
    expect(await answer(new Client(strict, true, as(undefined, { session })))).toBe("closed");
    expect(refused).toEqual([expect.stringContaining("presented no certificate")]);
  });
});

describe("a client that speaks something else", () => {
  it("is told apart from a failed handshake", async () => {
    const { port, refused, server: kafka, closed } = await serve({}, { tls: tlsPort(server) });
    expect(await answer(new Client(port, true, undefined))).toBe("closed");
    expect(refused.pop()).toContain("a plaintext client on a TLS port: set its security.protocol to SSL");
    const http = new Client(port, true, undefined);
    http.socket.write("GET / HTTP/1.1\r\n\r\n");
    await until("the end", () => http.closed);
    expect(refused.pop()).toContain("an HTTP client");
    const old = new Client(port, true, as(undefined, { ciphers: "AES128-SHA256", maxVersion: "TLSv1.2" }));
    await until("the end", () => old.closed);
    expect(refused.pop()).toContain("no cipher suite that matches");

    const plaintext = await kafka.listen({ host: "127.0.0.1", port: 0, tls: undefined });
    const encrypted = new Client(plaintext, true, as());
    await until("the end", () => encrypted.closed && closed.length > 0);
    expect(closed.pop()![1]).toContain("a TLS client on a plaintext port: set its security.protocol to PLAINTEXT");
  });

  it("or does not trust the listener: the log says what to look at", async () => {
    const { port, refused } = await serve({}, { tls: tlsPort(server) });
    for (const options of [{}, { ca: server.cert, servername: "other.example" }]) {
      const socket = connectTls({ port, host: "127.0.0.1", ...options }).on("error", () => undefined);
      await until("the end", () => socket.closed);
    }
    await until("the reason", () => refused.length > 0);
    expect(refused[0]).toMatch(/does not trust this listener's certificate|disconnected/);
  });
});

describe("the deadline", () => {
  const limits = { loginTimeoutMs: 100 };

  it("ends clients that say nothing, or begin a handshake and stop", async () => {
    const { port, refused, server: kafka } = await serve({ limits }, { tls: tlsPort(server) });
    const silent = new Client(port, true, undefined);
    const half = new Client(port, true, undefined);
    half.socket.write(Buffer.from("1603010200010001fc0303", "hex"));
    await until("the end", () => silent.closed && half.closed);
    expect(refused).toEqual(Array(2).fill("no TLS handshake within 100 ms (moldau.login.timeout.ms)"));
    expect(kafka.connections.size).toBe(0);
  });

  it("holds for the login too, until the owner says that it is done", async () => {
    let nowMs = 0;
    const {
      port,
      endedBy,
      server: kafka,
    } = await serve(
      {
        limits: { loginTimeoutMs: 1500 },
        monotonicMs: () => nowMs,
        handle: (frame, connection) => (connection.loggedIn(), Promise.resolve([frame])),
      },
      { tls: tlsPort(server), maxLoginBytes: 1000 },
    );
    const good = new Client(port, true, as());
    const late = new Client(port, true, as());
    expect(await answer(good)).toBe("a");
    await until("both handshakes", () => kafka.connections.size === 2);
    nowMs = 1500;
    await until("the end of the one without a login", () => late.closed);
    expect([endedBy, good.closed]).toEqual([["login_timeout"], false]);
  });
});

describe("handshakes", () => {
  it("above the rate wait unread; nobody is refused, and other connections are served", async () => {
    const { port, server: kafka, refused } = await serve({ limits: { maxHandshakeRate: 5 } }, { tls: tlsPort(server) });
    const plaintext = new Client(await kafka.listen({ host: "127.0.0.1", port: 0, tls: undefined }), true, undefined);
    const start = performance.now();
    const clients = Array.from({ length: 8 }, () => new Client(port, true, as()));
    const answers = Promise.all(clients.map(answer));
    expect(await answer(plaintext)).toBe("a");
    expect(kafka.connections.size).toBeLessThan(8);
    expect(await answers).toEqual(Array(8).fill("a"));
    expect(performance.now() - start).toBeGreaterThan(1000);
    expect(refused).toEqual([]);
  });

  it("are spread evenly, after a few at once", () => {
    const pace = new HandshakePace();
    const delays = Array.from({ length: 30 }, () => pace.delayMs(1000, 200));
    expect(delays.filter((ms) => ms === 0)).toHaveLength(11);
    expect(delays.at(-1)).toBeCloseTo(95);
    expect(pace.delayMs(5000, 200)).toBe(0);
  });

  it("of clients that disconnect early leave nothing behind", async () => {
    const {
      port,
      server: kafka,
      refused,
    } = await serve({ limits: { maxConnectionsPerIp: 2 } }, { tls: tlsPort(server) });
    for (let i = 0; i < 5; i++) {
      const socket = connect({ port, host: "127.0.0.1" }).on("error", () => undefined);
      await new Promise((resolve) => socket.once("connect", resolve));
      socket.destroy();
      await until("the end", () => refused.length === i + 1);
    }
    expect(await answer(new Client(port, true, as()))).toBe("a");
    expect(kafka.connections.size).toBe(1);
  });
});

it("a port's keys may change: new connections get the new ones, old ones go on", async () => {
  const port = { context: contextOf(server), clientAuth: "none" as const };
  const { port: number } = await serve({}, { tls: port });
  const subject = (client: Client) => (client.socket as TLSSocket).getPeerCertificate().subject.CN;
  const old = new Client(number, true, as());
  await answer(old);
  port.context = contextOf(identity("renewed"));
  const renewed = new Client(number, true, as());
  await answer(renewed);
  expect([subject(old), subject(renewed)]).toEqual(["localhost", "renewed"]);
  old.send("b");
  await until("an answer on the old connection", () => old.frames.length === 2);
});
