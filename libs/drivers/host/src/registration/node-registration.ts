import { hostname } from "node:os";
import { backoffMs, formatAddress, KafkaError, kafkaErrorName, timerMs, type Uuid } from "@moldau/base";
import { type Config, protocolsOf, splitList } from "@moldau/config";
import type { Demotions, Endpoint, RegisterNodeRequest } from "@moldau/contracts";
import {
  aclPolicyMarkers,
  BROKERS_ONLY_MARKER,
  clusterFeatures,
  EPHEMERAL_MARKER,
  historyIdOf,
  PAIRS_MARKER,
  PLACEMENT_MARKER,
  poolMarker,
  portOffsetMarker,
  REGISTERED_LEVELS,
  SELF_MARKER,
} from "@moldau/metadata";
import type { CallContext } from "@moldau/rpc";
import { alignedDelayMs } from "@moldau/timers";
import { configuredAclPolicy } from "../access";
import { isEveryAddress, isForControllers, type Listener, parseListeners } from "../parse-listeners";
import type { RoleContext } from "../role";
import { ownHostName } from "./host-name";

/** Controllers do not register. */
type RegistrationContext = RoleContext<"broker" | "coordinator" | "gateway">;

/** The controller will never accept this node as it is; an operator has to decide. */
export class RegistrationRefused extends Error {
  override name = "RegistrationRefused";
}

export interface NodeRegistrationOptions {
  /** Default: `advertised.listeners`, or else `listeners`. */
  endpoints?: readonly Endpoint[];
  /** Ids of the online log directories; none for a node without the broker role. */
  logDirs?: readonly Uuid[];
  /** The cluster to which the node's data belong; empty if it has no data yet. */
  clusterId?: string;
  /** The epoch in the clean-shutdown marker; -1 if the last stop was not clean (KIP-966). */
  previousNodeEpoch?: number;
  /** The earlier starts that ended before they were registered. Like a clean stop, they have lost no data. */
  previousIncarnationIds?: readonly Uuid[];
  /** min.insync.replicas in a broker's own configuration; 0 if it is not set. */
  configuredMinIsr?: number;
  /** The logs that have lost records, even if the last stop was clean. */
  lostLogs?: RegisterNodeRequest["lostLogs"];
  hasCopiedDirs?: boolean | undefined;
  /** What the controller compares with its metadata log. `onRollback` is called if the log lacks it. */
  appliedMetadata?: {
    describe(): Pick<RegisterNodeRequest, "appliedMetadata" | "logEpochs">;
    onAccepted(position: RegisterNodeRequest["appliedMetadata"], isProven: boolean): void;
    onRollback(): void;
  };
  /** Called after each registration, also repeated ones. */
  onRegistered?(nodeEpoch: number): void;
  /** Log directories that have failed since the start. */
  offlineLogDirs?(): readonly Uuid[];
  /** The replicas that should not lead at present. */
  demotions?(): Demotions;
}

/** A node's registration at the controller, until the node stops. */
export interface NodeRegistration {
  /** The epoch of this incarnation, -1 before it is registered. Every heartbeat and AlterPartition carries it. */
  readonly nodeEpoch: number;
  /** Resolves with the epoch once registered. Never rejects; it stays pending while no controller answers. */
  readonly registered: Promise<number>;
  readonly isFenced: boolean;
  /** Returns an empty result when registered and unfenced. */
  notReady(): string[];
  /** Sends a heartbeat at once, for example because a directory went offline. */
  heartbeatNow(): void;
  /**
   * Controlled shutdown: asks the controller to move leaders away. Resolves with true when the node may stop, with false if that
   * takes too long.
   */
  shutDown(timeoutMs: number): Promise<boolean>;
  /** Ends the heartbeats. */
  stop(): void;
}

/** The listener for the other roles. */
const RPC = "RPC";
const CALL_TIMEOUT_MS = 5_000;
const BACKOFF = { firstMs: 25, maxMs: 1_000 };
/** How often a fenced node sends heartbeats: its start waits for being unfenced. */
const FENCED_HEARTBEAT_MS = 50;

/** Source: org.apache.kafka.common.security.auth.SecurityProtocol. */
const securityProtocols: ReadonlyMap<string, number> = new Map([
  ["PLAINTEXT", 0],
  ["SSL", 1],
  ["SASL_PLAINTEXT", 2],
  ["SASL_SSL", 3],
]);

/**
 * The roles for which a node is registered. A node is registered once, with all its roles, by the first role in this list that it
 * has.
 */
const registeredRoles: readonly string[] = ["broker", "coordinator", "gateway"];

/**
 * Registers a node and keeps it alive: registration with the incarnation id of this start, heartbeats with the applied metadata
 * offset, another registration if the controller does not know the epoch, controlled shutdown. There is one per node, not per
 * role: undefined if another role than `role` registers this node. Source: KIP-631, BrokerLifecycleManager.
 */
export function startNodeRegistration(
  context: RegistrationContext,
  role: "broker",
  options: NodeRegistrationOptions,
): NodeRegistration;
export function startNodeRegistration(
  context: RegistrationContext,
  role: "coordinator" | "gateway",
  options?: NodeRegistrationOptions,
): NodeRegistration | undefined;
export function startNodeRegistration(
  context: RegistrationContext,
  role: string,
  options: NodeRegistrationOptions = {},
): NodeRegistration | undefined {
  const running = new Set([role, ...context.config.list("process.roles")]);
  const roles = registeredRoles.filter((each) => running.has(each));
  return roles[0] === role ? new Registration(context, roles, options) : undefined;
}

/**
 * The endpoints that a node registers. Client listeners may change at run time; the one for the other roles stays as it was at
 * the start. `advertised.listeners`, which cannot change while a process runs, replaces their addresses.
 */
export function advertisedEndpoints(context: { config: Pick<Config, "list" | "given" | "string"> }): Endpoint[] {
  const { config } = context;
  const protocols = protocolsOf(config.string("listener.security.protocol.map"));
  const atStart = (key: string) => parseListeners(key, splitList(config.given().get(key) ?? ""));
  const listeners = [
    ...parseListeners("listeners", config.list("listeners")).filter(
      ({ name }) => name !== RPC && !isForControllers(config, name),
    ),
    ...atStart("listeners").filter(({ name }) => name === RPC),
  ];
  return listeners.map((listener) => {
    const { name, host, port } = advertisedAddress(config, listener);
    return { name, host, port, securityProtocol: securityProtocols.get(protocols.get(name) ?? name) ?? 0 };
  });
}

/** The address at which others reach a listener. */
export function advertisedAddress(config: Pick<Config, "given">, listener: Listener): Listener {
  const advertised = splitList(config.given().get("advertised.listeners") ?? "");
  const found = parseListeners("advertised.listeners", advertised).find(({ name }) => name === listener.name);
  const { name, host, port } = found ?? listener;
  return { name, host: isEveryAddress(host) ? ownHostName() : host, port };
}

/**
 * The node's fixed markers: extra endpoints whose names state facts about the node, such as its pool. An endpoint needs an
 * address, so each repeats a real one.
 */
function markersOf(
  config: Pick<Config, "number" | "string" | "boolean">,
  roles: readonly string[],
  [first]: readonly Endpoint[],
): Endpoint[] {
  const names = roles.includes("gateway") ? [BROKERS_ONLY_MARKER, PLACEMENT_MARKER] : [];
  if (roles.includes("gateway")) {
    const isStandalone = config.string("moldau.advertise") !== "self";
    names.push(...(isStandalone ? [poolMarker(config.string("moldau.gateway.pool")), PAIRS_MARKER] : [SELF_MARKER]));
  }
  if (!roles.includes("broker") && config.boolean("moldau.node.ephemeral")) names.push(EPHEMERAL_MARKER);
  const portOffset = config.number("moldau.node.port.offset");
  if (portOffset > 0) names.push(portOffsetMarker(portOffset));
  const aclPolicy = configuredAclPolicy(config);
  if (aclPolicy !== undefined) names.push(...aclPolicyMarkers(aclPolicy));
  if (first === undefined) return [];
  // The listeners may have only an IP address, or the name of a load balancer.
  return names.map((name) => ({ ...first, name, host: name === EPHEMERAL_MARKER ? hostname() : first.host }));
}

class Registration implements NodeRegistration {
  readonly registered: Promise<number>;
  readonly #context: RegistrationContext;
  readonly #roles: readonly string[];
  readonly #options: NodeRegistrationOptions;
  #endpoints: readonly Endpoint[];
  /** The endpoints have changed, and the controller does not know it yet. */
  #endpointsChanged = false;
  readonly #intervalMs: number;
  readonly #unsubscribe: () => void;
  readonly #stopListening: () => void;
  #nodeEpoch = -1;
  #isFenced = true;
  #stopped = false;
  #trouble = "not registered yet";
  #wantShutDown = false;
  #mayShutDown: (() => void) | undefined;
  #resolveRegistered: (nodeEpoch: number) => void = () => undefined;
  #wake: (() => void) | undefined;
  #woken = false;

  constructor(context: RegistrationContext, roles: readonly string[], options: NodeRegistrationOptions) {
    this.#context = context;
    this.#roles = roles;
    this.#options = options;
    this.#endpoints = options.endpoints ?? advertisedEndpoints(context);
    this.#intervalMs = context.config.number("broker.heartbeat.interval.ms");
    this.registered = new Promise((resolve) => (this.#resolveRegistered = resolve));
    // Being unfenced requires that the metadata are applied, so report that at once.
    this.#unsubscribe = context.observer.subscribe(() => {
      if (this.#isFenced && this.#nodeEpoch >= 0) this.heartbeatNow();
    });
    this.#stopListening = options.endpoints
      ? () => undefined
      : context.config.onChange(["listeners"], () => this.#registerAgain(advertisedEndpoints(context)));
    if (context.markers) context.markers.onChange = () => this.#registerAgain([...this.#endpoints]);
    void this.#run();
  }

  get nodeEpoch(): number {
    return this.#nodeEpoch;
  }
  get isFenced(): boolean {
    return this.#isFenced;
  }

  notReady(): string[] {
    if (this.#nodeEpoch < 0) return [this.#trouble];
    return this.#isFenced ? ["fenced: it has to catch up with the metadata first"] : [];
  }

  heartbeatNow(): void {
    this.#woken = true;
    this.#wake?.();
  }

  async shutDown(timeoutMs: number): Promise<boolean> {
    if (this.#nodeEpoch < 0 || this.#stopped) return false;
    this.#wantShutDown = true;
    return new Promise<boolean>((resolve) => {
      const timer = setTimeout(() => resolve(false), timerMs(timeoutMs));
      this.#mayShutDown = () => {
        clearTimeout(timer);
        resolve(true);
      };
      this.heartbeatNow();
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#unsubscribe();
    this.#stopListening();
    this.heartbeatNow();
  }

  /** `endpoints` must be a new array, so that a registration in progress notices the change. */
  #registerAgain(endpoints: readonly Endpoint[]): void {
    this.#endpoints = endpoints;
    this.#endpointsChanged = true;
    this.heartbeatNow();
  }

  /** Registers or sends a heartbeat in a loop until `stop`, with a backoff after failures. */
  async #run(): Promise<void> {
    let failures = 0;
    while (!this.#stopped) {
      try {
        const ok = this.#nodeEpoch < 0 || this.#endpointsChanged ? await this.#register() : await this.#heartbeat();
        failures = ok ? 0 : failures + 1;
      } catch (error) {
        failures++;
        const message = error instanceof Error ? error.message : String(error);
        if (this.#nodeEpoch < 0) this.#trouble = `not registered: ${message}`;
        this.#context.telemetry.log[failures === 5 ? "warn" : "debug"]({ failures }, `no controller: ${message}`);
      }
      if (this.#stopped) return;
      if (failures > 0) await this.#sleep(backoffMs(BACKOFF, failures - 1, Math.random()));
      else if (this.#isFenced || this.#wantShutDown) await this.#sleep(FENCED_HEARTBEAT_MS);
      else await this.#sleep(alignedDelayMs(this.#intervalMs));
    }
  }

  async #register(): Promise<boolean> {
    const { nodeId, config, peers, telemetry, observer } = this.#context;
    const rack = config.string("broker.rack");
    const endpoints = this.#endpoints;
    const applied = this.#options.appliedMetadata?.describe();
    const reply = await peers.controller().registerNode(
      {
        nodeId,
        clusterId: this.#options.clusterId || observer.image.clusterId,
        historyId: historyIdOf(observer.image),
        incarnationId: this.#context.incarnationId,
        roles: [...this.#roles],
        endpoints: [
          ...endpoints,
          ...markersOf(config, this.#roles, endpoints),
          ...(this.#context.markers?.all() ?? []),
        ],
        rack: rack === "" ? undefined : rack,
        logDirs: [...(this.#options.logDirs ?? [])],
        previousNodeEpoch: this.#options.previousNodeEpoch ?? -1,
        previousIncarnationIds: [...(this.#options.previousIncarnationIds ?? [])],
        lostLogs: this.#options.lostLogs,
        hasCopiedDirs: this.#options.hasCopiedDirs,
        ...REGISTERED_LEVELS,
        ...applied,
      },
      this.#call(),
    );
    if (reply.errorCode === KafkaError.NONE)
      this.#options.appliedMetadata?.onAccepted(applied?.appliedMetadata, reply.hasAppliedMetadata === true);
    else {
      this.#trouble = `registration rejected: ${kafkaErrorName(reply.errorCode)} ${reply.errorMessage}`.trim();
      if (reply.errorCode === KafkaError.INCONSISTENT_CLUSTER_ID) {
        this.stop();
        const dirs = this.#context.config.list("log.dirs").join(", ");
        const remedy = reply.isOtherHistory
          ? ""
          : ` Its data is in ${dirs}: choose other directories, or start the cluster that they belong to.`;
        this.#context.fatal(new RegistrationRefused(reply.errorMessage + remedy));
        return false;
      }
      if (reply.errorCode === KafkaError.OFFSET_OUT_OF_RANGE) {
        this.stop();
        this.#options.appliedMetadata?.onRollback();
        return false;
      }
      // The other rejections are retried, because they can end without an operator's help.
      const level = reply.errorCode === KafkaError.INVALID_REGISTRATION ? "error" : "info";
      telemetry.log[level]({ error: kafkaErrorName(reply.errorCode) }, this.#trouble);
      return false;
    }
    if (endpoints === this.#endpoints) this.#endpointsChanged = false;
    if (this.#nodeEpoch === reply.nodeEpoch) {
      telemetry.log.info(
        { endpoints: this.#endpoints.map(({ name, host, port }) => `${name}://${formatAddress(host, port)}`) },
        "registered with other listeners",
      );
      return true;
    }
    this.#nodeEpoch = reply.nodeEpoch;
    telemetry.log.info({ nodeEpoch: reply.nodeEpoch, roles: this.#roles }, "registered");
    this.#options.onRegistered?.(reply.nodeEpoch);
    this.#resolveRegistered(reply.nodeEpoch);
    return true;
  }

  async #heartbeat(): Promise<boolean> {
    const { nodeId, peers, telemetry, observer } = this.#context;
    const reply = await peers.controller().heartbeat(
      {
        nodeId,
        nodeEpoch: this.#nodeEpoch,
        metadataOffset: observer.image.offset,
        metadataEpoch: observer.image.epoch,
        historyId: historyIdOf(observer.image),
        wantFence: false,
        wantShutDown: this.#wantShutDown,
        offlineLogDirs: [...(this.#options.offlineLogDirs?.() ?? [])],
        demotions: this.#options.demotions?.(),
        configuredMinIsr: this.#options.configuredMinIsr,
        release: { features: [...clusterFeatures].map(([name, { max }]) => ({ name, maxLevel: max })) },
      },
      this.#call(),
    );
    switch (reply.errorCode) {
      case KafkaError.NONE:
        break;
      case KafkaError.STALE_BROKER_EPOCH:
      case KafkaError.BROKER_ID_NOT_REGISTERED:
        telemetry.log.warn({ nodeEpoch: this.#nodeEpoch }, "the controller does not know this node's epoch");
        this.#trouble = `the node must register again: ${kafkaErrorName(reply.errorCode)}`;
        this.#nodeEpoch = -1;
        this.#isFenced = true;
        this.#woken = true;
        return true;
      default:
        telemetry.log.debug({ error: kafkaErrorName(reply.errorCode) }, "heartbeat rejected");
        return false;
    }
    if (this.#isFenced !== reply.isFenced) telemetry.log.info(reply.isFenced ? "fenced" : "unfenced");
    this.#isFenced = reply.isFenced;
    if (reply.shouldShutDown && this.#wantShutDown) this.#mayShutDown?.();
    return true;
  }

  #call(): CallContext {
    return { traceparent: "", deadlineMs: CALL_TIMEOUT_MS, callerNodeId: this.#context.nodeId };
  }

  /** Waits, unless `heartbeatNow` is called meanwhile or has been called since the last wait. */
  #sleep(ms: number): Promise<void> {
    if (this.#woken || this.#stopped) {
      this.#woken = false;
      return Promise.resolve();
    }
    return new Promise((resolve) => {
      const end = () => {
        clearTimeout(timer);
        this.#wake = undefined;
        this.#woken = false;
        resolve();
      };
      const timer = setTimeout(end, timerMs(ms));
      this.#wake = end;
    });
  }
}
