import type { Socket } from "node:net";
import { timerMs } from "@moldau/base";
import { clientOf } from "./remote-address";

/**
 * The decision about a new connection. "accept" accepts it after `afterMs`, during which later connections to its port wait too.
 * "close" holds it open without reading, and closes it after `afterMs`.
 */
export type Admission =
  | { readonly kind: "accept"; readonly afterMs: number }
  | { readonly kind: "close"; readonly afterMs: number };

/** New connections of a port that may wait to be accepted. Further ones are closed, as the system does with a full backlog. */
const WAITING_MAX = 1024;
/** Refused connections that are held open before they are closed. Further ones are closed at once. */
const HELD_MAX = 1024;
const atOnce: Admission = { kind: "accept", afterMs: 0 };
const tooFast = "this address opens connections too fast (connection_creation_rate)";

/**
 * Why a connection was closed before it was accepted, for counters. The first two name the configuration key or the quota.
 */
export type RejectionReason =
  | "max_connections_per_ip"
  | "connection_creation_rate"
  | "backlog"
  | "tls_handshake"
  | "proxy_protocol";

export interface PendingConnectionsOptions {
  accept(socket: Socket): void;
  /** No connection is examined or accepted before this resolves. */
  ready?: Promise<void> | undefined;
  admit?: ((address: string) => Admission) | undefined;
  /** Whether one more connection fits. Where it does not, new ones wait until `slotFree` is called. */
  hasSlot(): boolean;
  /** Connections begin to wait for a slot. */
  blocked(): void;
  /** A connection was closed instead of accepted. */
  refused(address: string, reason: string, refusedFor: RejectionReason): void;
}

/**
 * New connections of one port, in order of arrival, until they are accepted or closed. Nothing is read from them meanwhile. A
 * delay of the first one, or reaching max.connections, holds up the later ones, as in Kafka's acceptor.
 */
export class PendingConnections {
  private waiting: Socket[] = [];
  /** The first connection, when it waits only for a slot. */
  private first: Socket | undefined;
  private isBlocked = false;
  private busy = false;
  /** Refused connections that are held open before they are closed. */
  private readonly held = new Set<Socket>();
  private readonly timers = new Set<NodeJS.Timeout>();
  /** Whether the first connection is waiting for `ready`, or waiting out the delay of its admission. */
  private delayed: boolean;
  private closed = false;

  constructor(private readonly options: PendingConnectionsOptions) {
    this.delayed = options.ready !== undefined;
    void options.ready?.then(() => this.endDelay());
  }

  add(socket: Socket): void {
    const { refused } = this.options;
    if (this.closed) return void socket.destroy();
    if (this.waiting.length >= WAITING_MAX) {
      refused(clientOf(socket).address, `${WAITING_MAX} connections are waiting to be accepted`, "backlog");
      socket.destroy();
      return;
    }
    // Without a listener, the error of a client that disconnects early would end the process.
    socket.on("error", ignore);
    this.waiting.push(socket);
    this.next();
  }

  /** Closes all connections that wait. */
  close(): void {
    this.closed = true;
    for (const timer of this.timers) clearTimeout(timer);
    for (const socket of [...this.waiting, ...this.held]) socket.destroy();
    this.first?.destroy();
    this.first = undefined;
    this.waiting = [];
    this.held.clear();
  }

  /** There may be a free slot. */
  slotFree(): void {
    if (this.isBlocked) this.next();
  }

  private next(): void {
    // Accepting a connection may end it at once, which frees a slot and calls this again.
    if (this.busy) return;
    this.busy = true;
    while (!this.delayed && this.step());
    this.busy = false;
  }

  /** Decides about the first connection, or accepts it. Returns whether there is more to do now. */
  private step(): boolean {
    if (this.first !== undefined) {
      const blocked = !this.options.hasSlot();
      if (blocked && !this.isBlocked) this.options.blocked();
      this.isBlocked = blocked;
      if (blocked) return false;
      const socket = this.first;
      this.first = undefined;
      this.take(socket);
      return true;
    }
    const socket = this.waiting.shift();
    if (socket === undefined) return false;
    const { address } = clientOf(socket);
    const { kind, afterMs } = this.options.admit?.(address) ?? atOnce;
    if (kind === "close" && this.held.size >= HELD_MAX) {
      this.options.refused(address, tooFast, "connection_creation_rate");
      socket.destroy();
    } else if (kind === "close") {
      this.held.add(socket);
      this.after(afterMs, () => {
        this.held.delete(socket);
        this.options.refused(address, tooFast, "connection_creation_rate");
        socket.destroy();
      });
    } else {
      this.first = socket;
      if (afterMs > 0) {
        this.delayed = true;
        this.after(afterMs, () => this.endDelay());
      }
    }
    return true;
  }

  private endDelay(): void {
    this.delayed = false;
    this.next();
  }

  private take(socket: Socket): void {
    socket.off("error", ignore);
    if (!socket.destroyed) this.options.accept(socket);
  }

  private after(ms: number, work: () => void): void {
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      work();
    }, timerMs(ms));
    this.timers.add(timer);
  }
}

function ignore(): void {
  // The client has disconnected; there is nothing to do.
}
