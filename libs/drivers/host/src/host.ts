import { hostname } from "node:os";
import { type NodeId, randomUuid, timerMs, type Uuid } from "@moldau/base";
import { awaitsSharedSettings, type Config, type DynamicConfig } from "@moldau/config";
import { NodeDefinition } from "@moldau/contracts";
import { nodeDisk } from "@moldau/disk";
import { BROKER_PORT_MARKER, hasTooOldController, type MetadataImage, tooOldText } from "@moldau/metadata";
import { type MetadataObserver, startMetadataObserver, type RunningMetadataObserver } from "@moldau/metadata-observer";
import {
  Callbacks,
  createPeers,
  createServiceRegistry,
  type LocalServices,
  onLookupFailure,
  type OwnedPeers,
  type Peers,
  type RpcServer,
} from "@moldau/rpc";
import {
  type AuditLog,
  openAuditLog,
  type FinishedSpan,
  Loggers,
  type SpanQuery,
  type Telemetry,
} from "@moldau/telemetry";
import type { Access } from "@moldau/security";
import { systemClock } from "@moldau/timers";
import { createAccess } from "./access";
import { clusterSpans, processSpans } from "./cluster-spans";
import { ClusterView } from "./console/cluster-view";
import { followDynamicConfig, followTraceSettings } from "./follow-dynamic-config";
import { inheritSettings, SETTINGS_WAIT } from "./inherit-settings";
import { listenForRoles, messageBytesMax, registerLoad } from "./listen-for-roles";
import { findHostName } from "./registration/host-name";
import { lostNodes } from "./registration/lost-nodes";
import { advertisedAddress, RegistrationRefused } from "./registration/node-registration";
import { nodeService } from "./node-service";
import { controllersOf, isEveryAddress, parseListeners } from "./parse-listeners";
import type { ReadinessQuery, Environment, HostContext, Role, RunningRole } from "./role";
import { type ClusterSecurity, openClusterSecurity } from "./protection/cluster-security";
import { isOnlyController, isSameAddress, isSecured, type NodePort } from "./protection/decide";
import { inheritsAcls, lockedOutError } from "./protection/inherited-acls";
import { SharedPort } from "./shared-port";
import { StoredSettingsReport } from "./stored-settings-report";
import { systemRandom } from "./process/system-random";
import { NodeMarkers } from "./registration/node-markers";

/** A node in this process: an id, its configuration, its roles. */
export interface NodeSpec {
  nodeId: NodeId;
  /** The host replaces it when the node has received the controllers' settings. */
  config: Config;
  roles: readonly Role[];
}

export interface HostOptions {
  nodes: readonly NodeSpec[];
  telemetry: Telemetry;
  /** Called once, when a role reports that it cannot continue. */
  onFatal(error: Error): void;
  onStopProgress?: () => void;
  /**
   * If a role's start has waited this long for other nodes, `startHost` returns, so that the process can report why it is not ready, and
   * can stop. The start continues, and its failure is then fatal. Default: `startHost` returns only when all roles have started.
   */
  startWaitMs?: number;
  /** Default: the system's clock, random numbers and disk. */
  environment?: Environment;
  /** Lets tests wrap the stubs that roles get, for example to encode and decode every message. */
  wrapPeers?(peers: Peers): Peers;
}

/** The running roles of a process. */
export interface RunningHost {
  /** Returns an empty result when every role can serve; otherwise one line per reason. */
  notReady(query?: ReadinessQuery): string[];
  /** The background work of the roles that is due and unfinished, with one line for each. */
  pendingWork(): Promise<string[]>;
  /** The offset of each copy of the metadata in this process. */
  metadataOffsets(): number[];
  /** How the connections of the first node to other processes are protected. */
  readonly security: ClusterSecurity;
  /** `host:port` of each address for Kafka clients, ordered by node. */
  kafkaAddresses(): string[];
  /** One line for each setting that a value in the cluster's metadata overrides. They are also logged. */
  settingWarnings(): string[];
  /** The last spans of this process, and of all others that it can ask. */
  traces(query: SpanQuery): Promise<FinishedSpan[]>;
  /** The last spans of this process alone. */
  ownTraces(query: SpanQuery): Promise<FinishedSpan[]>;
  /** The nodes and their load, for the console. */
  readonly view: ClusterView;
  /** Clean stop: leaders and shards move away, then gateways stop first and the quorum last. */
  stop(): Promise<void>;
}

/** The system's clock, random numbers and disk. Its random numbers are unpredictable, which ids need. */
export const systemEnvironment: Environment = {
  clock: systemClock,
  random: systemRandom(),
  disk: nodeDisk,
};

/** How long calls between roles may take to finish when a process stops. */
const rpcGraceMs = 500;

const STARTING = "the node is starting";

/** Controllers start first and stop last. */
const startOrder = ["controller", "broker", "coordinator", "gateway"] as const;

/** A node of this process, before its roles start. */
interface HostedNode {
  readonly spec: NodeSpec;
  readonly incarnationId: Uuid;
  readonly markers: NodeMarkers;
  readonly loggers: Loggers;
  readonly services: LocalServices;
  readonly peers: OwnedPeers;
  readonly security: ClusterSecurity;
  readonly sharedPorts: readonly SharedPort[];
  /** The connections that brokers open to a controller that has no credentials for them. */
  readonly callbacks: Callbacks | undefined;
}

interface ConfiguredNode extends HostedNode {
  readonly config: DynamicConfig;
  readonly access: Access;
  readonly audit: AuditLog | undefined;
}

interface Started {
  nodeId: NodeId;
  name: Role["name"];
  role: RunningRole;
}

/**
 * Starts nodes in this process and connects their roles: calls between them are function calls, calls to other processes use
 * gRPC. If a part fails to start, everything that was started is stopped again.
 */
export async function startHost(options: HostOptions): Promise<RunningHost> {
  const { log, metrics } = options.telemetry;
  const opened = options.nodes.map(async ({ nodeId, config, roles }) =>
    openClusterSecurity({ nodeId, config, log, metrics, roles: roles.map(({ name }) => name) }),
  );
  const host = new Host(options, await Promise.all(opened));
  try {
    await host.startOrWait();
  } catch (error) {
    await host.stop();
    throw error;
  }
  return host;
}

class Host implements RunningHost {
  readonly view: ClusterView;
  private readonly environment: Environment;
  private readonly services: ReadonlyMap<NodeId, LocalServices>;
  private readonly nodes: readonly HostedNode[];
  private readonly servers: RpcServer[] = [];
  /** The ids of the current controllers. */
  private controllerIds: readonly NodeId[] = [];
  private readonly started: Started[] = [];
  private readonly configs = new Map<NodeId, DynamicConfig>();
  private readonly auditLogs = new Map<string, AuditLog | undefined>();
  private readonly storedSettings: StoredSettingsReport;
  private readonly stopLookupLog: () => void;
  private observer: RunningMetadataObserver | undefined;
  /** In a process without an observer: the metadata of its controller, as of the last time that it was active. */
  private controllerImage: MetadataImage | undefined;
  /** Whether ACLs are only inherited, according to the metadata at this offset. */
  private inheritance = { offset: -1, isInherited: false };
  private failed = false;
  /** Rejects at the first fatal error, so that no role's start waits for a role that has failed. */
  private readonly failure = Promise.withResolvers<never>();
  private stopping: Promise<void> | undefined;
  /** Why some roles do not run yet; undefined when all have started. */
  private unfinishedStart: string | undefined = STARTING;
  private onStartWaits: () => void = () => undefined;

  constructor(
    private readonly options: HostOptions,
    /** The security of each node, in the order of `options.nodes`. */
    private readonly securities: readonly ClusterSecurity[],
  ) {
    this.environment = options.environment ?? systemEnvironment;
    this.storedSettings = new StoredSettingsReport(options.telemetry.log);
    this.stopLookupLog = onLookupFailure((failure) =>
      options.telemetry.log.warn(failure, "the name of a node could not be resolved; check it and the name servers"),
    );
    // The services of all nodes exist before the first `createPeers`, which looks for controllers in this process.
    this.services = new Map(options.nodes.map(({ nodeId }) => [nodeId, createServiceRegistry()]));
    this.nodes = options.nodes.map((spec, i) => this.createNode(spec, securities[i]!));
    this.view = new ClusterView({
      nodes: options.nodes,
      telemetry: options.telemetry,
      clock: this.environment.clock,
      peers: this.nodes[0]!.peers,
      observer: () => (this.observes() ? this.observer : undefined),
    });
  }

  /**
   * Starts the roles. It returns early if one of them has waited `startWaitMs` for other nodes, and the start then continues in
   * the background.
   */
  async startOrWait(): Promise<void> {
    const { startWaitMs } = this.options;
    const longWait = new Promise<void>((resolve) => {
      if (startWaitMs !== undefined) this.onStartWaits = () => setTimeout(resolve, timerMs(startWaitMs)).unref();
    });
    const starting = this.start();
    await Promise.race([starting, longWait]);
    starting.catch((error: Error) => this.fatal(error));
  }

  private async start(): Promise<void> {
    if (this.nodes.some(({ spec }) => needsHostName(spec.config))) await findHostName();
    // The observer is created before the first role, since every context contains it. It connects once controllers answer.
    const observer = this.createObserver();
    this.observer = observer;
    const awaitsSettings = this.nodes.some(({ spec }) => awaitsSharedSettings(spec.config.given()));
    if (awaitsSettings && !(await this.completeConfigs(observer))) return;
    const nodes = this.nodes.map((node) => {
      const { config: given, nodeId } = node.spec;
      const config = followDynamicConfig(given, nodeId, observer, this.options.telemetry.log);
      this.configs.set(nodeId, config);
      node.security.follow(config);
      const audit = this.auditLogFor(given, nodeId);
      const telemetry = { log: node.loggers.create("moldau.access", { part: "access" }) };
      const { clock } = this.environment;
      const access = createAccess({ config, clock, telemetry, audit }, () => observer.image);
      return { ...node, config, access, audit };
    });
    for (const node of nodes) await this.listen(node, observer);
    followTraceSettings(nodes[0]!.config, this.options.telemetry.tracing);
    observer.subscribe((delta, { clusterId }) => {
      for (const { spec, incarnationId } of this.nodes) {
        if (hasTooOldController(observer.image, { nodeId: spec.nodeId, incarnationId }))
          this.fatal(new RegistrationRefused(tooOldText("The active controller")));
      }
      if (clusterId !== "") for (const security of this.securities) security.joined(clusterId);
      if (observer.caughtUp) this.followInheritance(observer.image);
      if (observer.caughtUp) for (const { spec } of this.nodes) this.storedSettings.check(spec, observer.image);
      for (const nodeId of lostNodes(delta)) for (const { peers } of this.nodes) peers.failCalls(nodeId);
      // The nodes of a process share their known addresses.
      this.nodes[0]!.peers.resolveNames(delta.nodes);
    });
    await this.startRoles("controller", nodes, observer);
    if (this.observes()) observer.resume();
    for (const name of startOrder.slice(1)) await this.startRoles(name, nodes, observer);
    this.unfinishedStart = undefined;
    // Sampling and depositing use real timers, so they do not run with a simulated clock.
    if (this.environment.clock !== systemEnvironment.clock) return;
    this.view.startSampling();
    this.view.facts.startDepositing();
  }

  /** Adds the controllers' settings to the nodes that take them. Returns false if the process stops meanwhile. */
  private async completeConfigs(observer: RunningMetadataObserver): Promise<boolean> {
    const parts = { observer, log: this.options.telemetry.log, isStopping: () => this.stopping !== undefined };
    for (const { spec } of this.nodes) {
      if (!awaitsSharedSettings(spec.config.given()) || spec.roles.some(({ name }) => name === "controller")) continue;
      observer.resume();
      const reason = `node ${spec.nodeId}: ${SETTINGS_WAIT}`;
      const config = await this.waitDuringStart(reason, inheritSettings(spec.config, parts));
      if (config === undefined) return false;
      spec.config = config;
    }
    return true;
  }

  notReady(query?: ReadinessQuery): string[] {
    // A load balancer that asks must not send new clients while the old ones leave.
    if (this.stopping !== undefined) return ["stopping"];
    const reasons = this.started.flatMap(({ role, name, nodeId }) =>
      role.notReady(query).map((reason) => `${name} ${nodeId}: ${reason}`),
    );
    return this.unfinishedStart === undefined ? reasons : [...reasons, this.unfinishedStart];
  }

  async pendingWork(): Promise<string[]> {
    const ofRoles = this.started.map(async ({ role, name, nodeId }) =>
      ((await role.pendingWork?.()) ?? []).map((work) => `${name} ${nodeId}: ${work}`),
    );
    return (await Promise.all(ofRoles)).flat();
  }

  metadataOffsets(): number[] {
    const ofRoles = this.started.flatMap(({ role }) => role.metadataOffset?.() ?? []);
    return this.observes() && this.observer !== undefined ? [this.observer.image.offset, ...ofRoles] : ofRoles;
  }

  kafkaAddresses(): string[] {
    return this.started.flatMap(({ role }) => role.kafkaAddresses?.() ?? []);
  }

  settingWarnings(): string[] {
    return this.storedSettings.warnings;
  }

  ownTraces(query: SpanQuery): Promise<FinishedSpan[]> {
    const nodes = { image: this.view.image, ownIds: [...this.services.keys()] };
    return processSpans(this.options.telemetry.tracing, nodes, query);
  }

  traces(query: SpanQuery): Promise<FinishedSpan[]> {
    const others = [...(this.view.image?.brokers ?? [])].filter(
      ([id, { endpoints }]) => !this.services.has(id) && endpoints.has("RPC"),
    );
    return clusterSpans(
      this.ownTraces(query),
      others.map(([id]) => this.nodes[0]!.peers.node(id)),
      query,
    );
  }

  stop(): Promise<void> {
    return (this.stopping ??= this.stopAll());
  }

  get security(): ClusterSecurity {
    return this.securities[0]!;
  }

  /** Whether the process needs a metadata observer. A process with only controllers has the metadata itself. */
  private observes(): boolean {
    return this.nodes.some(({ spec }) => spec.roles.some((role) => role.name !== "controller"));
  }

  private createNode(spec: NodeSpec, security: ClusterSecurity): HostedNode {
    const { nodeId, config } = spec;
    const services = this.services.get(nodeId)!;
    const loggers = new Loggers(this.options.telemetry.log, { node: nodeId });
    services.offer(
      NodeDefinition,
      nodeService(
        { given: () => spec.config.given() },
        loggers,
        (query) => this.ownTraces(query),
        (part, deposit) => this.view.ownReport(part, deposit),
        async (proposal) => this.configs.get(nodeId)?.problemWith(proposal),
      ),
    );
    const { ports, calls } = security.protection;
    const brokerPortOf = (id: NodeId) => this.newestImage()?.brokers.get(id)?.endpoints.get(BROKER_PORT_MARKER);
    const callbacks = calls?.needsCallbacks ? new Callbacks((id) => brokerPortOf(id) !== undefined) : undefined;
    const isOnlySecured = isSecured(config) && isOnlyController(config, hostname());
    const peers = createPeers({
      nodeId,
      localNode: (id) => this.services.get(id),
      addressOf: (id) => this.newestImage()?.brokers.get(id)?.endpoints.get("RPC"),
      // A bootstrap server has no id, so the only controller would call itself through a port for which it may have no credentials.
      controllers: controllersOf(config).map((each) => (isOnlySecured ? { ...each, id: nodeId } : each)),
      maxMessageBytes: messageBytesMax(config),
      bulkLanes: config.boolean("moldau.bulk.lane.enable"),
      onLaneFailure: (failure) =>
        this.options.telemetry.log.info({ node: nodeId, ...failure }, "no bulk lane: records travel over gRPC instead"),
      connectTimeoutMs: Math.max(0, config.number("socket.connection.setup.timeout.ms")) || undefined,
      connectTimeoutMaxMs: Math.max(0, config.number("socket.connection.setup.timeout.max.ms")) || undefined,
      tls: security.tls,
      listeners: security.credentials && { ...security.credentials, brokerPortOf, callbacks },
      onRefused: security.onRefused,
    });
    const incarnationId = randomUuid(this.environment.random);
    const markers = new NodeMarkers();
    const sharedPorts = sharedPortsOf(config, ports);
    return { spec, incarnationId, markers, loggers, services, peers, security, sharedPorts, callbacks };
  }

  /** Opens the node's ports for the roles of other processes, if it has any. */
  private async listen(node: ConfiguredNode, observer: MetadataObserver): Promise<void> {
    const { ports, calls } = node.security.protection;
    const listening = { ...node, observer, inheritsAcls: () => this.inheritance.isInherited };
    for (const port of ports) this.servers.push(await listenForRoles(port, listening));
    if (ports.length > 0) registerLoad(this.options.telemetry.metrics, this.servers.slice(-ports.length));
    if (calls?.brokerPort === undefined) return;
    const { host, port } = advertisedAddress(node.spec.config, calls.brokerPort);
    node.markers.set(BROKER_PORT_MARKER, [{ name: BROKER_PORT_MARKER, host, port, securityProtocol: 0 }]);
    const { serveCallback } = this.servers.at(-1)!;
    // A controller that is also a broker has the credentials for this port. The others expect a callback once this node is registered.
    observer.subscribe((_delta, { brokers }) => {
      const withoutBroker = this.controllerIds.filter((id) => id >= 0 && !brokers.has(id));
      node.peers.callBack(brokers.has(node.spec.nodeId) ? withoutBroker : [], serveCallback);
    });
  }

  /** Closes the ports for unauthenticated nodes when ACLs turn out to be inherited, and fails if the cluster cannot work then. */
  private followInheritance(image: MetadataImage): void {
    const before = this.inheritance;
    if (image.offset <= before.offset) return;
    this.inheritance = { offset: image.offset, isInherited: inheritsAcls(image) };
    if (before.isInherited || !this.inheritance.isInherited) return;
    // A peer that connected before the metadata were loaded must not receive them.
    for (const server of this.servers) server.reviewAdmissions();
    const having = (role: Role["name"]) =>
      this.nodes.filter(({ spec }) => spec.roles.some(({ name }) => name === role));
    const hasAllRoles = startOrder.every((role) => having(role).length > 0);
    for (const { spec, security } of having("controller")) {
      if (hasAllRoles && controllersOf(spec.config).length <= having("controller").length) continue;
      const error = lockedOutError(spec.config, security.protection);
      if (error !== undefined) this.fatal(error);
    }
  }

  /** All nodes of the process share the observer of the first one. */
  private createObserver(): RunningMetadataObserver {
    const { spec, peers, loggers } = this.nodes[0]!;
    this.controllerIds = controllersOf(spec.config).map(({ id }) => id);
    return startMetadataObserver({
      peers: this.wrap(peers),
      nodeId: spec.nodeId,
      log: loggers.create("moldau.metadata", { part: "metadata" }),
      clock: this.environment.clock,
      onControllers: (controllers) => {
        this.controllerIds = controllers.map(({ id }) => id);
        this.view.learnControllers(controllers);
        for (const node of this.nodes) node.peers.learnControllers?.(controllers);
      },
      paused: true,
    });
  }

  private async startRoles(
    name: Role["name"],
    nodes: readonly ConfiguredNode[],
    observer: MetadataObserver,
  ): Promise<void> {
    const wanted = nodes.flatMap((node) =>
      node.spec.roles.filter((role) => role.name === name).map((role) => ({ node, role })),
    );
    const starting = wanted.map(async ({ node, role }) => {
      const running = await role.start(this.contextOf(node, name, observer));
      if (this.stopping !== undefined) await running.stop();
      else this.started.push({ nodeId: node.spec.nodeId, name, role: running });
    });
    await Promise.race([Promise.all(starting), this.failure.promise]);
  }

  private contextOf(node: ConfiguredNode, role: Role["name"], observer: MetadataObserver): HostContext {
    const { spec, incarnationId, config, loggers, peers, services, sharedPorts, access, audit } = node;
    return {
      nodeId: spec.nodeId,
      incarnationId,
      config,
      ...this.environment,
      telemetry: { ...this.options.telemetry, log: loggers.create(`moldau.${role}`, { role }) },
      peers: this.wrap(peers),
      services,
      observer,
      access,
      audit,
      facts: this.view.facts,
      activity: this.view,
      markers: node.markers,
      sharedPorts,
      onControllerImage: (image) => {
        this.followInheritance(image);
        if (this.observes()) return;
        this.controllerImage = image;
        this.storedSettings.check(spec, image);
      },
      waitDuringStart: (reason, wait) => this.waitDuringStart(`${role} ${spec.nodeId}: ${reason}`, wait),
      onStopProgress: this.options.onStopProgress,
      fatal: (error) => this.fatal(error),
    };
  }

  private waitDuringStart<T>(reason: string, wait: Promise<T>): Promise<T> {
    this.unfinishedStart = reason;
    this.onStartWaits();
    return wait.finally(() => (this.unfinishedStart = STARTING));
  }

  private newestImage(): MetadataImage | undefined {
    const { image } = this.view;
    return (this.controllerImage?.offset ?? -1) > (image?.offset ?? -1) ? this.controllerImage : image;
  }

  /** Opens each audit log file only once, because the nodes of a process may share a file. */
  private auditLogFor(config: Config, nodeId: NodeId): AuditLog | undefined {
    const file = config.string("moldau.audit.log.file");
    if (!this.auditLogs.has(file)) this.auditLogs.set(file, openAuditLog(config, nodeId));
    return this.auditLogs.get(file);
  }

  private wrap(peers: Peers): Peers {
    return this.options.wrapPeers?.(peers) ?? peers;
  }

  private fatal(error: Error): void {
    if (this.failed) return;
    this.failed = true;
    this.options.onFatal(error);
    this.failure.reject(error);
  }

  private async stopAll(): Promise<void> {
    await this.view.stop();
    const all = async (name: string, step: "drain" | "stop") => {
      const roles = this.started.filter((item) => item.name === name);
      await Promise.all(roles.map((item) => this.quietly(item, step, () => item.role[step]())));
    };
    const stopOrder = [...startOrder].reverse();
    // Every role serves until leaders and shards have moved, so that clients find them at once.
    for (const name of stopOrder) await all(name, "drain");
    for (const name of stopOrder) {
      await all(name, "stop");
      if (name === "broker") await this.observer?.stop();
    }
    await Promise.all(this.servers.map((server) => server.stop(rpcGraceMs)));
    for (const { peers } of this.nodes) peers.close();
    this.stopLookupLog();
    for (const security of this.securities) security.close();
  }

  private async quietly({ name, nodeId }: Started, step: string, action: () => Promise<void>): Promise<void> {
    try {
      await action();
    } catch (error) {
      this.options.telemetry.log.error(
        { err: error, role: name, node: nodeId },
        `${step} failed; continuing to shut down`,
      );
    }
  }
}

/** Those of a node's ports for the other roles that clients use too. */
function sharedPortsOf(config: Config, ports: readonly NodePort[]): SharedPort[] {
  const listeners = parseListeners("listeners", config.list("listeners")).filter(({ name }) => name !== "RPC");
  return ports
    .filter(({ address }) => listeners.some((each) => isSameAddress(each, address)))
    .map(({ address }) => new SharedPort(address.host, address.port));
}

function needsHostName(config: Config): boolean {
  return parseListeners("listeners", config.list("listeners")).some(({ host }) => isEveryAddress(host));
}
