// A connection with one request at a time and raw frames, to observe how a broker handles any bytes.
import { connect, type Socket } from "node:net";
import { connect as connectTls, type SecureContext } from "node:tls";

/** The result: a frame after its length, a closed connection, or no answer in time. */
export type Outcome = { frame: Buffer } | { closed: true } | { silent: true };

/** Sends one request on a new connection, before all others. */
export type Send = (bytes: Uint8Array) => Promise<Outcome>;

export interface ConnectionOptions {
  /** Logs in on every new connection. */
  readonly login?: (send: Send) => Promise<void>;
  /** The client's address, if it is not the usual one. */
  readonly localAddress?: string;
  /** Connects with TLS. */
  readonly secureContext?: SecureContext | undefined;
}

const silenceMs = 10_000;

export class Connection {
  private socket: Socket | undefined;

  constructor(
    private readonly address: string,
    private readonly options: ConnectionOptions = {},
  ) {}

  /** Sends bytes with a length prefix (or `length` instead of the correct one) and waits up to `waitMs` for one frame. */
  async send(bytes: Uint8Array, options: { length?: number; waitMs?: number } = {}): Promise<Outcome> {
    return this.exchange(await this.open(), bytes, options);
  }

  private exchange(
    socket: Socket,
    bytes: Uint8Array,
    { length = bytes.length, waitMs = silenceMs } = {},
  ): Promise<Outcome> {
    const prefix = Buffer.alloc(4);
    prefix.writeInt32BE(length);
    return new Promise((resolve) => {
      let have = Buffer.alloc(0);
      const end = (outcome: Outcome) => {
        clearTimeout(late);
        socket.off("data", take).off("close", closed);
        if (!("frame" in outcome)) this.close();
        resolve(outcome);
      };
      const take = (data: Buffer) => {
        have = Buffer.concat([have, data]);
        if (have.length >= 4 && have.length >= 4 + have.readInt32BE(0)) end({ frame: have.subarray(4) });
      };
      const closed = () => end({ closed: true });
      const late = setTimeout(() => end({ silent: true }), waitMs);
      socket.on("data", take).on("close", closed);
      socket.write(Buffer.concat([prefix, bytes]));
    });
  }

  close(): void {
    this.socket?.destroy();
    this.socket = undefined;
  }

  private async open(): Promise<Socket> {
    if (this.socket !== undefined && !this.socket.destroyed) return this.socket;
    const colon = this.address.lastIndexOf(":");
    const { login, localAddress, secureContext } = this.options;
    const target = {
      host: this.address.slice(0, colon),
      port: Number(this.address.slice(colon + 1)),
      ...(localAddress === undefined ? {} : { localAddress }),
    };
    const socket = secureContext ? connectTls({ ...target, secureContext }) : connect(target);
    const connected = secureContext ? "secureConnect" : "connect";
    await new Promise<void>((resolve, reject) => socket.once(connected, resolve).once("error", reject));
    socket.on("error", () => undefined);
    this.socket = socket.setNoDelay(true);
    await login?.((bytes) => this.exchange(socket, bytes));
    return socket;
  }
}
