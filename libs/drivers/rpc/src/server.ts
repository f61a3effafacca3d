// The internal port of a node. Its connections are told apart by their first bytes:
// gRPC carries the calls of other nodes. Most use a pipe: one long-lived stream with all unary calls to a service. A bulk lane
// is a separate connection on which the record data of a pipe travels. A replication stream is a follower's connection to this
// broker. Anything else is taken for a Kafka client, and is passed to `others`.
import { Metadata, Server, ServerCredentials } from "@grpc/grpc-js";
import { formatAddress, type NodeId } from "@moldau/base";
import { BrokerDefinition, ControllerDefinition, QuorumDefinition } from "@moldau/contracts";
import { createServer, type AddressInfo, type Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { within } from "@moldau/timers";
import { CallGuard } from "@moldau/node-access";
import { type ClusterTls, factsOf, type Refusal } from "./access/cluster-tls";
import { type Admitted, gatedConnections, type Purpose } from "./access/gated-connections";
import { BULK_PROTOCOL } from "./access/greeting";
import type { Admission, PeerGate } from "./access/listener-security";
import { judge } from "./access/peer-certificate";
import { type HandshakeVerdict, oldestOfMost, secureConnections } from "./access/secure-server";
import { type LaneOffer, LaneOffers } from "./bulk/lane-offers";
import type { Callbacks } from "./connections/callbacks";
import { CONTROLLER_PING_TICKS, onTick, pingTicksOf } from "./connections/liveness";
import { peerOf } from "./connections/peer-of";
import { prepareHttp2Server } from "./connections/http2-server";
import { sortConnection, type Sorted } from "./connections/sort-connections";
import { shrinkMessageMemory } from "./pipe/message-memory";
import type { ServiceDefinition } from "./method";
import type { LocalServices } from "./registry";
import { type Caller, PINGS_MAX, ServedConnections } from "./connections/served-connections";
import { addService, type OpenPipe } from "./serve-service";
import { StreamConnections } from "./streams/stream-connections";
import { channelOptions, hasBulkLanes, silenceOf, announce, windowOf, type WireOptions } from "./wire-options";

export interface RpcServerOptions extends WireOptions {
  /** Empty for every address of this machine. */
  host: string;
  /** 0 lets the system choose. */
  port: number;
  services: LocalServices;
  /** Gets the connections that do not speak gRPC, with what they have sent so far in their buffers. Default: they are closed. */
  others?: ((socket: Socket) => void) | undefined;
  /** How long a connection may wait before its first bytes, if `others` may be that idle. Default: the few seconds of a node. */
  idleMs?: number | undefined;
  /** Node certificates. With `acceptsPlaintext`, peers without one pass `gate`. */
  tls?: ClusterTls | undefined;
  /** What peers without a node certificate must pass. Default: everybody may call every method. */
  gate?: PeerGate | undefined;
  /** Gets the callbacks of brokers. Default: they are closed. */
  callbacks?: Callbacks | undefined;
  /** A connection or call was rejected. Called for each. */
  onRefused?: ((refusal: Refusal) => void) | undefined;
}

export interface RpcServer {
  /** The port that is bound. */
  readonly port: number;
  /** The requests and replies in progress. */
  load(): RpcLoad;
  /** Serves a controller's calls on a connection that this node has opened (`callbacks.ts`). */
  serveCallback(this: void, socket: Socket): void;
  /** Closes the connections that the gate no longer admits, without waiting for the periodic check. */
  reviewAdmissions(): void;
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

/** A gate that rejects every peer. */
export function closedGate(reason: string): PeerGate {
  return { admission: () => () => reason };
}

const openGate: PeerGate = { admission: () => () => undefined };

/** The other end of a callback has only the permissions of a controller, which include no records. */
const controller: Caller = {
  identity: { clusterId: undefined, nodeId: undefined, roles: ["controller"] },
  certificate: undefined,
};

/** New connections that the system keeps; clients that share the port reconnect in bursts. */
const BACKLOG = 1024;
/** Connections whose first bytes have not shown their kind yet. No limit for clients or nodes counts them. */
const UNSORTED_MAX = 1024;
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
  const { services, others, tls, gate = openGate, callbacks, onRefused = () => undefined } = options;
  let servesCallbacks = false;
  const callerAt = (peer: string) => (tls || servesCallbacks ? connections.callerAt(peer) : undefined);
  // A guard decides which calls a peer's certificate allows. A peer without a certificate has no guard.
  const guardOf = (peer: string, definition: ServiceDefinition, caller = callerAt(peer)) => {
    if (caller === undefined) return undefined;
    const { identity, certificate } = caller;
    return new CallGuard(identity, definition, (reason) => onRefused({ by: "us", peer, reason, certificate }));
  };
  const streams = new StreamConnections(options);
  /** The connections that the gate has admitted, and that are closed if it changes its decision. */
  const admitted = new Map<Socket, Admission>();
  const reviewAdmissions = (): void => {
    for (const [socket, admission] of admitted) {
      const reason = admission();
      if (reason === undefined) continue;
      onRefused({ by: "us", peer: peerOf(socket), reason });
      socket.destroy();
    }
  };
  const admissionsOfLanes = new WeakMap<Socket, Admission>();
  const acceptStream = (socket: Socket, replicaId: NodeId, caller: Caller | undefined): void => {
    // A stream reveals and changes the same as the follower's fetches, so their rule applies.
    const refusal = () => caller && guardOf(peerOf(socket), BrokerDefinition, caller)!.refuses("read", { replicaId });
    if (services.streamAcceptor === undefined || replicaId < 0 || refusal() !== undefined) socket.destroy();
    else streams.accept(socket, replicaId, services.streamAcceptor, admissionsOfLanes.get(socket));
  };
  const lanes = new LaneOffers(options, onRefused, acceptStream);
  const offerLane = (peer: string, definition: ServiceDefinition): LaneOffer | undefined =>
    hasBulkLanes(definition, options) ? lanes.offer(callerAt(peer)) : undefined;
  services.onOffer((offered) =>
    addService(server, offered, { pipes, windowBytes, greeting, callers: services.callers, guardOf, offerLane }),
  );

  const serve = (socket: Socket, below: Socket, caller?: Caller): void => {
    connections.accepted(below, caller);
    injector.injectConnection(socket);
  };
  const serveAdmitted = (purpose: Purpose, { socket, below, admission }: Admitted): void => {
    if (purpose === "bulk") {
      admissionsOfLanes.set(socket, admission);
      return lanes.accept(socket);
    }
    admitted.set(
      below.once("close", () => admitted.delete(below)),
      admission,
    );
    if (purpose === "peer") serve(socket, below);
    else if (callbacks !== undefined) callbacks.accept(socket);
    else socket.destroy();
  };
  const judgeCertificate = (socket: TLSSocket): HandshakeVerdict => {
    const verdict = judge(socket, tls!);
    if ("refusal" in verdict) return verdict;
    const caller = { identity: verdict.identity, certificate: factsOf(verdict.certificate) };
    const isLane = socket.alpnProtocol === BULK_PROTOCOL;
    return { accept: (below) => (isLane ? lanes.accept(socket, caller) : serve(socket, below, caller)) };
  };
  const gateOfPort: PeerGate =
    tls?.acceptsPlaintext === false
      ? closedGate("the peer connected in plaintext, but a certificate is required")
      : gate;
  /** All connections except those of Kafka clients. It includes the ones that have not sent their first bytes yet. */
  const sockets = new Set<Socket>();
  const sorted: Sorted = {
    ...gatedConnections(gateOfPort, serveAdmitted, onRefused),
    ...(tls && { securePeer: secureConnections(tls, judgeCertificate, onRefused) }),
    client:
      others &&
      ((socket) => {
        sockets.delete(socket);
        others(socket);
      }),
  };
  const unsorted = new Set<Socket>();
  const listener = createServer({ noDelay: true, keepAlive: true }, (socket) => {
    sockets.add(socket.once("close", () => sockets.delete(socket)));
    if (unsorted.size >= UNSORTED_MAX) unsorted.delete(oldestOfMost(unsorted).destroy());
    unsorted.add(socket);
    sortConnection(socket, sorted, { silenceMs: options.idleMs, onEnd: () => unsorted.delete(socket) });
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
    // A controller probes a node after one second of silence, which leaves no time to skip a ping after traffic.
    const pinged = isController ? "all" : "quiet";
    reviewAdmissions();
    connections.tick(isPingDue(pingTicks) ? pinged : "none");
    lanes.tick(isPingDue(usualPingTicks));
    streams.tick(isPingDue(usualPingTicks));
    for (const pipe of pipes) pipe.tick(connections.heard(pipe.peer), pingTicks);
    shrinkMessageMemory();
  });

  let stopped: Promise<void> | undefined;
  return {
    port: address.port,
    reviewAdmissions,
    serveCallback(socket) {
      servesCallbacks = true;
      if (stopped) socket.destroy();
      else serve(socket, socket, controller);
    },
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
