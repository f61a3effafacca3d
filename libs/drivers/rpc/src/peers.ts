import type { Socket } from "node:net";
import type { NodeId } from "@moldau/base";
import {
  BrokerDefinition,
  ControllerDefinition,
  CoordinatorDefinition,
  NodeDefinition,
  QuorumDefinition,
} from "@moldau/contracts";
import { sleep } from "@moldau/timers";
import type { ListenerCredentials } from "./access/listener-security";
import type { Callbacks } from "./connections/callbacks";
import { followController } from "./controller-route";
import { Link, type LinkEvents, type LinkOptions } from "./link";
import { implementationOf, serviceOf, type ServiceDefinition } from "./method";
import { PeerStates } from "./peer-states";
import { shrinkMessageMemory } from "./pipe/message-memory";
import { onTick, pingTicksOf } from "./connections/liveness";
import { lookup } from "./connections/lookup";
import { PeerNames } from "./connections/peer-names";
import { probeAddress } from "./connections/probe-address";
import type { LocalServices } from "./registry";
import { type ControllerAddress, PeerUnavailable, type Peers, type RpcAddress, type Service } from "./service";
import { openLocalStream } from "./streams/local-stream";
import { failedStream } from "./streams/stream";

export interface PeersOptions extends LinkOptions {
  /** The services of a node in this process; undefined for other nodes. */
  localNode(nodeId: NodeId): LocalServices | undefined;
  /** The address of a broker or coordinator in the current metadata; undefined if unknown. */
  addressOf(nodeId: NodeId): RpcAddress | undefined;
  /** The configured controllers, until `learnControllers` replaces them. For controllers these take precedence over `addressOf`. */
  controllers: readonly ControllerAddress[];
  /** How long a call to the controller without a deadline looks for the active one. Default: 10 s. */
  controllerTimeoutMs?: number;
  /** The security of Kafka's listeners, for a node without node certificates. */
  listeners?: PeerListeners | undefined;
}

/** How a node reaches the others at Kafka's listeners. Undefined credentials stand for PLAINTEXT. */
export interface PeerListeners {
  readonly toControllers: ListenerCredentials | undefined;
  /** It is the same object as `toControllers` if one connection to a node can carry all calls. */
  readonly toBrokers: ListenerCredentials | undefined;
  /** The address of a node's inter-broker listener, if it serves the calls to a broker there. */
  brokerPortOf(nodeId: NodeId): RpcAddress | undefined;
  /** Set on a controller without credentials for such addresses. */
  readonly callbacks?: Callbacks | undefined;
}

/** `Peers`, with the methods for the process that owns the connections. */
export interface OwnedPeers extends Peers {
  /**
   * The metadata declare the node dead: calls in progress to its broker or coordinator reject, as possibly sent. A machine that
   * has vanished breaks no connection, so they would wait until their deadlines. Later calls connect again.
   */
  failCalls(nodeId: NodeId): void;
  /** The metadata have changed these nodes. Their names are resolved now, so that a later call needs no name server. */
  resolveNames(nodeIds: Iterable<NodeId>): void;
  /** Keeps a callback open to each of these controllers, and to no other. `serve` gets each at its first call. */
  callBack(controllerIds: readonly NodeId[], serve: (socket: Socket) => void): void;
  /** Closes every connection; calls in progress reject with PeerUnavailable. */
  close(): void;
}

/**
 * Calls to a node in this process go directly to its implementation, others over gRPC. A service object remains valid when its
 * node moves: each call looks up the address.
 */
export function createPeers(options: PeersOptions): OwnedPeers {
  const byId = (controllers: readonly ControllerAddress[]) =>
    new Map<NodeId, RpcAddress>(controllers.map((each) => [each.id, each]));
  const configured = byId(options.controllers);
  // These are the controllers from the metadata. They take precedence over the configured ones.
  let learned = new Map<NodeId, RpcAddress>();
  // A link holds the connections to one node. A stub is the service object that callers get for a node in another process.
  const links = new Map<NodeId, Link>();
  // A node has a second link if it has both a controller listener and an inter-broker listener.
  const brokerLinks = new Map<NodeId, Link>();
  const allLinks = () => [...links.values(), ...brokerLinks.values()];
  const stubs = new Map<ServiceDefinition, Map<NodeId, object>>();
  const states = new PeerStates();
  // Ticks begin with the first link.
  let stopTicks: (() => void) | undefined;
  let closed = false;

  const names = new PeerNames(options.lookup ?? lookup);
  const addressOf = (nodeId: NodeId) => learned.get(nodeId) ?? configured.get(nodeId) ?? options.addressOf(nodeId);

  function resolveNames(nodeIds: Iterable<NodeId>): void {
    for (const nodeId of nodeIds)
      if (options.localNode(nodeId) === undefined) names.set(nodeId, addressOf(nodeId)?.host);
  }
  resolveNames(configured.keys());

  /** Where the calls to a service go, and with which credentials. Records never travel with less than the inter-broker security. */
  function routeTo(nodeId: NodeId, definition: ServiceDefinition): Route {
    const { listeners } = options;
    const address = addressOf(nodeId);
    if (listeners === undefined) return { links, address };
    const { toControllers, toBrokers, callbacks } = listeners;
    const usual = { links, address, credentials: toControllers };
    if (definition === ControllerDefinition || definition === QuorumDefinition) return usual;
    const brokerPort = listeners.brokerPortOf(nodeId);
    if (brokerPort !== undefined) {
      const way = callbacks ? { callback: (ms: number) => callbacks.take(nodeId, ms) } : { credentials: toBrokers };
      return { links: brokerLinks, address: brokerPort, ...way };
    }
    const isController = learned.has(nodeId) || configured.has(nodeId);
    const isUsual = (definition === NodeDefinition && isController) || (toBrokers ?? toControllers) === toControllers;
    return isUsual ? usual : { links: brokerLinks, address, credentials: toBrokers };
  }

  function link(nodeId: NodeId, definition: ServiceDefinition): Link {
    if (closed) throw new PeerUnavailable("this process is stopping", false);
    const { links, address, credentials, callback } = routeTo(nodeId, definition);
    let current = links.get(nodeId);
    if (current !== undefined && !sameAddress(current.address, address)) {
      current.close(`node ${nodeId} moved`);
      links.delete(nodeId);
      current = undefined;
    }
    if (current !== undefined) return current;
    if (address === undefined) {
      throw new PeerUnavailable(`${definition.name} of node ${nodeId}: its address is not known`, false);
    }
    const opened = new Link(address, options, {
      nodeId: nodeId >= 0 ? nodeId : undefined,
      credentials,
      callback,
      onState: (pipe, state) => states.set(nodeId, pipe, state),
    });
    links.set(nodeId, opened);
    const pingTicks = pingTicksOf(options);
    stopTicks ??= onTick((isPingDue) => {
      const pings = isPingDue(pingTicks);
      for (const open of allLinks()) open.tick(pings);
      shrinkMessageMemory();
    });
    return opened;
  }

  function service<D extends ServiceDefinition>(nodeId: NodeId, definition: D): Service<D> {
    const local = options.localNode(nodeId)?.implementation(definition);
    if (local !== undefined) return local;
    let byNode = stubs.get(definition);
    if (byNode === undefined) stubs.set(definition, (byNode = new Map()));
    let stub = byNode.get(nodeId) as Service<D> | undefined;
    if (stub === undefined) {
      // The target is looked up for each call, because the node may have moved, or may have started in this process.
      const target = (): Service<D> => {
        const here = options.localNode(nodeId);
        if (here === undefined) return link(nodeId, definition).service(definition);
        const implementation = here.implementation(definition);
        if (implementation !== undefined) return implementation;
        throw new PeerUnavailable(`${definition.name} of node ${nodeId}: not started yet, in this process`, false);
      };
      stub = serviceOf(definition, (method) =>
        method.serverStream
          ? async function* (request, call) {
              yield* implementationOf(target())[method.key]!(request, call) as AsyncIterable<unknown>;
            }
          : (request, call) => {
              // An async function would add a promise and two microtasks to every call.
              try {
                return Promise.resolve(implementationOf(target())[method.key]!(request, call));
              } catch (error) {
                return Promise.reject(error as Error);
              }
            },
      );
      byNode.set(nodeId, stub);
    }
    return stub;
  }

  const voters = (): NodeId[] => [...(learned.size > 0 ? learned : configured).keys()];
  const controller = followController({
    voters,
    at: (voter) => service(voter, ControllerDefinition),
    preferred: voters().find((voter) => options.localNode(voter) !== undefined),
    nodeId: options.nodeId,
    monotonicMs: () => performance.now(),
    sleep,
    timeoutMs: options.controllerTimeoutMs,
  });

  return {
    broker: (nodeId) => service(nodeId, BrokerDefinition),
    coordinator: (nodeId) => service(nodeId, CoordinatorDefinition),
    quorum: (nodeId) => service(nodeId, QuorumDefinition),
    node: (nodeId) => service(nodeId, NodeDefinition),
    controller: () => controller,
    openStream(leaderId, receiver) {
      const local = options.localNode(leaderId);
      if (local !== undefined) return openLocalStream(local.streamAcceptor, options.nodeId, receiver);
      try {
        return link(leaderId, BrokerDefinition).openStream(receiver);
      } catch (error) {
        if (!(error instanceof PeerUnavailable)) throw error;
        return failedStream(receiver, error.message);
      }
    },
    learnControllers(controllers) {
      const previous = learned;
      learned = byId(controllers);
      resolveNames(new Set([...previous.keys(), ...learned.keys()]));
    },
    resolveNames,
    async probe(nodeId, address, timeoutMs) {
      return options.localNode(nodeId) === undefined ? probeAddress(address, timeoutMs) : "alive";
    },
    onPeer: (listener) => states.listen(listener),
    failCalls(nodeId) {
      for (const each of [links, brokerLinks]) each.get(nodeId)?.failCalls(`node ${nodeId} was declared dead`);
      // Ephemeral nodes have a new id at each start, so their links would accumulate.
      if (options.addressOf(nodeId) !== undefined || learned.has(nodeId) || configured.has(nodeId)) return;
      for (const each of [links, brokerLinks]) {
        each.get(nodeId)?.close(`node ${nodeId} was unregistered`);
        each.delete(nodeId);
      }
      for (const byNode of stubs.values()) byNode.delete(nodeId);
    },
    callBack(controllerIds, serve) {
      if (closed) return;
      for (const [nodeId, open] of links) if (!controllerIds.includes(nodeId)) open.callBack(undefined);
      for (const nodeId of controllerIds) link(nodeId, ControllerDefinition).callBack(serve);
    },
    close() {
      closed = true;
      states.stop();
      names.stop();
      stopTicks?.();
      for (const open of allLinks()) open.close("this process is stopping");
      links.clear();
      brokerLinks.clear();
    },
  };
}

interface Route extends Pick<LinkEvents, "credentials" | "callback"> {
  readonly links: Map<NodeId, Link>;
  readonly address: RpcAddress | undefined;
}

function sameAddress(a: RpcAddress, b: RpcAddress | undefined): boolean {
  return b !== undefined && a.host === b.host && a.port === b.port;
}
