import { Metadata, Server, ServerCredentials, status } from "@grpc/grpc-js";
import type {
  sendUnaryData,
  ServerDuplexStream,
  ServerUnaryCall,
  ServerWritableStream,
  ServiceDefinition as GrpcService,
  UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { formatAddress, type NodeId } from "@moldau/base";
import { BrokerDefinition, ControllerDefinition, QuorumDefinition, type Outgoing } from "@moldau/contracts";
import { createServer, type AddressInfo, type Socket } from "node:net";
import { within } from "@moldau/timers";
import { CallGuard, CallRefused, REFUSED } from "@moldau/node-access";
import type { ClusterTls, Refusal } from "./access/cluster-tls";
import { BULK_PROTOCOL } from "./access/greeting";
import { secureConnections } from "./access/secure-server";
import { type LaneOffer, LaneOffers } from "./bulk/lane-offers";
import { LOCAL_SOCKET_KEY, TICKET_KEY } from "./bulk/preface";
import { CONTROLLER_PING_TICKS, onTick, pingTicksOf } from "./connections/liveness";
import { peerOf } from "./connections/peer-of";
import { prepareHttp2Server } from "./connections/http2-server";
import { sortConnection, type Sorted } from "./connections/sort-connections";
import { Bundler, BUNDLES_KEY } from "./pipe/bundles";
import { collectReceived, onEachMessage, poolSent, shrinkMessageMemory } from "./pipe/message-memory";
import { asSerialized, methodsOf, pipePath, type Method, type ServiceDefinition } from "./method";
import { PipeResponder } from "./pipe/pipe-responder";
import type { PeerStates } from "./peer-states";
import type { LocalServices, OfferedService } from "./registry";
import { type Caller, PINGS_MAX, ServedConnections } from "./connections/served-connections";
import type { CallContext } from "./service";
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

export interface RpcServerOptions extends WireOptions {
  /** Empty for every address of this machine. */
  host: string;
  /** 0 lets the system choose. */
  port: number;
  services: LocalServices;
  /** Gets the connections that do not speak gRPC, with what they have sent so far in their buffers. Default: they are closed. */
  others?: ((socket: Socket) => void) | undefined;
  /** Certificates; without them, everybody may call every method. */
  tls?: ClusterTls | undefined;
  /** Whether processes without certificates are rejected even though there is no `tls`. */
  isClosed?: boolean | undefined;
  /** A connection or call was refused. Called for each. */
  onRefused?: ((refusal: Refusal) => void) | undefined;
}

export interface RpcServer {
  /** The port that is bound. */
  readonly port: number;
  /** The requests and replies in progress. */
  load(): RpcLoad;
  /** Accepts no further calls, lets those in progress finish for at most `graceMs`, then closes every connection. */
  stop(graceMs: number): Promise<void>;
}

export interface RpcLoad {
  connections: number;
  /** Connections for the bytes of records, beside those. */
  bulkLanes: number;
  /** Bytes of unanswered requests. */
  requestBytes: number;
  /** Bytes of replies that wait for credit from their callers. */
  replyBytes: number;
}

/** New connections that the system keeps; clients that share the port reconnect in bursts. */
const BACKLOG = 1024;
/** How long a stopping server waits until its last replies are sent. */
const END_MS = 500;

/**
 * Serves a node's services to other processes: unary methods as frames on `Pipe`, and also as plain gRPC calls for tools; server
 * streams as gRPC streams. Services that are offered later are served too. Rejects with an error that names host and port if it
 * cannot listen.
 */
export async function startRpcServer(options: RpcServerOptions): Promise<RpcServer> {
  const server = new Server(channelOptions(options));
  const connections = new ServedConnections(silenceOf(options));
  const windowBytes = windowOf(options);
  const greeting = new Metadata();
  announce(greeting, options);
  prepareHttp2Server(server, {
    windowBytes,
    pingsMax: PINGS_MAX,
    onSession: (session) => connections.opened(session),
  });
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  const pipes = new Set<OpenPipe>();
  const { services, others, tls, onRefused = () => undefined } = options;
  const guardOf = (peer: string, definition: ServiceDefinition, caller = tls && connections.callerAt(peer)) => {
    if (caller === undefined) return undefined;
    const { identity, certificate } = caller;
    return new CallGuard(identity, definition, (reason) => onRefused({ by: "us", peer, reason, certificate }));
  };
  const streams = new StreamConnections(options);
  const acceptStream = (socket: Socket, replicaId: NodeId, caller: Caller | undefined): void => {
    // A stream reveals and changes the same as the follower's fetches, so their rule applies.
    const refusal = () => caller && guardOf(peerOf(socket), BrokerDefinition, caller)!.refuses("read", { replicaId });
    if (services.streamAcceptor === undefined || replicaId < 0 || refusal() !== undefined) socket.destroy();
    else streams.accept(socket, replicaId, services.streamAcceptor);
  };
  const lanes = new LaneOffers(options, onRefused, acceptStream);
  const offerLane = (peer: string, definition: ServiceDefinition): LaneOffer | undefined =>
    hasBulkLanes(definition, options) ? lanes.offer(tls && connections.callerAt(peer)) : undefined;
  services.onOffer((offered) =>
    addService(server, offered, { pipes, windowBytes, greeting, callers: services.callers, guardOf, offerLane }),
  );

  const accept = (socket: Socket): void => {
    connections.accepted(socket);
    injector.injectConnection(socket);
  };
  const inPlaintext =
    (take: (socket: Socket) => void) =>
    (socket: Socket): void => {
      if (tls?.acceptsPlaintext ?? !options.isClosed) return take(socket);
      const reason = tls
        ? "the peer connected in plaintext, but a certificate is required"
        : "this node accepts no other nodes until it has moldau.cluster.certificates";
      onRefused({ by: "us", peer: peerOf(socket), reason });
      socket.destroy();
    };
  const securePeer =
    tls &&
    secureConnections(
      tls,
      ({ socket, below, caller }) => {
        if (socket.alpnProtocol === BULK_PROTOCOL) return lanes.accept(socket, caller);
        connections.accepted(below, caller);
        injector.injectConnection(socket);
      },
      onRefused,
    );
  /** All connections but those of clients, also before they have said what they are. */
  const sockets = new Set<Socket>();
  const sorted: Sorted = {
    peer: inPlaintext(accept),
    bulk: inPlaintext((socket) => lanes.accept(socket)),
    securePeer,
    client:
      others &&
      ((socket) => {
        sockets.delete(socket);
        others(socket);
      }),
  };
  const listener = createServer({ noDelay: true, keepAlive: true }, (socket) => {
    sockets.add(socket.once("close", () => sockets.delete(socket)));
    sortConnection(socket, sorted);
  });
  const address = await listen(listener, options.host, options.port);
  const usualPingTicks = pingTicksOf(options);
  let isController = false;
  services.onOffer(({ definition }) => {
    isController ||= [ControllerDefinition.fullName, QuorumDefinition.fullName].some(
      (name) => name === definition.fullName,
    );
  });
  const stopTicks = onTick((isPingDue) => {
    const pingTicks = isController ? CONTROLLER_PING_TICKS : usualPingTicks;
    // A controller cannot skip a ping after traffic: too little of its second would be left for the next one.
    connections.tick(!isPingDue(pingTicks) ? "none" : isController ? "all" : "quiet");
    lanes.tick(isPingDue(usualPingTicks));
    streams.tick(isPingDue(usualPingTicks));
    for (const pipe of pipes) pipe.tick(connections.heard(pipe.peer), pingTicks);
    shrinkMessageMemory();
  });

  let stopped: Promise<void> | undefined;
  return {
    port: address.port,
    load() {
      const load: RpcLoad = {
        connections: connections.count,
        bulkLanes: lanes.openLanes,
        requestBytes: 0,
        replyBytes: 0,
      };
      for (const { queued } of pipes) {
        load.requestBytes += queued.requestBytes;
        load.replyBytes += queued.replyBytes;
      }
      return load;
    },
    stop(graceMs) {
      stopped ??= (async () => {
        stopTicks();
        const closed = new Promise<void>((resolve) => listener.close(() => resolve()));
        await within(graceMs, Promise.all([...pipes].map((pipe) => pipe.drain())), undefined);
        // A pipe closes after its last reply; a peer that does not read is cut off.
        await within(END_MS, Promise.all([...pipes].map((pipe) => pipe.end())), undefined);
        server.forceShutdown();
        injector.destroy();
        lanes.close();
        streams.close("the leader is stopping");
        for (const socket of sockets) socket.destroy();
        await closed;
      })();
      return stopped;
    },
  };
}

function listen(listener: ReturnType<typeof createServer>, host: string, port: number): Promise<AddressInfo> {
  return new Promise((resolve, reject) => {
    listener.once("error", (error: NodeJS.ErrnoException) => {
      const reason =
        error.code === "EADDRINUSE"
          ? "the port is in use by another process; stop it or choose another port"
          : error.message;
      reject(
        new Error(`cannot listen on ${formatAddress(host, port)} for the other roles: ${reason}`, { cause: error }),
      );
    });
    listener.listen({ host: host || undefined, port, backlog: BACKLOG }, () => {
      listener.removeAllListeners("error");
      listener.on("error", () => undefined); // a failed accept costs one connection, not the process
      resolve(listener.address() as AddressInfo);
    });
  });
}

/** A pipe, as the server needs it for stopping. */
interface OpenPipe {
  /** Accepts no further request; resolves when those in progress are answered. */
  drain(): Promise<void>;
  /** Resolves when the last reply is sent and the stream is closed. */
  end(): Promise<unknown>;
  readonly queued: PipeResponder["queued"];
  /** The caller's address and port. */
  readonly peer: string;
  /** Call every TICK_MS. `heard`: something arrived on its connection since the last call. */
  tick(heard: boolean, pingTicks: number): void;
}

function addService(
  server: Server,
  { definition, implementation }: OfferedService,
  shared: {
    pipes: Set<OpenPipe>;
    callers: PeerStates;
    windowBytes: number;
    greeting: Metadata;
    /** Checks the calls of a peer; undefined if it has shown no certificate. */
    guardOf(peer: string, definition: ServiceDefinition): CallGuard | undefined;
    offerLane(peer: string, definition: ServiceDefinition): LaneOffer | undefined;
  },
): void {
  const { pipes, callers, windowBytes, greeting, guardOf, offerLane } = shared;
  const grpc: Record<string, GrpcService[string]> = {
    pipe: {
      path: pipePath(definition),
      requestStream: true,
      responseStream: true,
      requestSerialize: asSerialized,
      requestDeserialize: same,
      responseSerialize: asSerialized,
      responseDeserialize: same,
    },
  };
  const handlers: UntypedServiceImplementation = {
    pipe: (call: ServerDuplexStream<Buffer, Outgoing>) => {
      const guard = guardOf(call.getPeer(), definition);
      const callerNodeId = guard?.nodeId ?? nodeIdOf(call.metadata);
      const bulk = offerLane(call.getPeer(), definition);
      const metadata = greeting.clone();
      if (bulk !== undefined) metadata.set(TICKET_KEY, bulk.ticket);
      if (bulk?.localSocket !== undefined) metadata.set(LOCAL_SOCKET_KEY, bulk.localSocket);
      call.sendMetadata(metadata);
      collectReceived(call);
      const bundler = new Bundler(poolSent(call));
      if (call.metadata.get(BUNDLES_KEY).length > 0) bundler.enable(peerMessageLimit(call.metadata));
      const close = (): void => {
        bundler.flush();
        call.end();
      };
      const pipe = new PipeResponder({
        methods: methodsOf(definition),
        implementation,
        transport: { send: bundler.send, close, bulk },
        callerNodeId,
        callerFrameBytesMax: peerMessageLimit(call.metadata),
        windowBytes,
        guard,
      });
      let silent = false;
      const open: OpenPipe = {
        drain: () => pipe.drain(),
        async end() {
          const closed = new Promise((resolve) => call.once("close", resolve));
          // The lane first: when the stream ends, the caller gives up the replies whose parcels it has not got.
          await bulk?.lane?.end();
          close();
          return closed;
        },
        get queued() {
          return pipe.queued;
        },
        peer: call.getPeer(),
        tick: (heard, pingTicks) => {
          if (pipe.tick(heard, pingTicks) === silent) return;
          silent = !silent;
          callers.set(callerNodeId, open, silent ? "silent" : "connected");
        },
      };
      const gone = (): void => {
        pipe.closed();
        if (pipes.delete(open)) callers.set(callerNodeId, open, "gone");
      };
      pipes.add(open);
      callers.set(callerNodeId, open, "connected");
      onEachMessage(call, (bytes) => {
        if (silent) {
          silent = false;
          callers.set(callerNodeId, open, "connected");
        }
        pipe.receive(bytes);
      });
      call.on("end", () => {
        bundler.flush();
        gone();
        call.end();
      });
      call.on("error", gone);
      call.on("close", gone);
      call.on("cancelled", gone);
    },
  };
  for (const method of methodsOf(definition)) {
    grpc[method.key] = {
      path: method.path,
      requestStream: false,
      responseStream: method.serverStream,
      requestSerialize: (message: unknown) => asSerialized(method.request.prepare(message)),
      requestDeserialize: (bytes: Buffer) => method.request.decode(bytes),
      responseSerialize: (message: unknown) => asSerialized(method.reply.prepare(message)),
      responseDeserialize: (bytes: Buffer) => method.reply.decode(bytes),
    };
    const invokeFor = (peer: string): Invoke => {
      const guard = guardOf(peer, definition);
      return (request, call) => {
        guard?.check(method.key, request);
        const callerNodeId = guard?.nodeId ?? call.callerNodeId;
        return implementation[method.key]!(request, { ...call, callerNodeId });
      };
    };
    handlers[method.key] = method.serverStream
      ? (call: ServerWritableStream<unknown, unknown>) => void answerStream(call, invokeFor(call.getPeer()))
      : (call: ServerUnaryCall<unknown, unknown>, done: sendUnaryData<unknown>) =>
          answerUnary(call, done, method, invokeFor(call.getPeer()));
  }
  server.addService(grpc, handlers);
}

type Invoke = (request: unknown, call: CallContext) => unknown;

function answerUnary(
  call: ServerUnaryCall<unknown, unknown>,
  done: sendUnaryData<unknown>,
  method: Method,
  invoke: Invoke,
): void {
  const abort = new AbortController();
  call.on("cancelled", () => abort.abort());
  const context = contextOf(call.metadata, call.getDeadline(), abort.signal);
  Promise.resolve()
    .then(() => invoke(call.request, context))
    .then(
      (reply) => done(null, reply),
      (error: unknown) => done(statusOf(error, `${method.key}: `)),
    );
}

/** Sends what the implementation yields, as fast as the caller reads it. */
async function answerStream(call: ServerWritableStream<unknown, unknown>, invoke: Invoke): Promise<void> {
  const abort = new AbortController();
  const gone = new Promise<"gone">((resolve) => {
    const leave = (): void => {
      abort.abort();
      resolve("gone");
    };
    call.on("cancelled", leave);
    call.on("close", leave);
    call.on("error", leave);
  });
  try {
    call.sendMetadata(new Metadata()); // shows the watcher that the call has arrived, before the first update
    const context = contextOf(call.metadata, call.getDeadline(), abort.signal);
    const iterator = (invoke(call.request, context) as AsyncIterable<unknown>)[Symbol.asyncIterator]();
    for (;;) {
      const step = await Promise.race([iterator.next(), gone]);
      if (step === "gone") {
        // Not awaited: a generator that waits for updates returns at the next one, or when it handles the signal.
        iterator.return?.().catch(() => undefined);
        return;
      }
      if (step.done) break;
      if (!call.write(step.value)) {
        await Promise.race([new Promise((resolve) => call.once("drain", resolve)), gone]);
      }
    }
    call.end();
  } catch (error) {
    if (!abort.signal.aborted) call.emit("error", statusOf(error));
  }
}

function statusOf(error: unknown, prefix = ""): { code: status; details: string } {
  if (error instanceof CallRefused) return { code: status.PERMISSION_DENIED, details: REFUSED + error.message };
  return { code: status.INTERNAL, details: prefix + String(error) };
}

function contextOf(metadata: Metadata, deadline: Date | number, signal: AbortSignal): CallContext {
  const until = deadline instanceof Date ? deadline.getTime() : deadline;
  return {
    traceparent: String(metadata.get(TRACEPARENT_KEY)[0] ?? ""),
    deadlineMs: Number.isFinite(until) ? Math.max(1, until - Date.now()) : 0,
    callerNodeId: nodeIdOf(metadata),
    signal,
  };
}

function nodeIdOf(metadata: Metadata): number {
  const id = Number(metadata.get(NODE_ID_KEY)[0] ?? -1);
  return Number.isInteger(id) ? id : -1;
}

const same = (bytes: Buffer): Buffer => bytes;
