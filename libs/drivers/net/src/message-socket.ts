import { writevSync } from "node:fs";
import type { Socket } from "node:net";
import type { BufferPool } from "@moldau/base";
import { type Arrived, feed, FrameError, FrameReader, LENGTH_BYTES, withLength } from "./frame-reader";
import { descriptorOf, readInto } from "./socket-handle";

/** Up to this size, joining the pieces of a message costs less than passing them one by one. */
const JOIN_BYTES = 8 * 1024;

export interface MessageSocketOptions {
  readonly memory: BufferPool;
  /** The longest message that is accepted, and the most that may wait for a peer that does not read. Unit: bytes. */
  readonly bytesMax: number;
  /** The message lies in `memory`; the receiver may give it back. */
  onMessage(message: Uint8Array): void;
  /** Called once, also for `close`. */
  closed(reason: string): void;
}

/**
 * A connection that carries length-prefixed messages in both directions, and never keeps the sender's memory. The kernel copies
 * directly from that memory if the socket has room. Only the rest is copied here, as is everything with TLS and on Windows.
 */
export class MessageSocket {
  /** Counts the reads. */
  reads = 0;
  readonly #socket: Socket;
  readonly #reader: FrameReader;
  readonly #options: MessageSocketOptions;
  #isClosed = false;

  /** Takes over a connection, with or without TLS, on which no message has arrived yet. */
  constructor(connected: Socket, options: MessageSocketOptions) {
    this.#options = options;
    this.#reader = new FrameReader({
      maxFrameBytes: options.bytesMax,
      memory: options.memory,
      onFrame: (frame) => {
        if (frame.length > 0 && !this.#isClosed) options.onMessage(frame);
      },
    });
    this.#socket = readInto(connected, this.#reader, (arrived) => this.#read(arrived));
    this.#socket.on("error", (error: NodeJS.ErrnoException) => this.close(error.code ?? error.message));
    for (const event of ["end", "close"]) this.#socket.on(event, () => this.close("the peer closed the connection"));
  }

  /** Sends the concatenation of `pieces`, which are not read after this call. An empty message is a keep-alive. */
  send(pieces: readonly Uint8Array[]): void {
    const length = lengthOf(pieces);
    if (length > JOIN_BYTES) return this.write([withLength(length, LENGTH_BYTES), ...pieces]);
    if (this.#isClosed) return;
    const message = withLength(length, LENGTH_BYTES + length);
    let position = LENGTH_BYTES;
    for (const piece of pieces) {
      message.set(piece, position);
      position += piece.length;
    }
    const taken = this.#writeDirectly([message]);
    if (taken < message.length && this.#hasRoom()) this.#socket.write(taken === 0 ? message : message.subarray(taken));
  }

  /** Like `send`, without the length: for a preface. */
  write(pieces: Uint8Array[]): void {
    if (this.#isClosed) return;
    const length = lengthOf(pieces);
    const taken = this.#writeDirectly(pieces);
    if (taken < length && this.#hasRoom()) this.#writeCopy(pieces, taken, length);
  }

  close(reason: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#socket.destroy();
    this.#options.closed(reason);
  }

  #read(arrived: Arrived): boolean {
    this.reads++;
    try {
      feed(this.#reader, arrived);
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.close(`the peer sent an invalid message length (the limit is ${this.#options.bytesMax} bytes)`);
    }
    return true;
  }

  /** Returns how many bytes the kernel took. */
  #writeDirectly(pieces: Uint8Array[]): number {
    const descriptor = descriptorOf(this.#socket);
    if (descriptor === undefined || this.#socket.writableLength > 0) return 0;
    try {
      return writevSync(descriptor, pieces);
    } catch {
      // The socket is full or broken. Node's write waits for it, or reports the error.
      return 0;
    }
  }

  /** Closes the connection if too much waits for the peer. */
  #hasRoom(): boolean {
    const waitingBytes = this.#socket.writableLength;
    if (waitingBytes > this.#options.bytesMax) this.close(`the peer has not read ${waitingBytes} bytes`);
    return !this.#isClosed;
  }

  /** Copies what follows the first `skipped` bytes of the pieces, and queues that copy in the socket. */
  #writeCopy(pieces: readonly Uint8Array[], skipped: number, length: number): void {
    const { memory } = this.#options;
    const restBytes = length - skipped;
    // Pooled buffers are up to twice as large as needed, so a backlog does not use them.
    const isPooled = this.#socket.writableLength === 0 && restBytes > JOIN_BYTES;
    const rest = isPooled ? memory.take(restBytes).subarray(0, restBytes) : Buffer.allocUnsafe(restBytes);
    let position = -skipped;
    for (const piece of pieces) {
      if (position >= 0) rest.set(piece, position);
      else if (position + piece.length > 0) rest.set(piece.subarray(-position));
      position += piece.length;
    }
    this.#socket.write(rest, isPooled ? () => memory.give(rest) : undefined);
  }
}

function lengthOf(pieces: readonly Uint8Array[]): number {
  let length = 0;
  for (const piece of pieces) length += piece.length;
  return length;
}
