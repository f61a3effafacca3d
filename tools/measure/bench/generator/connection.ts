// A Kafka connection that costs the generator as little as possible: frames are sent unchanged, and answers are read into one buffer
// that the next answer overwrites; only short ones and the beginnings of long ones are copied there.
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";

const READ_BYTES = 16 * 1024;
const BODY_BYTES_MIN = 64 * 1024;

/** The large buffers of closed connections. A new one costs page faults, which would count as the system's time. */
const spareBodies: Buffer[] = [];

/** Receives an answer without its length prefix; the buffer is valid until the callback returns. */
export type OnAnswer = (body: Buffer) => void;

export class WireConnection {
  private readonly waiting: OnAnswer[] = [];
  private readonly prefix = Buffer.alloc(4);
  private body: Buffer = spareBodies.pop() ?? Buffer.allocUnsafe(BODY_BYTES_MIN);
  private have = 0;
  /** Length of the current answer; -1 while the length itself is being read. */
  private need = -1;
  private failed: Error | undefined;

  private constructor(
    private readonly socket: Socket,
    private readonly onFailure: (error: Error) => void,
  ) {}

  /**
   * @param address `host:port`, or `tls://host:port`
   * @param onFailure called when the connection is lost with pending requests; by default the process ends with the error
   */
  static open(address: string, onFailure: (error: Error) => void = raise): Promise<WireConnection> {
    const { isEncrypted, host, port } = placeOf(address);
    return new Promise((resolve, reject) => {
      const shared = Buffer.allocUnsafe(READ_BYTES);
      let connection: WireConnection | undefined = undefined;
      const options = {
        host,
        port,
        noDelay: true,
        onread: {
          buffer: () => connection?.restOfBody() ?? shared,
          callback: (length: number, buffer: Uint8Array) => {
            if (buffer === shared) connection!.take(shared, length);
            else connection!.filled(length);
            return true;
          },
        },
      };
      const socket = isEncrypted ? connectTls({ ...options, rejectUnauthorized: false }) : connect(options);
      const opened = (connection = new WireConnection(socket, onFailure));
      socket.once("error", reject);
      socket.once(isEncrypted ? "secureConnect" : "connect", () => {
        socket.off("error", reject);
        socket.on("error", (error) => opened.fail(error));
        socket.on("close", () => {
          if (opened.body.length > BODY_BYTES_MIN) spareBodies.push(opened.body);
          opened.fail(new Error(`${address} closed the connection`));
        });
        resolve(opened);
      });
    });
  }

  /** Answers arrive in the order of requests, so correlation ids are not needed. */
  request(frame: Uint8Array, onAnswer: OnAnswer): void {
    if (this.failed !== undefined) return this.onFailure(this.failed);
    this.waiting.push(onAnswer);
    this.socket.write(frame);
  }

  /** For requests without an answer (acks=0): resolves when the request was written to the socket. */
  tell(frame: Uint8Array, onTaken: () => void): void {
    this.socket.write(frame, () => onTaken());
  }

  close(): void {
    this.failed ??= new Error("closed by the generator");
    this.socket.destroy();
  }

  private fail(error: Error): void {
    if (this.failed !== undefined) return;
    this.failed = error;
    if (this.waiting.length > 0) this.onFailure(error);
  }

  private take(bytes: Buffer, length: number): void {
    for (let at = 0; at < length;) {
      if (this.need < 0) {
        const part = Math.min(4 - this.have, length - at);
        bytes.copy(this.prefix, this.have, at, at + part);
        at += part;
        this.have += part;
        if (this.have < 4) return;
        this.need = this.prefix.readInt32BE(0);
        this.have = 0;
        if (this.need > this.body.length) this.body = Buffer.allocUnsafe(Math.max(this.need, 2 * this.body.length));
      }
      const part = Math.min(this.need - this.have, length - at);
      bytes.copy(this.body, this.have, at, at + part);
      at += part;
      this.filled(part);
    }
  }

  private restOfBody(): Buffer | undefined {
    return this.need - this.have >= READ_BYTES ? this.body.subarray(this.have, this.need) : undefined;
  }

  private filled(length: number): void {
    this.have += length;
    if (this.have < this.need) return;
    const answer = this.body.subarray(0, this.need);
    this.need = -1;
    this.have = 0;
    this.waiting.shift()!(answer);
  }
}

function raise(error: Error): never {
  throw error;
}

const TLS = "tls://";

/** The address of another node of the same cluster, reached in the same way. */
export const sameWay = (known: string, address: string): string => (known.startsWith(TLS) ? TLS + address : address);

function placeOf(address: string): { isEncrypted: boolean; host: string; port: number } {
  const isEncrypted = address.startsWith(TLS);
  const plain = isEncrypted ? address.slice(TLS.length) : address;
  const at = plain.lastIndexOf(":");
  return { isEncrypted, host: plain.slice(0, at), port: Number(plain.slice(at + 1)) };
}
