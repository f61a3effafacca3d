import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { connect as tlsConnect } from "node:tls";
import { until, useStallFreeTime } from "@moldau/e2e-support";
import * as fc from "fast-check";
import { protocolsOffered } from "./client-hello";
import { sortConnection } from "./sort-connections";

useStallFreeTime();

it.each([
  ["PRI * HTTP/2.0", "peer"],
  ["\0\0\0\x10", "client"],
])("takes who begins with %j for a %s, and keeps what was read", async (first, expected) => {
  const sorted: [string, Socket][] = [];
  const server = createServer((socket) =>
    sortConnection(socket, {
      peer: (peer) => sorted.push(["peer", peer]),
      client: (client) => sorted.push(["client", client]),
    }),
  ).listen(0, "127.0.0.1");
  await once(server, "listening");
  const caller = connect((server.address() as AddressInfo).port, "127.0.0.1");
  caller.write(first);
  await until(() => sorted.length > 0);
  const [kind, socket] = sorted[0]!;
  expect([kind, (socket.read() as Buffer | null)?.toString() ?? ""]).toEqual([expected, first]);
  // A client that disconnects before a server takes its connection must not end the process.
  socket.emit("error", new Error("ECONNRESET"));
  caller.destroy();
  server.close();
});

describe("a connection that is silent", () => {
  beforeEach(() => void jest.useFakeTimers({ doNotFake: ["nextTick", "setImmediate"] }));
  afterEach(() => void jest.useRealTimers());

  it.each([
    [59_999, "peer"],
    [60_000, "closed"],
  ])("for %i ms of the allowed minute before it speaks as a node is: %s", async (silentMs, expected) => {
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const caller = connect((server.address() as AddressInfo).port, "127.0.0.1").on("error", () => undefined);
    const [socket] = (await once(server, "connection")) as [Socket];
    const { promise, resolve } = Promise.withResolvers<string>();
    socket.on("close", () => resolve("closed"));
    sortConnection(socket, { peer: () => resolve("peer"), client: () => resolve("client") }, { silenceMs: 60_000 });
    jest.advanceTimersByTime(silentMs);
    caller.write("PRI * HTTP/2.0");
    expect(await promise).toBe(expected);
    for (const each of [caller, socket]) each.destroy();
    server.close();
  });
});

describe("with certificates, whoever begins with TLS", () => {
  const sorted = async (protocols: string[] | undefined, isShared: boolean): Promise<string> => {
    let server!: Server;
    const kind = new Promise<string>((resolve) => {
      const as = (name: string) => (socket: Socket) => {
        resolve(`${name}, ${(socket.read() as Buffer)[0]}`);
        socket.destroy();
      };
      server = createServer((socket) =>
        sortConnection(socket, {
          peer: as("peer"),
          securePeer: as("secure peer"),
          client: isShared ? as("client") : undefined,
        }),
      ).listen(0, "127.0.0.1");
    });
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const caller = tlsConnect({ port, host: "127.0.0.1", ...(protocols && { ALPNProtocols: protocols }) });
    caller.on("error", () => undefined);
    const found = await kind;
    server.close();
    return found;
  };

  it.each([
    [["moldau"], true, "secure peer"],
    [["http/1.1", "h2"], true, "secure peer"],
    [["http/1.1"], true, "client"],
    [undefined, true, "client"],
    [undefined, false, "secure peer"],
  ])("and offers %j (port shared: %s) is a %s", async (protocols, isShared, expected) => {
    expect(await sorted(protocols, isShared)).toBe(`${expected}, 22`);
  });
});

it("reads the protocols of a message that arrives byte by byte, and of nonsense", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const caller = tlsConnect({
    port: (server.address() as AddressInfo).port,
    host: "127.0.0.1",
    ALPNProtocols: ["a", "moldau"],
  });
  caller.on("error", () => undefined);
  const [socket] = (await once(server, "connection")) as [Socket];
  const [hello] = (await once(socket, "data")) as [Buffer];
  caller.destroy();
  server.close();
  for (let end = 1; end < hello.length; end++) expect(protocolsOffered(hello.subarray(0, end))).toBe("more");
  expect(protocolsOffered(hello)).toEqual(["a", "moldau"]);
  await fc.assert(
    fc.property(fc.nat(hello.length - 1), fc.nat(255), (at, value) => {
      const changed = Buffer.from(hello);
      changed[at] = value;
      const offered = protocolsOffered(changed);
      expect(offered === "more" || Array.isArray(offered)).toBe(true);
    }),
  );
});
