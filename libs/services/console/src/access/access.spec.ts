import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { IncomingMessage, ServerResponse } from "node:http";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TLSSocket } from "node:tls";
import type { KnownNode } from "@moldau/console-api";
import { chooseConnection } from "./cluster-connection";
import { guard } from "./guard";
import { Sessions } from "./sessions";

describe("a request from another machine", () => {
  /** The sockets are never connected. */
  const asking =
    (host: string, socket: Socket, tlsProxies: string[] = []) =>
    () => {
      const request = new IncomingMessage(Object.defineProperty(socket, "remoteAddress", { value: "192.0.2.7" }));
      request.headers = { host };
      guard(request, new ServerResponse(request), { hosts: ["Console.example"], requiresLogin: true, tlsProxies });
    };
  const encrypted = () => new TLSSocket(new Socket()).destroy();

  it("needs HTTPS", () => expect(asking("console.example", new Socket())).toThrow("use https"));
  it("needs no HTTPS from a declared proxy", () =>
    expect(asking("console.example", new Socket(), ["192.0.2.0/24"])).not.toThrow());
  it.each(["console.example:9644", "192.0.2.1", "[2001:db8::1]:9644"])("may call it %s", (host) =>
    expect(asking(host, encrypted())).not.toThrow(),
  );
  it.each(["other.example", "console.example.other.example", "printer.local", ""])("may not call it '%s'", (host) =>
    expect(asking(host, encrypted())).toThrow("moldau.console.hosts"),
  );
});

describe("the listener", () => {
  const open = { name: "INSIDE", address: "127.0.0.1:1", hasTls: false, hasLogins: false };
  const closed = { name: "CLIENTS", address: "127.0.0.1:2", hasTls: true, hasLogins: true };
  const gateway = (...listeners: KnownNode["listeners"]): KnownNode[] => [
    { nodeId: 1, roles: ["gateway"], rack: null, state: "up", isActiveController: false, listeners },
  ];
  const settings = { clientConfig: "", authority: "", requiresLogin: false, subjectClaimOf: (name: string) => name };

  it("is a SASL listener if there is one", async () => {
    expect(await chooseConnection(settings, gateway(open, closed))).toMatchObject({
      hasLogins: true,
      subjectClaim: "CLIENTS",
      client: { bootstrap: [closed.address], tls: {} },
    });
  });

  it("gets the console's certificate only if visitors authenticate with SASL", async () => {
    const folder = mkdtempSync(join(tmpdir(), "moldau-entrance-"));
    const clientConfig = join(folder, "client.properties");
    const keystore = join(__dirname, "../../../../drivers/tls/testdata/plain.pem").replaceAll("\\", "/");
    const find = (protocol: string) => {
      writeFileSync(clientConfig, `security.protocol=${protocol}\nssl.keystore.location=${keystore}\n`);
      return chooseConnection({ ...settings, clientConfig }, gateway(closed));
    };
    try {
      await expect(find("SSL")).rejects.toThrow("every user would have the permissions of the certificate");
      expect(await find("SASL_SSL")).toMatchObject({ hasLogins: true, client: { tls: { cert: keystore } } });
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("may come from a file, whose credentials are not lent to users", async () => {
    const folder = mkdtempSync(join(tmpdir(), "moldau-entrance-"));
    const clientConfig = join(folder, "client.properties");
    writeFileSync(
      clientConfig,
      "\ufeffbootstrap.servers=127.0.0.1:3\r\nsecurity.protocol=SASL_PLAINTEXT\r\nsasl.mechanism=PLAIN\r\nsasl.username=admin\r\nsasl.password=x\r\n",
      "utf16le",
    );
    const { hasLogins, client } = await chooseConnection({ ...settings, clientConfig }, gateway(open)).finally(() =>
      rmSync(folder, { recursive: true }),
    );
    expect([hasLogins, client.bootstrap, client.sasl, client.tls]).toEqual([
      true,
      ["127.0.0.1:3"],
      undefined,
      undefined,
    ]);
  });
});

describe("a session", () => {
  const MINUTE_MS = 60_000;
  const alice = { principal: "User:alice", authorization: "a" };

  it("ends after half an hour without use, and after twelve hours in any case", () => {
    const sessions = new Sessions();
    const idle = sessions.open(alice, 0);
    expect(sessions.use(idle, 31 * MINUTE_MS)).toBeUndefined();
    const used = sessions.open(alice, 0);
    for (let minute = 0; minute <= 720; minute += 20) expect(sessions.use(used, minute * MINUTE_MS)).toBe("a");
    expect(sessions.use(used, 721 * MINUTE_MS)).toBeUndefined();
  });

  it("is not pushed out by another user's", () => {
    const sessions = new Sessions();
    const own = sessions.open(alice, 0);
    const others = Array.from({ length: 2_000 }, () => sessions.open({ principal: "User:bob", authorization: "b" }, 0));
    expect([own, others[0]!, others.at(-1)!].map((id) => sessions.use(id, 0))).toEqual(["a", undefined, "b"]);
  });
});
