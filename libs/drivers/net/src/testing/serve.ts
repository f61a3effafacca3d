import { connect, type Socket } from "node:net";
import { connect as connectTls, type ConnectionOptions } from "node:tls";
import { until } from "@moldau/e2e-support";
import type { ClientConnection } from "../client-connection";
import type { Connection, EndedBy } from "../connection";
import { framed, FrameReader } from "../frame-reader";
import { createKafkaServer, type KafkaServer, type KafkaServerOptions, type ListenOptions } from "../kafka-server";

// Servers and clients of one spec file; they are closed after each test.

interface Seen {
  server: KafkaServer<undefined>;
  port: number;
  closed: [Connection<undefined>, string][];
  endedBy: EndedBy[];
  refused: string[];
}

/** How the ports of the servers, and the clients, differ from plaintext. */
let portOptions: Partial<ListenOptions> = {};
let clientOptions: ConnectionOptions | undefined;

/** From now on servers and clients of this file speak TLS. */
export function speakTls(port: ListenOptions["tls"], client: ConnectionOptions = {}): void {
  portOptions = { tls: port };
  clientOptions = { rejectUnauthorized: false, ...client };
}

const servers: KafkaServer<undefined>[] = [];
const clients: Client[] = [];
afterEach(async () => {
  for (const client of clients.splice(0)) client.socket.destroy();
  for (const server of servers.splice(0)) await server.close(0);
});

export async function serve(
  options: Partial<KafkaServerOptions<undefined>> = {},
  listen: Partial<ListenOptions> = {},
): Promise<Seen> {
  const closed: Seen["closed"] = [];
  const refused: string[] = [];
  const endedBy: EndedBy[] = [];
  const server = createKafkaServer<undefined>({
    open: () => undefined,
    handle: (frame) => Promise.resolve([frame]),
    closed: (connection, reason, by) => {
      closed.push([connection, reason]);
      endedBy.push(by);
    },
    refused: (_address, _port, reason) => refused.push(reason),
    ...options,
  });
  const listenTo = server.listen.bind(server);
  server.listen = (where) => listenTo({ ...portOptions, ...where });
  servers.push(server);
  return {
    server,
    port: await server.listen({ host: "127.0.0.1", port: 0, label: "PLAINTEXT", ...listen }),
    closed,
    endedBy,
    refused,
  };
}

/** Waits until the server, which must have a connection, has compared the time limits with its clock again. */
export async function nextSweep(server: KafkaServer<undefined>): Promise<void> {
  const sweep = jest.spyOn([...server.connections][0] as ClientConnection<undefined>, "sweep");
  await until("the next sweep", () => sweep.mock.calls.length > 0);
  sweep.mockRestore();
}

export class Client {
  readonly frames: Buffer[] = [];
  closed = false;
  readonly socket: Socket;
  /** The connection below TLS. */
  readonly raw: Socket;

  constructor(port: number, reads = true, options = clientOptions) {
    const reader = new FrameReader({
      maxFrameBytes: 100_000_000,
      onFrame: (frame) => this.frames.push(Buffer.from(frame)),
    });
    this.raw = connect({ host: "127.0.0.1", port });
    this.socket = options === undefined ? this.raw : connectTls({ socket: this.raw, ...options });
    if (reads) this.socket.on("data", (chunk) => reader.push(chunk as Buffer));
    this.socket.on("error", () => undefined);
    this.socket.on("close", () => (this.closed = true));
    clients.push(this);
  }

  send(...bodies: (string | Uint8Array)[]): void {
    for (const body of bodies) {
      for (const chunk of framed([typeof body === "string" ? Buffer.from(body) : body])) this.socket.write(chunk);
    }
  }

  get texts(): string[] {
    return this.frames.map((frame) => frame.toString());
  }
}
