import type { Socket } from "node:net";
import { InFlightSet, type Piece } from "@moldau/base";
import { writeAtEndOfTurn } from "../end-of-turn";
import { feed } from "../frame-reader";
import { SendQueue } from "../send-queue";
import { descriptorOf, readInto } from "../socket-handle";
import { systemCalls } from "../system-calls";
import { type OutgoingParcel, writeHeader } from "./parcel";
import { ParcelReader, type ParcelReaderOptions } from "./parcel-reader";

export interface ParcelSocketOptions extends ParcelReaderOptions {
  /** Sent before the first parcel. */
  readonly preface?: Uint8Array | undefined;
  /** Called once, also for `close`. */
  closed(reason: string): void;
}

/**
 * A connection between two processes that carries parcels in both directions, in order, with as few copies as the system
 * allows. A parcel is a length-prefixed run of bytes, usually record batches; `parcel.ts` has the format.
 */
export class ParcelSocket {
  /** Whether the kernel sends ranges of files. Otherwise they are read first. */
  readonly sendsFiles: boolean;
  private readonly socket: Socket;
  private readonly reader: ParcelReader;
  private readonly queue: SendQueue;
  /** The callbacks of the `send` calls whose bytes have not left yet. */
  private readonly unsent = new InFlightSet<() => void>();
  private state: "open" | "ending" | "closed" = "open";
  private flushes = false;
  /** Counts the reads. Node's count of bytes leaves out those that were spliced. */
  reads = 0;

  /** Takes over a connection, with or without TLS, on which no parcel has arrived yet. */
  constructor(
    connected: Socket,
    private readonly options: ParcelSocketOptions,
  ) {
    const descriptor = descriptorOf(connected);
    const sendFile = descriptor === undefined ? undefined : systemCalls()?.sendFile;
    this.sendsFiles = sendFile !== undefined;
    this.reader = new ParcelReader(options, descriptor);
    this.socket = readInto(connected, this.reader, (arrived) => {
      this.reads++;
      feed(this.reader, arrived);
      return true;
    });
    this.socket.on("error", (error: NodeJS.ErrnoException) => this.close(error.code ?? error.message));
    for (const event of ["end", "close"]) this.socket.on(event, () => this.close("the peer closed the connection"));
    this.queue = new SendQueue({
      socket: this.socket,
      memory: options.memory,
      sendFile,
      moved: () => undefined,
      emptied: () => this.endIfSent(),
      failed: (reason) => this.close(reason),
    });
    if (options.preface !== undefined) this.socket.write(options.preface);
  }

  get isOpen(): boolean {
    return this.state === "open";
  }

  /** Calls `done` when the pieces are no longer read: they are sent, or never will be. */
  send(parcels: readonly OutgoingParcel[], done?: () => void): void {
    if (this.state !== "open") return done?.();
    const pieces: Piece[] = [];
    for (const parcel of parcels) {
      pieces.push(writeHeader(parcel));
      for (const piece of parcel.pieces) pieces.push(piece);
    }
    const onLeft = (): void => {
      if (this.unsent.delete(onLeft)) done?.();
    };
    this.unsent.add(onLeft);
    this.queue.push(pieces, onLeft);
    if (this.flushes) return;
    this.flushes = true;
    writeAtEndOfTurn(this.flush);
  }

  /** Sends a keep-alive, unless other bytes wait to be sent. */
  ping(): void {
    if (this.unsent.size === 0) this.send([{ length: 0, isPassedOn: false, pieces: [] }]);
  }

  /** Sends what waits. The peer closes the connection when it has read that. */
  end(): void {
    if (this.state !== "open") return;
    this.state = "ending";
    this.endIfSent();
  }

  close(reason: string): void {
    if (this.state === "closed") return;
    this.state = "closed";
    this.socket.destroy();
    this.queue.close();
    this.reader.close();
    for (const onLeft of this.unsent.values()) onLeft();
    this.options.closed(reason);
  }

  /** The parcels of one turn of the event loop leave in one write. */
  private readonly flush = (): void => {
    this.flushes = false;
    this.socket.cork();
    this.queue.advance();
    this.socket.uncork();
  };

  private endIfSent(): void {
    if (this.state === "ending" && !this.queue.isBusy) this.socket.end();
  }
}
