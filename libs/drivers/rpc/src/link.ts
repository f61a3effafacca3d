import { Client, credentials, Metadata, type ClientDuplexStream, type ServiceError } from "@grpc/grpc-js";
import { formatAddress, type NodeId, TIMER_MS_MAX } from "@moldau/base";
import {
  BrokerDefinition,
  ControllerDefinition,
  CoordinatorDefinition,
  QuorumDefinition,
  type Outgoing,
} from "@moldau/contracts";
import { REFUSED } from "@moldau/node-access";
import type { NodeIdentity, RoleName } from "@moldau/node-access";
import type { CertificateFacts, ClusterTls, Refusal } from "./access/cluster-tls";
import { BULK_PROTOCOL, ROLES_PROTOCOL } from "./access/greeting";
import type { ListenerDial } from "./access/listener-dial";
import type { ListenerCredentials } from "./access/listener-security";
import type { DialSecurity } from "./access/secure-dial";
import { LaneOpener } from "./bulk/lane-opener";
import { TICKET_KEY } from "./bulk/preface";
import type { Received } from "./connections/receive-activity";
import { keepCallback } from "./connections/callbacks";
import { Dialer, type DialerOptions } from "./connections/dialer";
import { dialledBy, replaceConnect } from "./connections/grpc-connections";
import { CONTROLLER_PING_TICKS, pingTicksOf, TICK_MS } from "./connections/liveness";
import { lookup } from "./connections/lookup";
import type { LookupFunction, Socket } from "node:net";
import { Bundler, BUNDLES_KEY } from "./pipe/bundles";
import { messageMemory, onEachMessage, poolReceived } from "./pipe/message-memory";
import { asSerialized, pipePath, serviceOf, type Method, type ServiceDefinition } from "./method";
import type { PipeTransport } from "./pipe/pipe";
import { PipeCaller, type PipeEvents } from "./pipe/pipe-caller";
import { PeerUnavailable, type CallContext, type PeerState, type RpcAddress, type Service } from "./service";
import type { StreamReceiver, StreamSender } from "./streams/stream";
import { StreamConnections } from "./streams/stream-connections";
import {
  channelOptions,
  hasBulkLanes,
  NODE_ID_KEY,
  silenceOf,
  announce,
  peerMessageLimit,
  TRACEPARENT_KEY,
  windowOf,
  type WireOptions,
} from "./wire-options";

export interface LinkOptions extends WireOptions {
  /** Node id of the calling process, -1 if it has none. */
  nodeId: NodeId;
  /** How long a new connection may take to answer (socket.connection.setup.timeout.ms). */
  connectTimeoutMs?: number;
  /** The longest timeout after repeated failures (socket.connection.setup.timeout.max.ms). */
  connectTimeoutMaxMs?: number;
  /** Default: the system's resolver, asked again for each connection. */
  lookup?: LookupFunction;
  /** Node certificates. Without them, a link uses the credentials of a listener, or else plaintext. */
  tls?: ClusterTls | undefined;
  /** A node rejects this process, or this process a node. Called for each attempt. */
  onRefused?: ((refusal: Refusal) => void) | undefined;
  /** A bulk lane could not be opened, or has closed before its pipe. `peer`: `host:port`. */
  onLaneFailure?: ((failure: { peer: string; reason: string }) => void) | undefined;
}

/** What is specific to one link; all links of a process share the other options. */
export interface LinkEvents {
  /** The node that should be there; undefined if only its address is known. */
  nodeId?: NodeId | undefined;
  /** What the peer's listener requires. */
  credentials?: ListenerCredentials | undefined;
  callback?: DialerOptions["callback"];
  /** A pipe's view of the node has changed. `pipe` identifies the pipe. */
  onState(pipe: object, state: PeerState): void;
}

/**
 * Services whose calls fail early when the peer is silent: another controller can be asked instead, and no caller waits for calls
 * within the quorum. Calls to brokers and coordinators need that particular node: they wait for a slow one until the connection
 * is closed as silent. A dead one is declared dead by the metadata long before.
 */
const failFast: ReadonlySet<string> = new Set([ControllerDefinition.fullName, QuorumDefinition.fullName]);
/** 1.5 s of silence. */
const FAIL_FAST_TICKS = 6;
/** Unit: ms. */
const FAIL_FAST_CONNECT_MS = 1500;
const CONNECT_MS = 3000;
/** grpc-js's server rounds long deadlines up to whole seconds. If the result exceeds 2^31 - 1 ms, it ends the call at once. */
const GRPC_DEADLINE_MS_MAX = TIMER_MS_MAX - 1000;

// These two calls adjust grpc-js for the whole process.
poolReceived();
replaceConnect();

/** The role that answers for a service; processes of any role answer for `Node`. */
const answeringRoles: ReadonlyMap<string, RoleName> = new Map([
  [ControllerDefinition.fullName, "controller"],
  [QuorumDefinition.fullName, "controller"],
  [BrokerDefinition.fullName, "broker"],
  [CoordinatorDefinition.fullName, "coordinator"],
]);

/**
 * The connections to one other process. Its gRPC channel has a pipe for each service that is called: one long-lived stream
 * that carries all calls to that service. A pipe may have a bulk lane, a second connection for large record batches.
 * Replication streams, on which a leader pushes batches, have their own connections too.
 */
export class Link {
  private readonly client: Client;
  private readonly dialer: Dialer;
  private readonly laneDialer: Dialer;
  private readonly lanes: LaneOpener;
  private readonly replication: StreamConnections;
  /** One callback for each gRPC stream that is being read. It is called every TICK_MS. */
  private readonly streams = new Set<(arrived: Received) => void>();
  private readonly pipes = new Map<string, PipeCaller>();
  private readonly stubs = new Map<string, object>();
  private readonly metadata = new Metadata();
  /** What the certificate at the address says; undefined in plaintext, and before the first connection. */
  private identity: NodeIdentity | undefined;
  private certificate: CertificateFacts | undefined;
  private endCallback: (() => void) | undefined;

  constructor(
    readonly address: RpcAddress,
    private readonly options: LinkOptions,
    private readonly events: LinkEvents,
  ) {
    const { connectTimeoutMs = CONNECT_MS, connectTimeoutMaxMs = connectTimeoutMs } = options;
    const dialling = {
      lookup: options.lookup ?? lookup,
      setupTimeoutMs: connectTimeoutMs,
      setupTimeoutMaxMs: connectTimeoutMaxMs,
      silenceMs: silenceOf(options),
    };
    this.dialer = new Dialer(address, {
      security: this.security(ROLES_PROTOCOL),
      listener: this.listener(ROLES_PROTOCOL),
      callback: events.callback,
      onUnheard: () =>
        this.refused(
          "the peer closes plaintext connections, and its log says why: give this node a certificate of the cluster " +
            "(moldau.cluster.certificates), or the security settings and permissions that the peer's listener requires",
        ),
      ...dialling,
    });
    this.laneDialer = new Dialer(address, {
      security: this.security(BULK_PROTOCOL),
      // Such a link's only other connection is a callback, and a controller that needs those demands no more than its listener.
      listener: events.credentials?.triesPlaintext ? undefined : this.listener(BULK_PROTOCOL),
      handsOver: true,
      ...dialling,
    });
    this.lanes = new LaneOpener(this.laneDialer, options, (reason) =>
      options.onLaneFailure?.({ peer: this.place, reason }),
    );
    this.replication = new StreamConnections(options);
    const dialled = dialledBy(() => this.dialer.dial());
    this.client = new Client(
      dialled.target,
      credentials.createInsecure(),
      Object.assign(channelOptions(options), dialled.options),
    );
    this.metadata.set(NODE_ID_KEY, String(options.nodeId));
    announce(this.metadata, options);
  }

  /** The service at this address. Connects with the first call. */
  service<D extends ServiceDefinition>(definition: D): Service<D> {
    let stub = this.stubs.get(definition.fullName) as Service<D> | undefined;
    if (stub === undefined) {
      stub = serviceOf(definition, (method) =>
        method.serverStream
          ? (request, call) => this.stream(definition, method, request, call)
          : (request, call) => this.pipe(definition).call(method, request, call),
      );
      this.stubs.set(definition.fullName, stub);
    }
    return stub;
  }

  /** See `Peers.openStream`. */
  openStream(receiver: StreamReceiver): StreamSender {
    const dialled = this.laneDialer.dial().then((socket) => {
      const untrusted = this.untrusted(BrokerDefinition);
      if (untrusted === undefined) return socket;
      socket.destroy();
      throw new Error(untrusted);
    });
    return this.replication.connect(dialled, this.options.nodeId, receiver);
  }

  /** Keeps a callback to this controller open (`callbacks.ts`), until the link closes or `serve` is undefined. */
  callBack(serve: ((socket: Socket) => void) | undefined): void {
    if (serve !== undefined) {
      this.endCallback ??= keepCallback(this.options.nodeId, () => this.laneDialer.dial(), serve);
      return;
    }
    this.endCallback?.();
    this.endCallback = undefined;
  }

  /** Rejects the calls that wait for this particular node; see `OwnedPeers.failCalls`. */
  failCalls(reason: string): void {
    for (const [name, pipe] of this.pipes) {
      if (failFast.has(name)) continue;
      this.pipes.delete(name);
      pipe.close(reason);
    }
  }

  /** Call every TICK_MS. */
  tick(isPingDue: boolean): void {
    const arrived = this.dialer.tick();
    this.lanes.tick(isPingDue);
    this.replication.tick(isPingDue);
    for (const pipe of this.pipes.values()) pipe.tick(arrived);
    for (const tick of this.streams) tick(arrived);
  }

  /** Closes the connection; calls in progress reject with PeerUnavailable. */
  close(reason?: string): void {
    for (const pipe of this.pipes.values()) pipe.close(reason);
    this.replication.close(reason ?? "the connection was closed");
    this.callBack(undefined);
    this.client.close();
    this.dialer.close();
    this.laneDialer.close();
  }

  private peer(definition: ServiceDefinition): string {
    return `${definition.name} at ${this.place}`;
  }

  private get place(): string {
    return formatAddress(this.address.host, this.address.port);
  }

  private security(protocol: string): DialSecurity | undefined {
    const { tls, onRefused } = this.options;
    if (tls === undefined) return undefined;
    return {
      tls,
      protocol,
      peer: this.place,
      expected: () => ({
        nodeId: this.events.nodeId,
        roles: [...this.stubs.keys()].flatMap((service) => answeringRoles.get(service) ?? []),
      }),
      onIdentity: (identity, certificate) => {
        this.identity = identity;
        this.certificate = certificate;
      },
      onRefused: (refusal) => onRefused?.(refusal),
    };
  }

  private listener(protocol: string): ListenerDial | undefined {
    const { credentials } = this.events;
    const onRefused = (refusal: Refusal) => this.options.onRefused?.(refusal);
    return credentials && { credentials, protocol, peer: this.place, onRefused };
  }

  private refused(reason: string): void {
    this.options.onRefused?.({ by: "peer", peer: this.place, reason, certificate: this.certificate });
  }

  /** Why the process at the address cannot answer for a service, by its certificate; undefined if it can, or is not known yet. */
  private untrusted(definition: ServiceDefinition): string | undefined {
    const role = answeringRoles.get(definition.fullName);
    if (this.identity === undefined || role === undefined || this.identity.roles.includes(role)) return undefined;
    return `not trusted: its certificate names ${this.identity.roles.join(", ")}`;
  }

  private pipe(definition: ServiceDefinition): PipeCaller {
    let pipe = this.pipes.get(definition.fullName);
    if (pipe === undefined) {
      const created: PipeCaller = new PipeCaller({
        peer: this.peer(definition),
        connectTimeoutMs: this.connectTimeoutMs(definition),
        windowBytes: windowOf(this.options),
        pingTicks: failFast.has(definition.fullName) ? CONTROLLER_PING_TICKS : pingTicksOf(this.options),
        failAfterTicks: failFast.has(definition.fullName) ? FAIL_FAST_TICKS : undefined,
        open: (events) => this.openPipe(definition, events),
        onState: (state) => this.events.onState(created, state),
        onRefused: (reason) => this.refused(reason),
      });
      this.pipes.set(definition.fullName, (pipe = created));
    }
    return pipe;
  }

  private connectTimeoutMs(definition: ServiceDefinition): number {
    const { connectTimeoutMs = CONNECT_MS } = this.options;
    return failFast.has(definition.fullName) ? Math.min(FAIL_FAST_CONNECT_MS, connectTimeoutMs) : connectTimeoutMs;
  }

  private openPipe(definition: ServiceDefinition, events: PipeEvents): PipeTransport {
    const untrusted = this.untrusted(definition);
    if (untrusted !== undefined) {
      setImmediate(() => events.closed(untrusted));
      return { send: () => undefined, close: () => undefined };
    }
    const stream: ClientDuplexStream<Outgoing, Buffer> = this.client.makeBidiStreamRequest(
      pipePath(definition),
      asSerialized,
      (bytes: Buffer) => bytes,
      this.metadata,
      {},
    );
    const bundler = new Bundler((frame) => void stream.write(frame));
    const bulk = hasBulkLanes(definition, this.options) ? this.lanes : undefined;
    const greeted = (metadata: Metadata): void => {
      events.frameLimit(peerMessageLimit(metadata));
      if (metadata.get(BUNDLES_KEY).length > 0) bundler.enable(peerMessageLimit(metadata));
      const ticket = metadata.get(TICKET_KEY)[0]?.toString();
      if (ticket !== undefined) bulk?.offered(ticket);
    };
    stream.once("metadata", greeted);
    onEachMessage(stream, events.receive);
    stream.on("error", (error: ServiceError) => events.closed(reasonOf(error)));
    stream.on("end", () => events.closed("ended the connection"));
    return {
      giveBack: (bytes) => messageMemory.give(bytes),
      send: bundler.send,
      close: () => stream.off("metadata", greeted).cancel(),
      bulk,
    };
  }

  private async *stream(
    definition: ServiceDefinition,
    method: Method,
    request: unknown,
    call: CallContext,
  ): AsyncGenerator<unknown> {
    const untrusted = this.untrusted(definition);
    if (untrusted !== undefined) throw new PeerUnavailable(`${this.peer(definition)}: ${untrusted}`, false);
    const metadata = this.metadata.clone();
    if (call.traceparent !== "") metadata.set(TRACEPARENT_KEY, call.traceparent);
    const stream = this.client.makeServerStreamRequest(
      method.path,
      (message: unknown) => asSerialized(method.request.prepare(message)),
      (bytes: Buffer) => method.reply.decode(bytes),
      request,
      metadata,
      call.deadlineMs > 0 ? { deadline: Date.now() + Math.min(call.deadlineMs, GRPC_DEADLINE_MS_MAX) } : {},
    );
    const timeoutMs = this.connectTimeoutMs(definition);
    let answered = false;
    let late = false;
    let waitedMs = 0;
    const tick = (arrived: Received): void => {
      if (arrived === "data") {
        waitedMs = 0;
        call.onData?.();
      }
      if (answered || (waitedMs += TICK_MS) < timeoutMs) return;
      late = true;
      stream.cancel();
    };
    this.streams.add(tick);
    stream.once("metadata", () => (answered = true));
    const abort = (): void => stream.cancel();
    call.signal?.addEventListener("abort", abort, { once: true });
    try {
      yield* stream as AsyncIterable<unknown>;
    } catch (error) {
      if (call.signal?.aborted && call.signal.reason instanceof Error) throw call.signal.reason;
      const reason = late ? `no connection within ${timeoutMs} ms` : reasonOf(error as ServiceError);
      if (reason.startsWith(REFUSED)) this.refused(reason.slice(REFUSED.length));
      throw new PeerUnavailable(`${this.peer(definition)}: ${reason}`, answered);
    } finally {
      this.streams.delete(tick);
      call.signal?.removeEventListener("abort", abort);
      stream.cancel();
    }
  }
}

/** The cause of a failed connection, without the text that grpc-js adds. */
function reasonOf(error: ServiceError): string {
  const text = error.details || error.message;
  return (
    /^No connection established\. Last error: (?:Error: )?(.*?)(?: \(\d{4}-[^)]*Z\))?\. Resolution note: $/.exec(
      text,
    )?.[1] ?? text
  );
}
