// A TCP load balancer: by port, or by the name in a TLS handshake that it passes on unchanged.
import { connect, createServer, type Server } from "node:net";

export interface Backend {
  readonly host: string;
  readonly port: number;
}

/** Sends each connection to the next of the backends that there are at that moment. */
export function balance(at: Backend, backendsOf: (serverName: string | undefined) => readonly Backend[]): Server {
  let turn = 0;
  return createServer({ noDelay: true }, (client) => {
    client.on("error", () => undefined);
    client.once("data", (first: Buffer) => {
      const backends = backendsOf(serverNameIn(first));
      if (backends.length === 0) return void client.destroy();
      const backend = connect({ noDelay: true, ...backends[turn++ % backends.length]! });
      backend.on("error", () => client.destroy()).write(first);
      client.on("close", () => backend.destroy());
      client.pipe(backend).pipe(client);
    });
  }).listen(at);
}

/** The server name of a ClientHello, which arrives in one piece on loopback. Source: RFC 8446 4.1.2, RFC 6066 3. */
function serverNameIn(hello: Buffer): string | undefined {
  const [HANDSHAKE, SESSION_ID_AT, SERVER_NAME] = [0x16, 43, 0];
  if (hello[0] !== HANDSHAKE) return undefined;
  let at = SESSION_ID_AT;
  // Session id, cipher suites and compression methods, each after its length.
  for (const lengthBytes of [1, 2, 1]) at += lengthBytes + hello.readUIntBE(at, lengthBytes);
  for (at += 2; at < hello.length; at += 4 + hello.readUInt16BE(at + 2)) {
    if (hello.readUInt16BE(at) === SERVER_NAME)
      return hello.toString("ascii", at + 9, at + 9 + hello.readUInt16BE(at + 7));
  }
  return undefined;
}
