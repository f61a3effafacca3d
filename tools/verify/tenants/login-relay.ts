// Authenticates the connections of clients that have no credentials, so that a suite's drivers run unchanged as a tenant's user.
import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { ApiKey, Reader, readRequestHeader } from "@moldau/protocol";
import { requestBytes } from "../differential/request";

/** The cluster listens on 127.0.0.1 and advertises this address, where the relay has the same ports. */
export const RELAY_HOST = "127.0.0.2";
export const PASSWORD = "secret";

export class LoginRelay {
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();

  /** `userOf` gets the client id of a connection's first request. */
  constructor(private readonly userOf: (clientId: string | null) => string) {}

  async listen(port: number): Promise<void> {
    const server = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
      // The client's first bytes stay in its socket until the relay has authenticated.
      client.once("readable", () => void this.#relay(client, port).catch(() => client.destroy()));
      this.#track(client);
    });
    this.#servers.push(server.listen(port, RELAY_HOST));
    await once(server, "listening");
  }

  close(): void {
    for (const server of this.#servers.splice(0)) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #relay(client: Socket, port: number): Promise<void> {
    const first = client.read(client.readableLength) as Buffer | null;
    if (first === null) return void client.destroy();
    const cluster = this.#track(connect({ host: "127.0.0.1", port, noDelay: true }));
    cluster.once("close", () => client.end(() => client.destroy()));
    client.once("close", () => cluster.end());
    const authBytes = Buffer.from(`\0${this.userOf(clientIdIn(first))}\0${PASSWORD}`);
    await exchange(cluster, requestBytes(ApiKey.SaslHandshake, 1, { mechanism: "PLAIN" }, 0)!);
    await exchange(cluster, requestBytes(ApiKey.SaslAuthenticate, 0, { authBytes }, 0)!);
    cluster.write(first);
    client.pipe(cluster).pipe(client);
  }

  #track(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on("error", () => undefined).once("close", () => this.#sockets.delete(socket));
  }
}

/** Both responses are a few bytes, which arrive in one piece. */
async function exchange(socket: Socket, request: Uint8Array): Promise<void> {
  const length = Buffer.alloc(4);
  length.writeInt32BE(request.length);
  socket.write(Buffer.concat([length, request]));
  await once(socket, "data");
}

function clientIdIn(bytes: Buffer): string | null {
  try {
    return readRequestHeader(new Reader(bytes, 4)).clientId;
  } catch {
    return null;
  }
}
