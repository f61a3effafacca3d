import type { Socket } from "node:net";
import type { Parcel } from "@moldau/contracts";
import { type KernelPipes, type OutgoingParcel, ParcelSocket, type ReceivedParcel } from "@moldau/net";
import { messageMemory } from "../pipe/message-memory";
import { TICK_MS } from "../connections/liveness";
import { maxMessageOf, silenceOf, windowOf, type WireOptions } from "../wire-options";
import { type Claimant, type Lane, PARCEL_BYTES_MIN } from "./packing";

export interface BulkLaneOptions {
  /** Counts the lanes of a pipe, from 1. Frames name it, so that none gets the parcels of another lane. */
  readonly number: number;
  readonly wire: WireOptions;
  /** The caller's first bytes. The other end responds with a keep-alive. */
  readonly preface?: Uint8Array;
  readonly pipes?: KernelPipes;
  closed?(reason: string): void;
}

/**
 * One end of a bulk lane. Calls between two processes travel as frames on a gRPC stream, the pipe. HTTP/2 copies every byte
 * twice at each end, and cannot send from a file, so large records travel on this second connection instead, as parcels:
 * length-prefixed runs of bytes. Each frame lists its parcels, they are sent in the order of the frames, and they count
 * against the pipe's flow-control window. A frame and its parcels may arrive in either order; this class brings them
 * together.
 *
 * The lane is always read, so a slow client of a gateway holds up no other one. The window bounds what can arrive, and a
 * peer that exceeds it loses the lane.
 */
export class BulkLane implements Lane {
  readonly number: number;
  private readonly socket: ParcelSocket;
  private readonly arrived: ReceivedParcel[] = [];
  /** The frames that wait for their parcels, in order. */
  private readonly claims: { listed: readonly Parcel[]; claimant: Claimant }[] = [];
  /** How far the parcels are ahead of their frames; negative if the frames are ahead. Unit: bytes. */
  private aheadBytes = 0;
  private readonly aheadBytesMax: number;
  /** Whether the caller has received a keep-alive. Other bytes may be a proxy's response to the preface. */
  private isAccepted: boolean;
  private isClosed = false;
  private ended: (() => void) | undefined;
  private ticks = 0;
  private heard = { atTick: 0, reads: 0 };

  constructor(
    connected: Socket,
    private readonly options: BulkLaneOptions,
  ) {
    const { number, wire, preface, pipes } = options;
    this.number = number;
    this.isAccepted = preface === undefined;
    this.aheadBytesMax = windowOf(wire) + maxMessageOf(wire);
    this.socket = new ParcelSocket(connected, {
      preface,
      pipes,
      memory: messageMemory,
      admits: (length) => {
        if (length > 0) return this.count(length, +1);
        // A length of zero is a keep-alive.
        this.isAccepted = true;
        return true;
      },
      onParcel: (parcel) => {
        this.arrived.push(parcel);
        this.match();
      },
      closed: (reason) => {
        this.isClosed = true;
        this.match();
        this.ended?.();
        options.closed?.(reason);
      },
    });
    if (this.isAccepted) this.socket.ping();
  }

  /** Whether parcels can be sent: the lane is accepted, and has not ended. */
  get isOpen(): boolean {
    return this.socket.isOpen && this.isAccepted;
  }

  get sendsFiles(): boolean {
    return this.isOpen && this.socket.sendsFiles;
  }

  /** Call it together with the sending of their frame. Calls `done` when their memory is no longer read. */
  send(parcels: readonly OutgoingParcel[], done?: () => void): void {
    this.socket.send(parcels, done);
  }

  /** Call it for every frame that lists parcels, in the order of the frames. `claimant` may be called at once. */
  claim(listed: readonly Parcel[], claimant: Claimant): void {
    this.claims.push({ listed, claimant });
    if (listed.every(({ length }) => this.count(length, -1))) this.match();
  }

  /** Call every TICK_MS: both ends send keep-alives, and close a lane on which nothing arrives. */
  tick(isPingDue: boolean): void {
    const { reads } = this.socket;
    this.ticks++;
    if (isPingDue && this.isOpen) this.socket.ping();
    if (reads > this.heard.reads) this.heard = { atTick: this.ticks, reads };
    const silentMs = (this.ticks - this.heard.atTick) * TICK_MS;
    if (silentMs >= silenceOf(this.options.wire)) this.socket.close(`nothing arrived for ${silentMs} ms`);
  }

  /** Resolves when the peer has read all parcels, or the connection has broken. */
  end(): Promise<void> {
    if (this.isClosed) return Promise.resolve();
    this.socket.end();
    return new Promise((resolve) => (this.ended = resolve));
  }

  /** Closes the lane, and frees the parcels that wait for their frames. A connection that breaks keeps those parcels. */
  close(reason: string): void {
    for (const parcel of this.arrived.splice(0)) parcel.giveBack();
    this.socket.close(reason);
    this.match();
  }

  /** Counts a parcel that begins to arrive (+1) or is listed (-1). Returns false, with the lane closed, if that breaks the rules. */
  private count(length: number, sign: 1 | -1): boolean {
    this.aheadBytes += sign * length;
    if (length >= PARCEL_BYTES_MIN && Math.abs(this.aheadBytes) <= this.aheadBytesMax) return true;
    this.close(`a parcel of ${length} bytes is too short, or exceeds the window`);
    return false;
  }

  /** Gives each waiting frame its parcels, in order. After the lane has closed, a frame without them gets undefined. */
  private match(): void {
    while (this.claims.length > 0) {
      const { listed, claimant } = this.claims[0]!;
      if (this.arrived.length < listed.length && !this.isClosed) return;
      const isWhole = listed.every(({ length }, i) => this.arrived[i]?.length === length);
      if (!isWhole && this.arrived.length > 0) return this.close("its parcels are not those that the frames list");
      this.claims.shift();
      claimant(isWhole ? this.arrived.splice(0, listed.length) : undefined);
    }
  }
}
