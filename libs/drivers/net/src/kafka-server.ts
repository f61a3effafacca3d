import { BufferPool, formatAddress } from "@moldau/base";
import { createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { repeatAligned, type Repetition, within } from "@moldau/timers";
import { type Admission, PendingConnections, type RejectionReason } from "./pending-connections";
import { ClientConnection } from "./client-connection";
import type { Connection, EndedBy, FrameHandler } from "./connection";
import { type ConnectionLimits, defaultLimits, type Limits } from "./limits";
import { MemoryBudget } from "./memory-budget";
import { MemoryReclaimer } from "./memory-reclaimer";
import { checkListener } from "./node-internals";
import { ProxiedConnections, type TrustedProxies } from "./proxy/proxied-connections";
import { type ClientAddress, clientOf } from "./remote-address";
import { GatheredRequests } from "./gathered-requests";
import { SharedTurn } from "./shared-turn";
import { tuneSocket } from "./socket-handle";
import { HandshakePace } from "./tls/handshake-pace";
import { Handshakes, runtimeProblemOf, type TlsPort } from "./tls/handshakes";
import { limitUnauthenticated } from "./unauthenticated";

export interface KafkaServerOptions<D> {
  limits?: Partial<Limits>;
  /** Connections wait unread until this resolves, for an owner that needs its ports before it can serve them. */
  ready?: Promise<void>;
  /** Creates the owner's state for a new connection. */
  open(connection: Connection<D>): D;
  handle: FrameHandler<D>;
  /**
   * Requests of a connection for which this returns the same number may run concurrently. All others run alone and in order, as
   * in Kafka.
   */
  pipeline?(frame: Uint8Array): number | undefined;
  /** Decides about a new connection before it is accepted. Without it, all are accepted at once. */
  admit?(remoteAddress: string, label: string): Admission;
  /**
   * Whether ports with this label have `maxConnections` for themselves, without waiting for connections of other ports. Default:
   * no port has.
   */
  isExempt?(label: string): boolean;
  /** Connections to this port begin to wait until one is closed (max.connections). */
  blocked?(localPort: number, connections: number): void;
  /** A connection has ended. The reason is for the log, `endedBy` for counters. */
  closed?(connection: Connection<D>, reason: string, endedBy: EndedBy): void;
  /** A connection was closed before it was accepted. `label` is the port's label, set if a TLS handshake has failed. */
  refused?(remoteAddress: string, localPort: number, reason: string, refusedFor: RejectionReason, label?: string): void;
  /** Milliseconds since any fixed moment. Default: performance.now. */
  monotonicMs?(): number;
  /** How often to look for idle and stalled connections. Default: a second, or a tenth of the smaller limit. */
  sweepMs?: number;
}

export interface ListenOptions {
  /** Empty for every address of this machine. */
  host: string;
  /** 0 lets the system choose. */
  port: number;
  /** Passed on with this port's connections: a listener's name, a node id. */
  label?: string;
  /** Encrypts the connections. */
  tls?: TlsPort | undefined;
  /**
   * Clients have to log in, with requests of this length at most; the owner reports it by `connection.loggedIn()`. Undefined: they do
   * not.
   */
  maxLoginBytes?: number | undefined;
  /** Load balancers that name their clients with the PROXY protocol. */
  proxies?: TrustedProxies | undefined;
  /** Accepts the connections instead of a port that this server opens. */
  source?: ConnectionSource | undefined;
}

/** A port that another server has opened, and shares. */
export interface ConnectionSource {
  readonly port: number;
  open(take: (socket: Socket) => void): void;
  close(): void;
}

/** Serves Kafka's framing on any number of ports, with one set of limits. */
export interface KafkaServer<D> {
  /** Opens a port and returns its number. Rejects with an error that names host and port if that fails. */
  listen(options: ListenOptions): Promise<number>;
  /** Closes a port and ends its connections; connections that do not finish within `graceMs` are cut off. */
  unlisten(port: number, graceMs?: number): Promise<void>;
  /** Closes every port, lets requests in progress finish for at most `graceMs`, then cuts off. */
  close(graceMs: number): Promise<void>;
  /**
   * Changes the limits. If more connections are open than `maxConnections`, the longest idle connections are closed.
   */
  limit(connections: ConnectionLimits): void;
  readonly ports: readonly number[];
  readonly connections: ReadonlySet<Connection<D>>;
  /** Memory held by requests and unread responses, out of `maxQueuedBytes`. */
  readonly queuedBytes: number;
}

/** The most idle memory that is kept for requests: about what a few busy connections use at a time. */
const IDLE_BYTES = 32 * 1024 * 1024;
/** How often half of the idle memory is released. */
const SHRINK_MS = 10_000;

/** What a port's connections have in common. */
interface PortOptions {
  readonly port: number;
  readonly label: string;
  readonly tls: TlsPort | undefined;
  readonly maxLoginBytes: number | undefined;
}

interface OpenPort {
  port: number;
  listener: Pick<Server, "close"> | ConnectionSource;
  pending: PendingConnections;
  proxied: ProxiedConnections | undefined;
}

interface Arrival {
  readonly client: ClientAddress;
  readonly acceptedMs: number;
}

/** Serves Kafka's framing over TCP; the handler knows what the requests mean. */
export function createKafkaServer<D>(options: KafkaServerOptions<D>): KafkaServer<D> {
  return new KafkaTcpServer(options);
}

class KafkaTcpServer<D> implements KafkaServer<D> {
  readonly connections = new Set<ClientConnection<D>>();
  private readonly limits: Limits;
  private readonly memory = new BufferPool(IDLE_BYTES);
  private readonly nowMs: () => number;
  private readonly budget: MemoryBudget;
  private readonly reclaimer: MemoryReclaimer;
  private readonly turn: SharedTurn;
  private readonly gathered = new GatheredRequests();
  private readonly sweeper: Repetition;
  private readonly perIp = new Map<string, number>();
  private readonly perLabel = new Map<string, number>();
  private openPorts: OpenPort[] = [];
  private nextId = 1;
  private shrunkMs: number;
  private closing: Promise<void> | undefined;
  private readonly handshakes: Handshakes;
  private readonly pace = new HandshakePace();

  constructor(private readonly options: KafkaServerOptions<D>) {
    const limits = (this.limits = { ...defaultLimits, ...options.limits });
    const nowMs = (this.nowMs = options.monotonicMs ?? (() => performance.now()));
    this.budget = new MemoryBudget(limits.maxQueuedBytes, () => this.reclaimer.begin());
    this.reclaimer = new MemoryReclaimer({ connections: this.connections, budget: this.budget, nowMs });
    this.turn = new SharedTurn(nowMs);
    this.handshakes = new Handshakes(nowMs);
    this.shrunkMs = nowMs();
    const sweepMs =
      options.sweepMs ??
      Math.max(
        10,
        Math.min(
          1000,
          ...[limits.maxIdleMs, limits.maxStallMs, limits.maxAgeMs, limits.loginTimeoutMs].map((ms) => ms / 10),
        ),
      );
    this.sweeper = repeatAligned(sweepMs, () => this.sweep());
  }

  get ports(): number[] {
    return this.openPorts.map((open) => open.port);
  }

  get queuedBytes(): number {
    return this.budget.usedBytes;
  }

  async listen({ host, port, label = "", tls, maxLoginBytes, proxies, source }: ListenOptions): Promise<number> {
    if (this.closing !== undefined)
      throw new Error(`cannot listen on ${formatAddress(host, port)}: the server is closing`);
    const problem = tls && runtimeProblemOf(tls);
    if (problem !== undefined) throw new Error(`cannot listen on ${formatAddress(host, port)}: ${problem}`);
    const open = (bound: number, listener: OpenPort["listener"]): ((socket: Socket) => void) => {
      const pending = this.pendingConnections({ port: bound, label, tls, maxLoginBytes });
      const proxied =
        proxies &&
        new ProxiedConnections(proxies, {
          nowMs: this.nowMs,
          accept: (socket) => pending.add(socket),
          refused: (address, reason) => this.options.refused?.(address, bound, reason, "proxy_protocol"),
        });
      this.openPorts.push({ port: bound, listener, pending, proxied });
      return (socket) => {
        this.turn.arrived();
        (proxied ?? pending).add(socket);
      };
    };
    if (source !== undefined) {
      source.open(open(source.port, source));
      return source.port;
    }
    const listener = createServer({
      keepAlive: true,
      // Bytes that arrive while a connection waits must stay in the kernel until it is read.
      pauseOnConnect: true,
    });
    const bound = await bind(listener, host, port);
    checkListener(listener);
    listener.on("connection", open(bound, listener));
    return bound;
  }

  async unlisten(port: number, graceMs = 1000): Promise<void> {
    for (const open of this.openPorts) if (open.port === port) shut(open);
    this.openPorts = this.openPorts.filter((open) => open.port !== port);
    this.handshakes.close(port);
    await this.end((connection) => connection.localPort === port, graceMs, `port ${port} was closed`);
  }

  close(graceMs: number): Promise<void> {
    return (this.closing ??= this.closeAll(graceMs));
  }

  limit(changed: ConnectionLimits): void {
    Object.assign(this.limits, changed);
    this.closeExcess();
    this.slotFree();
  }

  /** The connections to a port that are not accepted yet. */
  private pendingConnections(port: PortOptions): PendingConnections {
    const { options, connections, limits, perLabel } = this;
    const { label, tls } = port;
    return new PendingConnections({
      accept: (socket) => this.accept(socket, port),
      ready: options.ready,
      admit:
        tls === undefined
          ? options.admit && ((address) => options.admit!(address, label))
          : (address) => this.admitTls(address, label),
      hasSlot: () => {
        const count = options.isExempt?.(label) === true ? (perLabel.get(label) ?? 0) : connections.size;
        return count + this.handshakes.size < limits.maxConnections;
      },
      blocked: () => options.blocked?.(port.port, connections.size + this.handshakes.size),
      refused: (address, reason, refusedFor) => options.refused?.(address, port.port, reason, refusedFor),
    });
  }

  /** Adds the delay of the handshake rate limit. Clients wait in order, and are not read meanwhile. */
  private admitTls(address: string, label: string): Admission {
    const admission = this.options.admit?.(address, label) ?? { kind: "accept", afterMs: 0 };
    if (admission.kind === "close") return admission;
    const delayMs = this.pace.delayMs(this.nowMs(), this.limits.maxHandshakeRate);
    return { kind: "accept", afterMs: Math.max(admission.afterMs, delayMs) };
  }

  private accept(socket: Socket, port: PortOptions): void {
    const { limits, perIp, options } = this;
    const client = clientOf(socket);
    const { address } = client;
    const fromThere = perIp.get(address) ?? 0;
    if (fromThere >= (limits.maxConnectionsOf.get(address) ?? limits.maxConnectionsPerIp)) {
      socket.destroy();
      const reason = `${fromThere} connections from ${address} are open (max.connections.per.ip)`;
      options.refused?.(address, port.port, reason, "max_connections_per_ip");
      return;
    }
    perIp.set(address, fromThere + 1);
    tuneSocket(socket, limits, { isTls: port.tls !== undefined });
    const arrival = { client, acceptedMs: this.nowMs() };
    if (port.tls === undefined) return this.welcome(socket, port, arrival);
    this.handshakes.begin(socket, port.port, port.tls, {
      done: (secure) => this.welcome(secure, port, arrival),
      failed: (reason) => {
        this.release(address);
        options.refused?.(address, port.port, reason, "tls_handshake", port.label);
        this.slotFree();
      },
    });
  }

  private welcome(socket: Socket, port: PortOptions, arrival: Arrival): void {
    const connection = this.openConnection(socket, port, arrival);
    if (!connection.closed) {
      this.connections.add(connection);
      this.perLabel.set(port.label, (this.perLabel.get(port.label) ?? 0) + 1);
    }
    this.closeExcess();
  }

  private openConnection(accepted: Socket, port: PortOptions, { client, acceptedMs }: Arrival): ClientConnection<D> {
    const { limits, budget, memory, nowMs, turn, gathered, options } = this;
    return new ClientConnection<D>({
      id: this.nextId++,
      accepted,
      client,
      label: port.label,
      localPort: port.port,
      acceptedMs,
      maxLoginBytes: port.maxLoginBytes,
      limits,
      budget,
      memory,
      nowMs,
      turn,
      gathered,
      open: options.open,
      handle: options.handle,
      pipeline: options.pipeline,
      closed: (connection, reason, endedBy) => {
        this.forget(connection);
        options.closed?.(connection, reason, endedBy);
        this.slotFree();
      },
    });
  }

  private forget(connection: ClientConnection<D>): void {
    const { connections, perLabel } = this;
    const { label, remoteAddress } = connection;
    if (connections.delete(connection)) perLabel.set(label, perLabel.get(label)! - 1);
    this.release(remoteAddress);
  }

  /** Counts the end of a connection from this address. */
  private release(address: string): void {
    const left = (this.perIp.get(address) ?? 1) - 1;
    if (left === 0) this.perIp.delete(address);
    else this.perIp.set(address, left);
  }

  /** Lets waiting connections in, as far as the limits allow. */
  private slotFree(): void {
    for (const { pending } of this.openPorts) pending.slotFree();
  }

  /**
   * Closes connections above a limit that was lowered, or that an exempt connection exceeded. Source:
   * Processor.closeExcessConnections.
   */
  private closeExcess(): void {
    const { connections, limits, options } = this;
    while (connections.size > limits.maxConnections) {
      let silent: ClientConnection<D> | undefined;
      for (const each of connections) {
        if (options.isExempt?.(each.label)) continue;
        if (silent === undefined || each.lastHeardMs < silent.lastHeardMs) silent = each;
      }
      if (silent === undefined) return;
      silent.close(
        `${connections.size} connections are open, and this one was idle the longest (max.connections)`,
        "max_connections",
      );
    }
  }

  /** Closes idle, stalled and excess unauthenticated connections, and from time to time releases idle memory. */
  private sweep(): void {
    const now = this.nowMs();
    this.handshakes.sweep(now, this.limits);
    const unauthenticated = [...this.handshakes.all];
    for (const connection of this.connections) {
      connection.sweep(now);
      if (!connection.isLoggedIn && !connection.closed) unauthenticated.push(connection);
    }
    if (unauthenticated.length > 0) limitUnauthenticated(unauthenticated, this.limits, now);
    for (const { proxied } of this.openPorts) proxied?.sweep(now, this.limits.loginTimeoutMs);
    if (now - this.shrunkMs < SHRINK_MS) return;
    this.shrunkMs = now;
    this.memory.shrink();
  }

  private async closeAll(graceMs: number): Promise<void> {
    for (const open of this.openPorts) shut(open);
    this.openPorts = [];
    this.handshakes.close();
    await this.end(() => true, graceMs, "the server is stopping");
    this.sweeper.stop();
    this.reclaimer.end();
  }

  /** Lets these connections finish their requests for at most `graceMs`, then cuts them off. */
  private async end(
    which: (connection: ClientConnection<D>) => boolean,
    graceMs: number,
    reason: string,
  ): Promise<void> {
    const leaving = [...this.connections].filter(which);
    const ended = Promise.all(leaving.map((connection) => connection.end(reason)));
    await within(graceMs, ended, undefined);
    for (const connection of leaving)
      connection.close(`${reason}; it did not finish within ${graceMs} ms`, "port_closed");
  }
}

function shut({ listener, pending, proxied }: OpenPort): void {
  listener.close();
  pending.close();
  proxied?.close();
}

function bind(listener: Server, host: string, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    listener.once("error", (error: NodeJS.ErrnoException) => {
      reject(new Error(`cannot listen on ${formatAddress(host, port)}: ${listenProblemOf(error)}`, { cause: error }));
    });
    // With a backlog as small as Kafka's (socket.listen.backlog.size is 50), the system would drop bursts of reconnecting
    // clients.
    listener.listen({ host: host || undefined, port, backlog: 1024 }, () => {
      listener.removeAllListeners("error");
      listener.on("error", () => undefined); // a failed accept costs one connection, not the process
      resolve((listener.address() as AddressInfo).port);
    });
  });
}

function listenProblemOf({ code, message }: NodeJS.ErrnoException): string {
  if (code === "EADDRINUSE") return "the port is in use; stop the process that uses it, or choose another port";
  if (code === "EACCES") return "this user may not open the port; choose a port above 1023";
  if (code === "EADDRNOTAVAIL" || code === "ENOTFOUND") return "this machine has no such address";
  return message;
}
