import { readSync } from "node:fs";
import type { Socket } from "node:net";
import { type BufferPool, FileRange, type Piece } from "@moldau/base";
import { PipeRange } from "./parcels/kernel-pipes";
import { type SendFile, systemCalls } from "./system-calls";
import { descriptorOf } from "./socket-handle";

/** Without sendfile, a file is read and written in parts of this size. Smaller ones cost more with TLS. */
const COPY_BYTES = 1024 * 1024;
/** While the socket is full, this much of a file is written the usual way: the end of that write tells that there is room again. */
const PROBE_BYTES = 256;
/** The most that is sent at a time, so that other connections get their turn. */
const TURN_BYTES = 4 * 1024 * 1024;

interface Item {
  readonly piece: Piece;
  /** Called when the system has taken the whole response. */
  readonly onSent: (() => void) | undefined;
}

export interface SendQueueOptions {
  readonly socket: Socket;
  readonly memory: BufferPool;
  /** Without it, files are read and written. */
  readonly sendFile: SendFile | undefined;
  /** Bytes were sent. */
  moved(): void;
  /** The queue is empty: everything is sent, or in the socket's own buffers. */
  emptied(): void;
  /** The rest cannot be sent. */
  failed(reason: string): void;
}

/**
 * Sends responses that contain ranges of files, and the responses after them, in order. The kernel copies from the file to the
 * socket's descriptor (sendfile), which libuv does not notice, so this happens only while the socket itself has nothing to send.
 * If sendfile fails, the file is read instead, and that reports what is wrong. Bytes in kernel pipes go the same way, by splice.
 */
export class SendQueue {
  private queue: Item[] = [];
  /** Bytes of the first piece that are sent. */
  private sent = 0;
  /** Whether sending is paused until a callback resumes it. */
  private waits = false;
  private isClosed = false;
  /** Bytes that wait to be sent. */
  bytes = 0;
  /** The part of `bytes` that lies in memory, not in files. */
  bytesInMemory = 0;

  constructor(private readonly options: SendQueueOptions) {}

  get isBusy(): boolean {
    return this.queue.length > 0;
  }

  /** Appends pieces; `onSent` is called when all of them are sent. The first one must not be a range of a file. */
  push(pieces: readonly Piece[], onSent: () => void): void {
    const last = pieces.length - 1;
    for (const [i, piece] of pieces.entries()) {
      this.queue.push({ piece, onSent: i === last ? onSent : undefined });
      this.bytes += piece.length;
      if (!(piece instanceof FileRange)) this.bytesInMemory += piece.length;
    }
  }

  /** Sends what can be sent now. */
  advance(): void {
    if (this.waits || this.isClosed || this.queue.length === 0) return;
    let room = TURN_BYTES;
    while (this.queue.length > 0) {
      const { piece } = this.queue[0]!;
      if (!(piece instanceof FileRange)) {
        this.taken(this.sendAhead(piece) ?? this.write(piece));
        continue;
      }
      // The callback of the socket's pending write resumes sending.
      if (this.options.socket.writableLength > 0) {
        this.waits = true;
        return;
      }
      if (room <= 0) {
        this.waits = true;
        setImmediate(() => this.resume());
        return;
      }
      const took = this.send(piece, Math.min(piece.length - this.sent, room));
      if (took === undefined) return;
      room -= took;
      this.taken(took);
    }
    this.options.emptied();
  }

  /** Discards the queue when the connection has ended. */
  close(): void {
    this.isClosed = true;
    this.queue = [];
    this.bytes = this.bytesInMemory = 0;
  }

  private resume(): void {
    if (this.isClosed || !this.waits) return;
    this.waits = false;
    this.options.moved();
    this.advance();
  }

  /** `count` bytes of the first piece are sent, or in the socket's own buffers. */
  private taken(count: number): void {
    this.bytes -= count;
    this.sent += count;
    const { piece, onSent } = this.queue[0]!;
    if (!(piece instanceof FileRange)) this.bytesInMemory -= count;
    if (this.sent < piece.length) return;
    this.queue.shift();
    this.sent = 0;
    // For bytes in memory, the callback of the socket's write reports the end.
    if (piece instanceof FileRange) onSent?.();
  }

  /** Lets a header leave in one packet with the range after it. Returns how much the socket took; undefined if nothing. */
  private sendAhead(piece: Uint8Array): number | undefined {
    const { queue } = this;
    const { socket } = this.options;
    // A header may consist of two pieces.
    const isHeader = queue[1]?.piece instanceof FileRange || queue[2]?.piece instanceof FileRange;
    if (!isHeader || queue[0]!.onSent !== undefined || this.sent > 0 || socket.writableLength > 0) return undefined;
    const descriptor = descriptorOf(socket);
    try {
      const took = descriptor === undefined ? undefined : systemCalls()?.sendAhead(descriptor, piece);
      return took === "full" ? undefined : took;
    } catch {
      // The usual write reports what is wrong.
      return undefined;
    }
  }

  private write(piece: Uint8Array): number {
    const { onSent } = this.queue[0]!;
    const rest = this.sent === 0 ? piece : piece.subarray(this.sent);
    this.options.socket.write(rest, (error) => {
      if (error) return;
      onSent?.();
      this.resume();
    });
    return rest.length;
  }

  /** Returns how many bytes were sent; undefined if sending cannot continue here. */
  private send(range: FileRange, length: number): number | undefined {
    const { socket, sendFile } = this.options;
    const descriptor = descriptorOf(socket);
    // A `PipeRange` is a `FileRange` in a kernel pipe, which has no positions.
    const position = range instanceof PipeRange ? null : range.position + this.sent;
    let took: number | "full" | undefined;
    try {
      if (descriptor !== undefined && sendFile !== undefined) {
        if (position === null) took = systemCalls()!.splice(range.descriptor, descriptor, length);
        else took = sendFile(descriptor, range.descriptor, position, length);
      }
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "EPIPE" || code === "ECONNRESET") return this.fail(code);
      // The file system does not support sendfile, or the disk is bad: reading the file works, or reports the error.
    }
    if (took === 0) return this.fail(`a file ended ${length} bytes before the end of the range to be sent`);
    if (typeof took === "number") return took;
    return this.copy(range.descriptor, position, length, took === "full" ? PROBE_BYTES : COPY_BYTES);
  }

  /** Reads up to `mostBytes` of a file or pipe, and writes them to the socket. Returns their number; undefined after a failure. */
  private copy(descriptor: number, position: number | null, length: number, mostBytes: number): number | undefined {
    const { socket, memory } = this.options;
    const wanted = Math.min(length, mostBytes);
    const buffer = memory.take(wanted);
    let count: number;
    try {
      count = readSync(descriptor, buffer, 0, wanted, position);
    } catch (error) {
      return this.fail((error as Error).message);
    }
    if (count === 0) return this.fail(`a file ended ${length} bytes before the end of the range to be sent`);
    socket.write(buffer.subarray(0, count), (error) => {
      memory.give(buffer);
      if (!error) this.resume();
    });
    return count;
  }

  private fail(reason: string): undefined {
    this.close();
    this.options.failed(reason);
  }
}
