// The messages of one connection. Both directions have backpressure, so a connection buffers about one message.
import type { Socket } from "node:net";
import { PostgresError } from "../errors";
import { Fields } from "./fields";

const BUFFER_BYTES = 64 * 1024;
/** How long a client that does not read or close can keep its connection after the last message. */
const LINGER_MS = 2_000;

export class ConnectionClosed extends Error {}

export class Channel {
  private received: Buffer[] = [];
  private receivedBytes = 0;
  private neededBytes = 0;
  private unsent: Buffer[] = [];
  private unsentBytes = 0;
  private wake: (() => void) | undefined;

  constructor(readonly socket: Socket) {
    socket.on("data", this.onData).on("drain", this.onEvent).on("close", this.onEvent).resume();
  }

  /** A message of the start of a connection, which has no type. */
  async readUntyped(bytesMax: number): Promise<Fields> {
    return this.readBody((await this.take(4)).readUInt32BE(), bytesMax);
  }

  async read(bytesMax: number): Promise<{ type: string; fields: Fields }> {
    const header = await this.take(5);
    return { type: header.toString("latin1", 0, 1), fields: await this.readBody(header.readUInt32BE(1), bytesMax) };
  }

  send(message: Buffer): void {
    this.unsent.push(message);
    this.unsentBytes += message.length;
  }

  get isFull(): boolean {
    return this.unsentBytes >= BUFFER_BYTES;
  }

  /** Resolves when the socket can take more. Rejects with `ConnectionClosed`. */
  async flush(): Promise<void> {
    if (this.unsentBytes > 0 && this.socket.writable) this.socket.write(Buffer.concat(this.unsent));
    [this.unsent, this.unsentBytes] = [[], 0];
    while (this.socket.writableNeedDrain) await this.nextEvent();
  }

  close(): void {
    const { socket } = this;
    if (socket.destroyed || socket.writableEnded) return;
    // A socket that is destroyed with unread input resets the connection, and the client may then miss the error.
    socket.off("data", this.onData).resume().end(Buffer.concat(this.unsent));
    const timer = setTimeout(() => socket.destroy(), LINGER_MS).unref();
    socket.once("close", () => clearTimeout(timer));
  }

  /** Gives up the socket for TLS. Bytes that precede the handshake must not count as encrypted. */
  release(): void {
    if (this.receivedBytes > 0)
      throw new PostgresError("protocol_violation", "Unencrypted data follows the request for TLS.");
    this.socket.pause().off("data", this.onData).off("drain", this.onEvent).off("close", this.onEvent);
  }

  private async readBody(length: number, bytesMax: number): Promise<Fields> {
    if (length < 4) throw new PostgresError("protocol_violation", "A message has an invalid length.");
    if (length > bytesMax)
      throw new PostgresError("program_limit_exceeded", `A message has ${length} bytes; the limit is ${bytesMax}.`);
    return new Fields(await this.take(length - 4));
  }

  private async take(length: number): Promise<Buffer> {
    this.neededBytes = length;
    while (this.receivedBytes < length) {
      this.socket.resume();
      await this.nextEvent();
    }
    this.neededBytes = 0;
    const all = this.received.length === 1 ? this.received[0]! : Buffer.concat(this.received);
    this.receivedBytes -= length;
    this.received = this.receivedBytes > 0 ? [all.subarray(length)] : [];
    return all.subarray(0, length);
  }

  private async nextEvent(): Promise<void> {
    if (this.socket.destroyed) throw new ConnectionClosed();
    await new Promise<void>((resolve) => (this.wake = resolve));
  }

  private readonly onEvent = (): void => this.wake?.();

  private readonly onData = (chunk: Buffer): void => {
    this.received.push(chunk);
    this.receivedBytes += chunk.length;
    if (this.receivedBytes >= Math.max(this.neededBytes, BUFFER_BYTES)) this.socket.pause();
    if (this.receivedBytes >= this.neededBytes) this.wake?.();
  };
}
