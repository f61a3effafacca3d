import { once } from "node:events";
import { createServer as createHttpServer } from "node:http";
import type { AddressInfo } from "node:net";
import { createServer as createTlsServer, type TlsOptions as ServerOptions, type TLSSocket } from "node:tls";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import { simulateDelay } from "@moldau/e2e-support";
import {
  readListGroupsRequest,
  readMetadataRequest,
  readSaslAuthenticateRequest,
  readSaslHandshakeRequest,
  writeListGroupsResponse,
  writeMetadataResponse,
  writeSaslAuthenticateResponse,
  writeSaslHandshakeResponse,
} from "@moldau/protocol";
import { readPlain } from "@moldau/sasl";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { createAdmin } from "../admin/create-admin";
import type { ClientOptions } from "../api";
import { calls } from "../calls";
import { type ScriptedNode, serve, type Served, startScriptedNode } from "../testing/scripted-node";

type Pair = Awaited<ReturnType<typeof createAuthority>>;

let authority: Pair;
let server: Pair;
let folder: string;
const open: { close(): Promise<void> }[] = [];

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "moldau-client-"));
  authority = await createAuthority("CN=Test authority");
  server = await issueCertificate(authority, { subject: "CN=kafka", addresses: ["127.0.0.1"] });
});
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(async () => {
  for (const each of open.splice(0).reverse()) await each.close();
});

const metadata = serve(calls.metadata, readMetadataRequest, writeMetadataResponse, () => ({ clusterId: "secured" }));

async function node(served: readonly Served[], tls?: ServerOptions): Promise<ScriptedNode> {
  const started = await startScriptedNode(
    served,
    tls && ((onSocket) => createTlsServer(tls, onSocket).on("tlsClientError", () => undefined)),
  );
  open.push(started);
  return started;
}
const certified = (more: ServerOptions = {}): ServerOptions => ({ cert: server.certificate, key: server.key, ...more });

async function clusterIdOf(port: number, options: Partial<ClientOptions>): Promise<string> {
  const admin = createAdmin({ bootstrap: [`127.0.0.1:${port}`], ...options });
  open.push(admin);
  return (await admin.describeCluster()).clusterId;
}
const refusal = (message: RegExp) => ({ retriable: false, message: expect.stringMatching(message) as string });

describe("TLS", () => {
  it("connects with a trusted authority, given as text or file", async () => {
    const { port } = await node([metadata], certified());
    const file = join(folder, "ca.pem");
    writeFileSync(file, authority.certificate);
    expect(await clusterIdOf(port, { tls: { ca: authority.certificate } })).toBe("secured");
    expect(await clusterIdOf(port, { tls: { ca: file } })).toBe("secured");
  });

  it("refuses an unknown authority before it sends anything, unless told to accept anybody", async () => {
    const { port, seen } = await node([metadata], certified());
    await expect(clusterIdOf(port, { tls: true })).rejects.toMatchObject(
      refusal(/cannot trust 127.0.0.1:\d+: .*"Test authority", which is not trusted; .*ssl.truststore.location/),
    );
    expect(seen).toEqual([]);
    expect(await clusterIdOf(port, { tls: { rejectUnauthorized: false } })).toBe("secured");
  });

  it("checks the host name", async () => {
    const other = await issueCertificate(authority, { subject: "CN=x", dnsNames: ["kafka.example.org"] });
    const { port, seen } = await node([metadata], { cert: other.certificate, key: other.key });
    const ca = authority.certificate;
    await expect(clusterIdOf(port, { tls: { ca } })).rejects.toMatchObject(
      refusal(/is for kafka.example.org; connect/),
    );
    expect(seen).toEqual([]);
    expect(await clusterIdOf(port, { tls: { ca, serverName: "kafka.example.org" } })).toBe("secured");
    expect(await clusterIdOf(port, { tls: { ca, checkServerName: false } })).toBe("secured");
  });

  it("sends a name only as Java does: with a dot in it", async () => {
    const asked: string[] = [];
    const { port, sockets } = await node(
      [metadata],
      certified({ SNICallback: (name, use) => (asked.push(name), use(null)) }),
    );
    const tls = { ca: authority.certificate, checkServerName: false };
    const admin = createAdmin({ bootstrap: [`localhost:${port}`], tls });
    open.push(admin);
    await admin.describeCluster();
    expect([...sockets]).toHaveLength(1);
    expect(asked).toEqual([]);
    await clusterIdOf(port, { tls: { ...tls, serverName: "kafka.example.org" } });
    expect(asked).toEqual(["kafka.example.org"]);
  });

  it("says when a certificate has expired, and what the time is here", async () => {
    const old = await issueCertificate(authority, {
      subject: "CN=old",
      addresses: ["127.0.0.1"],
      validFromMs: Date.now() - 10 * 86_400_000,
      days: 2,
    });
    const { port } = await node([metadata], { cert: old.certificate, key: old.key });
    await expect(clusterIdOf(port, { tls: { ca: authority.certificate } })).rejects.toMatchObject(
      refusal(/its certificate expired on \d{4}-.* \(now: \d{4}-.*\)/),
    );
  });

  it("shows its certificate, again from a changed file, and says when one is missing", async () => {
    const { port, sockets } = await node([metadata], certified({ ca: authority.certificate, requestCert: true }));
    const ca = authority.certificate;
    const file = join(folder, "client.pem");
    const admin = createAdmin({ bootstrap: [`127.0.0.1:${port}`], tls: { ca, cert: file } });
    open.push(admin);
    for (const name of ["alice", "renewed"]) {
      const { certificate, key } = await issueCertificate(authority, { subject: `CN=${name}` });
      writeFileSync(file, `${key}${certificate}`);
      await admin.describeCluster();
      const peers = [...sockets].map((socket) => (socket as TLSSocket).getPeerCertificate());
      expect(peers).toMatchObject([{ subject: { CN: name } }]);
      for (const socket of sockets) socket.destroy();
    }
    await expect(clusterIdOf(port, { tls: { ca } })).rejects.toMatchObject(
      refusal(/requires a client certificate; .*`tls.cert`/),
    );
  });

  it("names a file that is not there", async () => {
    await expect(clusterIdOf(1, { tls: { ca: join(folder, "none.pem") } })).rejects.toMatchObject(
      refusal(/none\.pem.*no such file/),
    );
  });
});

describe("settings that do not fit the port", () => {
  it("TLS to a plaintext port", async () => {
    const { port } = await node([metadata]);
    await expect(clusterIdOf(port, { tls: true })).rejects.toMatchObject(
      refusal(/does not use TLS; omit `tls` \(security.protocol=PLAINTEXT\)/),
    );
  });

  it("plaintext to an HTTP port", async () => {
    const http = createHttpServer().listen(0, "127.0.0.1");
    await once(http, "listening");
    open.push({ close: async () => void (await once(http.close(), "close")) });
    await expect(clusterIdOf((http.address() as AddressInfo).port, {})).rejects.toMatchObject(
      refusal(/is not a Kafka listener, and may be an HTTP port/),
    );
  });

  it("plaintext to a TLS port", async () => {
    const { port } = await node([metadata], certified());
    await expect(clusterIdOf(port, {})).rejects.toMatchObject(
      refusal(/expects TLS; set `tls` \(security.protocol=SSL/),
    );
  });

  it("no login where one is needed, and one where there is none", async () => {
    const { port } = await node(withLogins({ alice: "secret" }).served);
    const admin = createAdmin({ bootstrap: [`127.0.0.1:${port}`] });
    open.push(admin);
    for (const _time of ["first", "second"]) {
      await expect(admin.describeCluster()).rejects.toMatchObject(
        refusal(/expects SASL authentication with PLAIN; set `sasl`/),
      );
    }
    const { port: free } = await node([
      metadata,
      serve(calls.saslHandshake, readSaslHandshakeRequest, writeSaslHandshakeResponse, () => ({ errorCode: 34 })),
    ]);
    const sasl = { mechanism: "PLAIN", username: "alice", password: "secret" } as const;
    await expect(clusterIdOf(free, { sasl })).rejects.toMatchObject(refusal(/does not use SASL; omit `sasl`/));
  });
});

/** A listener for SASL_PLAINTEXT with PLAIN. */
function withLogins(accounts: Readonly<Record<string, string>>, lifetimeMs = 0) {
  const users = new WeakMap<object, string>();
  const logins: string[] = [];
  const guarded = (api: Served): Served => ({
    ...api,
    respond: (reader, version, socket) => {
      if (users.has(socket)) return api.respond(reader, version, socket);
      socket.destroy();
      return undefined;
    },
  });
  const served = [
    guarded(metadata),
    guarded(
      serve(calls.listGroups, readListGroupsRequest, writeListGroupsResponse, async () => {
        await simulateDelay(100);
        return {};
      }),
    ),
    serve(calls.saslHandshake, readSaslHandshakeRequest, writeSaslHandshakeResponse, ({ mechanism }) => ({
      errorCode: mechanism === "PLAIN" ? 0 : KafkaError.UNSUPPORTED_SASL_MECHANISM,
      mechanisms: ["PLAIN"],
    })),
    serve(
      calls.saslAuthenticate,
      readSaslAuthenticateRequest,
      writeSaslAuthenticateResponse,
      ({ authBytes }, _version, socket) => {
        const { user = "", password = "" } = readPlain(authBytes) ?? {};
        logins.push(user);
        if (accounts[user] !== password) return { errorCode: 58, errorMessage: `bad password ${password}` };
        users.set(socket, user);
        return { sessionLifetimeMs: lifetimeMs };
      },
    ),
  ];
  return { served, logins };
}

describe("logins", () => {
  it("a wrong password fails at once, once, and is not repeated in the error", async () => {
    const { served, logins } = withLogins({ alice: "secret" });
    const { port } = await node(served);
    const failed = clusterIdOf(port, { sasl: { mechanism: "PLAIN", username: "alice", password: "wrong-one" } });
    await expect(failed).rejects.toMatchObject({
      code: KafkaError.SASL_AUTHENTICATION_FAILED,
      ...refusal(
        /rejected the credentials of alice \(PLAIN\): the server's reason is omitted[^;]*; check the username and password$/,
      ),
    });
    expect(logins).toEqual(["alice"]);
  });

  it("names the mechanisms that a node offers", async () => {
    const { port } = await node(withLogins({}).served);
    const sasl = { mechanism: "SCRAM-SHA-512", username: "alice", password: "secret" } as const;
    await expect(clusterIdOf(port, { sasl })).rejects.toMatchObject(
      refusal(/not accept the SASL mechanism SCRAM-SHA-512, only PLAIN/),
    );
  });

  it("asks again for a token that could not be had, and then gives up", async () => {
    const { port } = await node(withLogins({}).served);
    let asked = 0;
    const token = (): string => {
      asked++;
      throw new Error("the issuer is down");
    };
    await expect(clusterIdOf(port, { sasl: { mechanism: "OAUTHBEARER", token } })).rejects.toThrow(/issuer is down/);
    expect(asked).toBeGreaterThan(1);
  });

  it("connects anew where a login cannot be renewed", async () => {
    const { served, logins } = withLogins({ alice: "secret" }, 1_200);
    let handshakes = 0;
    const fussy = served.map((api) =>
      api.apiKey === calls.saslHandshake.key
        ? serve(calls.saslHandshake, readSaslHandshakeRequest, writeSaslHandshakeResponse, () => ({
            errorCode: ++handshakes === 2 ? KafkaError.ILLEGAL_SASL_STATE : 0,
          }))
        : api,
    );
    const { port } = await node(fussy);
    const sasl = { mechanism: "PLAIN", username: "alice", password: "secret" } as const;
    const admin = createAdmin({ bootstrap: [`127.0.0.1:${port}`], sasl });
    open.push(admin);
    while (logins.length < 2) await admin.describeCluster();
    expect(handshakes).toBe(3);
  });

  it("logs in again before the session ends, without disturbing requests on their way", async () => {
    const { served, logins } = withLogins({ alice: "secret" }, 1_200);
    const { port, sockets } = await node(served);
    const admin = createAdmin({
      bootstrap: [`127.0.0.1:${port}`],
      sasl: { mechanism: "PLAIN", username: "alice", password: "secret" },
    });
    open.push(admin);
    await admin.describeCluster();
    const [socket] = sockets;
    while (logins.length < 3) {
      await Promise.all([admin.listGroups(), admin.describeCluster(), admin.describeCluster()]);
    }
    expect([...sockets]).toEqual([socket]);
  });
});
