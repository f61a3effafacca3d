// A cheap load generator that does not become the bottleneck: frames are encoded once and only the correlation id changes; answers
// are counted by their length prefix and not decoded.
import { connect, type Socket } from "node:net";
import { Reader, Writer, writeRequestHeader } from "@moldau/protocol";

/** A request frame with length and header, and the correlation id at offset 8. */
export function frameOf(apiKey: number, apiVersion: number, write: (writer: Writer) => void): Buffer {
  const writer = new Writer();
  writeRequestHeader(writer, { apiKey, apiVersion, correlationId: 0, clientId: "moldau-bench" });
  write(writer);
  const body = Buffer.from(writer.toBytes());
  const frame = Buffer.allocUnsafe(4 + body.length);
  frame.writeInt32BE(body.length, 0);
  body.copy(frame, 4);
  return frame;
}

/** A connection with requests in flight; answers arrive in order. */
export class LoadConnection {
  private readonly waiting: { sentAt: number; resolve(body: Buffer): void }[] = [];
  private chunks: Buffer[] = [];
  private have = 0;
  private need = 4;
  private inBody = false;
  private correlationId = 0;

  private constructor(private readonly socket: Socket) {
    socket.setNoDelay(true);
    socket.on("data", (data: Buffer) => this.take(data));
  }

  static open(address: string): Promise<LoadConnection> {
    const at = address.lastIndexOf(":");
    return new Promise((resolve, reject) => {
      const socket = connect({ host: address.slice(0, at), port: Number(address.slice(at + 1)) });
      socket.once("error", reject);
      socket.once("connect", () => resolve(new LoadConnection(socket)));
    });
  }

  /** Sends a frame; resolves with the answer after its length prefix. */
  send(frame: Buffer): Promise<Buffer> {
    frame.writeInt32BE(this.correlationId++ & 0x7fffffff, 8);
    return new Promise((resolve) => {
      this.waiting.push({ sentAt: performance.now(), resolve });
      this.socket.write(frame);
    });
  }

  close(): void {
    this.socket.destroy();
  }

  private take(data: Buffer): void {
    this.chunks.push(data);
    this.have += data.length;
    while (this.have >= this.need) {
      const bytes = this.chunks.length === 1 ? this.chunks[0]! : Buffer.concat(this.chunks);
      const part = bytes.subarray(0, this.need);
      const rest = bytes.subarray(this.need);
      this.chunks = rest.length > 0 ? [rest] : [];
      this.have = rest.length;
      if (this.inBody) {
        this.need = 4;
        this.waiting.shift()!.resolve(part);
      } else this.need = part.readInt32BE(0);
      this.inBody = !this.inBody;
    }
  }
}

/** A reader positioned after the response header (`flexible`: including its empty tag section). */
export function bodyReader(answer: Buffer, flexible: boolean): Reader {
  return new Reader(answer, flexible ? 5 : 4);
}
