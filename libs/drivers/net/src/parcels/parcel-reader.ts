// Reads parcels from a bulk lane, which is a connection between two processes that carries large record batches outside gRPC. A
// parcel is a length-prefixed run of bytes; `parcel.ts` has the format. If the receiver only passes a parcel on to another
// socket, its bytes go into a kernel pipe, pipe(7), and never enter this process's memory.

import type { BufferPool } from "@moldau/base";
import type { StreamReader } from "../frame-reader";
import { type KernelPipe, systemCalls } from "../system-calls";
import { type KernelPipes, PipeRange } from "./kernel-pipes";
import { HEADER_BYTES, readHeader, ReceivedParcel } from "./parcel";

export interface ParcelReaderOptions {
  readonly memory: BufferPool;
  /** The pipes for parcels that are passed on. If no pipe is available, those parcels are read into memory. */
  readonly pipes?: KernelPipes | undefined;
  /** Asked at each header, before anything is allocated. After `false` nothing more is read. */
  admits(length: number): boolean;
  onParcel(parcel: ReceivedParcel): void;
}

type InPipe = { at: "pipe"; parcel: ReceivedParcel; pipe: KernelPipe; filled: number; missing: number };
type InMemory = { at: "memory"; parcel: ReceivedParcel; buffer: Uint8Array; filled: number; length: number };
type State = { at: "header"; filled: number } | InPipe | InMemory | { at: "closed" };

/**
 * Cuts a stream into parcels, without a copy. Transitions:
 * - header -> memory -> header
 * - header -> pipe (the parcel is passed on) -> pipe (the next one, when one is full) | memory (no pipe is left) | header
 * - any -> closed
 *
 * Node tells that a socket is readable only by reading from it. So while a parcel goes into a pipe, Node gets room for a single byte;
 * that byte is written to the pipe, and all that has arrived after it follows by `splice`.
 */
export class ParcelReader implements StreamReader {
  private state: State = { at: "header", filled: 0 };
  private readonly header = Buffer.alloc(HEADER_BYTES);
  private readonly oneByte = Buffer.alloc(1);

  /** `descriptor`: of the socket that reads into `space()`; undefined if the bytes come another way, as with TLS. */
  constructor(
    private readonly options: ParcelReaderOptions,
    private readonly descriptor: number | undefined,
  ) {}

  space(): Uint8Array {
    const { state } = this;
    if (state.at === "header") return this.header.subarray(state.filled);
    // If the buffer has room for the next header too, that saves a system call.
    if (state.at === "memory") return state.buffer.subarray(state.filled, state.length + HEADER_BYTES);
    return this.oneByte;
  }

  filled(bytes: number): void {
    const { state } = this;
    if (state.at === "header") this.headerHas(state.filled + bytes);
    else if (state.at === "memory") this.filledMemory(state, bytes);
    else if (state.at === "pipe") this.passByte(state);
  }

  push(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length && this.state.at !== "closed";) {
      const space = this.space();
      const part = chunk.subarray(at, at + space.length);
      space.set(part);
      at += part.length;
      this.filled(part.length);
    }
  }

  /** Frees an incomplete parcel when the stream has ended. */
  close(): void {
    if ("parcel" in this.state) this.state.parcel.giveBack();
    this.state = { at: "closed" };
  }

  private headerHas(filled: number): void {
    this.state = { at: "header", filled: filled % HEADER_BYTES };
    if (filled < HEADER_BYTES) return;
    const { length, isPassedOn } = readHeader(this.header);
    if (!this.options.admits(length)) return this.close();
    if (length === 0) return;
    const parcel = new ReceivedParcel(length);
    const next = isPassedOn ? this.intoPipe(parcel, length) : this.intoMemory(parcel, length);
    if (next.at === "pipe") this.splice(next);
  }

  private intoMemory(parcel: ReceivedParcel, length: number): InMemory {
    const { memory } = this.options;
    const buffer = memory.take(length);
    parcel.lend(() => memory.give(buffer));
    return (this.state = { at: "memory", parcel, buffer, filled: 0, length });
  }

  private filledMemory(state: InMemory, bytes: number): void {
    state.filled += bytes;
    const { parcel, buffer, filled, length } = state;
    if (filled < length) return;
    for (let at = length; at < filled; at++) this.header[at - length] = buffer[at]!;
    parcel.pieces.push(Buffer.from(buffer.buffer, 0, length));
    this.complete(parcel);
    if (this.state.at !== "closed") this.headerHas(filled - length);
  }

  private intoPipe(parcel: ReceivedParcel, missing: number): InPipe | InMemory {
    const pipes = this.descriptor === undefined ? undefined : this.options.pipes;
    const pipe = pipes?.take();
    if (pipe === undefined) return this.intoMemory(parcel, missing);
    parcel.lend(() => pipes!.give(pipe));
    return (this.state = { at: "pipe", parcel, pipe, filled: 0, missing });
  }

  private passByte(state: InPipe): void {
    if (!systemCalls()!.writeByte(state.pipe, this.oneByte)) {
      this.leavePipe(state);
      return this.push(this.oneByte);
    }
    this.filledPipe(state, 1);
    // A byte hardly ever arrives alone: if nothing follows it, it took the pipe's last place, or splice does not work here.
    if (state.missing > 0 && this.splice(state) === 0) this.leavePipe(state);
  }

  /** Moves what has arrived, as far as the pipe has room; returns how much that was. */
  private splice(state: InPipe): number {
    let moved: number | "full" = 0;
    try {
      moved = systemCalls()!.splice(this.descriptor!, state.pipe.writeEnd, state.missing);
    } catch {
      // If the connection is broken, Node's next read reports it.
    }
    if (moved === "full") return 0;
    this.filledPipe(state, moved);
    return moved;
  }

  private filledPipe(state: InPipe, bytes: number): void {
    state.filled += bytes;
    state.missing -= bytes;
    if (state.missing === 0) this.leavePipe(state);
  }

  /**
   * Ends the use of a pipe. The rest of the parcel goes into a new pipe, or into memory if this one took no more than the
   * single byte.
   */
  private leavePipe({ parcel, pipe, filled, missing }: InPipe): void {
    if (filled > 0) parcel.pieces.push(new PipeRange(pipe, filled));
    if (missing === 0) this.complete(parcel);
    else if (filled > 1) this.intoPipe(parcel, missing);
    else this.intoMemory(parcel, missing);
  }

  private complete(parcel: ReceivedParcel): void {
    this.state = { at: "header", filled: 0 };
    this.options.onParcel(parcel);
  }
}
