import { formatAddress, timerMs } from "@moldau/base";
import { connect, type LookupFunction, type Socket } from "node:net";
import { type Received, ReceiveActivity } from "./receive-activity";
import type { RpcAddress } from "../service";
import { authenticateDialled, type ListenerDial } from "../access/listener-dial";
import { secureDialled, type DialSecurity, PlaintextPeer, SetupTimeout } from "../access/secure-dial";

export interface DialerOptions {
  lookup: LookupFunction;
  /**
   * A connection attempt that has brought no byte by then is given up, whether TCP or HTTP/2 is waiting
   * (socket.connection.setup.timeout.ms).
   */
  setupTimeoutMs: number;
  /** The timeout doubles after each failure, up to this value (socket.connection.setup.timeout.max.ms). */
  setupTimeoutMaxMs: number;
  /** A connection on which nothing arrives for this long is closed. */
  silenceMs: number;
  /** Node certificates. Without them and without `listener`, connections are in plaintext. */
  security?: DialSecurity | undefined;
  /** The security of the peer's listener. */
  listener?: ListenerDial | undefined;
  /** Supplies connections that the peer has opened, so that none are dialled (`callbacks.ts`). */
  callback?: ((timeoutMs: number) => Promise<Socket>) | undefined;
  /** Whether the caller of `dial` watches and closes the connection from then on. */
  handsOver?: boolean;
  /** Called if the peer keeps closing plaintext connections without sending a byte, as a peer that requires TLS does. */
  onUnheard?: () => void;
}

/** If a name has several addresses, each gets this long before the next one is tried. Unit: ms. */
const ADDRESS_MS = 500;
/** How long a closing connection may take to send its remaining data. Unit: ms. */
const END_MS = 500;

/** A peer also closes a connection without a byte if it stops, or if this process was paused, but not so many in a row. */
const UNHEARD_MIN = 3;

/**
 * Opens the TCP connections to one address and closes silent ones. Without it, the kernel waits two minutes for a machine that
 * does not respond, with ever longer pauses between attempts, and gRPC waits forever for a machine that died after accepting the
 * connection.
 */
export class Dialer {
  private timeoutMs: number;
  /** Whether the next connection is in plaintext, if the credentials have `triesPlaintext`. Each rejection changes that. */
  private isPlaintextTurn: boolean;
  /** How many plaintext connections in a row the peer has closed without sending a byte. */
  private unheard = 0;
  /** The current connection, and earlier ones that still answer their last calls. */
  private readonly connections = new Map<Socket, ReceiveActivity>();

  constructor(
    private readonly address: RpcAddress,
    private readonly options: DialerOptions,
  ) {
    this.timeoutMs = options.setupTimeoutMs;
    this.isPlaintextTurn = this.triesPlaintext;
  }

  /** Resolves with the connected socket, which is closed later if nothing arrives on it. */
  async dial(): Promise<Socket> {
    const { security, listener, callback } = this.options;
    if (callback !== undefined) return this.watch(await callback(this.timeoutMs));
    if (security !== undefined) {
      try {
        return await this.open((below) => secureDialled(below, security));
      } catch (error) {
        if (!(error instanceof PlaintextPeer) || !security.tls.acceptsPlaintext) throw error;
      }
    }
    if (listener === undefined || this.isPlaintextTurn) return this.open();
    return this.open((below) =>
      authenticateDialled(below, this.address.host, listener).catch((error: unknown) => {
        this.isPlaintextTurn = this.triesPlaintext;
        throw error;
      }),
    );
  }

  private get triesPlaintext(): boolean {
    return this.options.listener?.credentials.triesPlaintext === true;
  }

  private async open(secure?: (below: Socket) => Promise<Socket>): Promise<Socket> {
    const below = await this.connect();
    if (secure === undefined && this.options.listener === undefined)
      below.once("close", () => this.countUnheard(below));
    const socket = secure === undefined ? below : await secure(below);
    if (this.options.handsOver) this.connections.delete(below);
    return socket;
  }

  private countUnheard(closed: Socket): void {
    if (closed.bytesRead > 0) this.unheard = 0;
    // Without the peer's end of the stream, this side has given up, for example on a paused peer.
    else if (closed.readableEnded && ++this.unheard >= UNHEARD_MIN) this.options.onUnheard?.();
  }

  private watch(socket: Socket): Socket {
    this.connections.set(socket, new ReceiveActivity(socket, this.options.silenceMs));
    return socket.once("close", () => this.connections.delete(socket));
  }

  private connect(): Promise<Socket> {
    const { host, port } = this.address;
    const { lookup } = this.options;
    const socket = connect({ host, port, lookup, noDelay: true, autoSelectFamilyAttemptTimeout: ADDRESS_MS });
    this.watch(socket);
    const { isPlaintextTurn } = this;
    const timer = setTimeout(() => this.tooLate(socket), timerMs(this.timeoutMs));
    let isOpen = false;
    return new Promise((resolve, reject) => {
      socket.once("connect", () => {
        isOpen = true;
        resolve(socket);
      });
      // This listener stays: an error after connecting must not end the process.
      socket.on("error", reject);
      socket.once("close", () => {
        clearTimeout(timer);
        if (isOpen && socket.bytesRead === 0 && isPlaintextTurn) this.isPlaintextTurn = false;
        reject(new Error(`${formatAddress(host, port)} closed the connection`));
      });
    });
  }

  /** Call every TICK_MS. Returns what has arrived since the last call. */
  tick(): Received {
    let most: Received = "nothing";
    for (const [socket, activity] of this.connections) {
      if (socket.bytesRead === 0) continue; // `tooLate` checks those
      this.timeoutMs = this.options.setupTimeoutMs;
      const arrived = activity.tick();
      if (arrived === "data" || most === "nothing") most = arrived;
      if (activity.ended) socket.destroy(new Error(`nothing arrived for ${this.options.silenceMs} ms`));
    }
    return most;
  }

  /** Closes the connections, silent ones included. */
  close(): void {
    setTimeout(() => {
      for (const socket of this.connections.keys()) socket.destroy();
    }, END_MS).unref();
  }

  private tooLate(socket: Socket): void {
    if (socket.bytesRead > 0 || !this.connections.has(socket)) return;
    const spentMs = this.timeoutMs;
    this.timeoutMs = Math.max(spentMs, Math.min(2 * spentMs, this.options.setupTimeoutMaxMs));
    socket.destroy(
      new SetupTimeout(`the connection was not established within ${spentMs} ms (socket.connection.setup.timeout.ms)`),
    );
  }
}
