import { KafkaError, formatAddress } from "@moldau/base";
import {
  advertisedEndpoints,
  interBrokerListenerOf,
  type LoadMirrorAgent,
  type NodeRegistration,
  type Role,
  type RoleContext,
  type RunningRole,
  startNodeRegistration,
  stopTimes,
} from "@moldau/host";
import type { MetadataImage } from "@moldau/metadata";
import { type Connection, createKafkaServer, type ExchangeMemory, type KafkaServer } from "@moldau/net";
import { QuotaShares } from "@moldau/quotas";
import { sleep } from "@moldau/timers";
import { type AdvertisePolicy, type GatewayPolicy, isAddressable, placement, successorOf } from "./advertise";
import {
  ClientListeners,
  clientListeners,
  controllerListeners,
  hasClientListener,
} from "./connections/client-listeners";
import { startControllerGateway } from "./controller-gateway";
import { ConnectionQuotas } from "./connections/connection-quotas";
import { clientLimits, followConnectionLimits } from "./connections/connection-limits";
import { ConnectionRecords } from "./connections/connection-records";
import { Authenticator, type ClientSession } from "./connections/authenticator";
import type { ResponseFrame } from "./requests/call";
import { dispatch, type Origin } from "./requests/dispatch";
import { Gateway } from "./gateway";
import { handOverClients } from "./handover/hand-over-clients";
import { checkListenerChange } from "./connections/listener-changes";
import { checkListenerNames } from "./connections/listener-names";
import { sharedListeners } from "./connections/listener-policies";
import { type NodeAddresses, nodeAddresses, type OpenListener } from "./connections/node-addresses";
import type { NodePorts } from "./connections/node-ports";
import { startupGate, type StartupGate } from "./connections/startup-gate";
import { checkProxiedListeners } from "./connections/trusted-proxies";
import { agentHost } from "./mirrors/agent-host";
import { PoolMember } from "./pools/pool-member";
import { ClusterQuotas } from "./quotas/cluster-quotas";
import { RequestMetrics } from "./requests/request-metrics";
import { handleApiVersions, pipelineOf } from "./requests/served-apis";
import { TenantConnections, type TenantSession } from "./tenants/tenant-connections";
import { recordRejected } from "./requests/rejected-requests";

/** How long requests may take to finish when the role stops. */
const stopGraceMs = 1_500;

/** What is stored with a connection. */
type Session = Omit<Origin, "signal" | "memory" | "channel"> & ClientSession & TenantSession;

export interface GatewayOptions {
  /** Another transport than TCP for the clients, such as a simulated network. */
  readonly createServer?: typeof createKafkaServer;
  /** Without it, the gateway cannot run mirrors. */
  readonly loadMirrorAgent?: LoadMirrorAgent;
}

/** The role that serves Kafka clients. */
export function createGatewayRole(options: GatewayOptions = {}): Role<"gateway"> {
  return { name: "gateway", start: (context) => startListeners(context, options) };
}

/** Serves clients, and administrators at the listeners of controllers; a node that is only a controller has no others. */
async function startListeners(context: RoleContext<"gateway">, options: GatewayOptions): Promise<RunningRole> {
  checkListenerNames(context.config.atStart, (message) => context.telemetry.log.warn(message));
  checkProxiedListeners(context.config.atStart);
  const controllers = controllerListeners(context.config);
  if (controllers.length === 0) return startGateway(context, options);
  const forControllers = await startControllerGateway(context, controllers);
  if (!hasClientListener(context.config)) return forControllers;
  const forClients = await startGateway(context, options).catch(async (error: unknown) => {
    await forControllers.stop();
    throw error;
  });
  return {
    ...forClients,
    async stop() {
      await Promise.all([forClients.stop(), forControllers.stop()]);
    },
  };
}

/**
 * Opens the client listeners, wires their requests to authentication and dispatch, registers the node, and returns the
 * role's lifecycle. A standalone gateway has *shared* listeners, at which it serves every broker's address, by port or by
 * TLS host name. Without them, the gateway serves only the broker in its own process.
 */
async function startGateway(context: RoleContext<"gateway">, options: GatewayOptions): Promise<RunningRole> {
  const { config, observer, telemetry } = context;
  const { createServer = createKafkaServer, loadMirrorAgent } = options;
  const [listener, ...others] = clientListeners(config);
  const [shared, ...further] = sharedListeners(config, (message) => telemetry.log.warn(message));
  const addresses = new Map<string, NodeAddresses>();
  const metrics = new RequestMetrics(telemetry.metrics);
  const quotaShares = new QuotaShares();
  const connectionQuotas = new ConnectionQuotas(config, context.clock, () => observer.image, quotaShares);
  connectionQuotas.register(telemetry.metrics);
  const limits = clientLimits(config, { isApart: shared !== undefined });
  const records = new ConnectionRecords(telemetry);
  // The callbacks refer to parts that need the numbers of the ports, so connections wait until the role is complete.
  const complete = Promise.withResolvers<void>();
  const server = createServer<Session>({
    limits,
    ready: complete.promise,
    open: (connection) => ({
      listener: connection.label,
      targetNode: addresses.get(connection.label)?.targetOf(connection),
      ...authenticator.openSession(connection),
    }),
    handle,
    pipeline: pipelineOf,
    admit: (address, label) => connectionQuotas.arrived(address, label),
    // The inter-broker listener has its own limit on connections. Source: ConnectionQuotas.protectedListener.
    isExempt: (label) => listeners.size > 1 && label === interBrokerListenerOf(config),
    closed: (connection, reason, endedBy) => {
      if (endedBy === "not_kafka") {
        // Only its length can make a frame unreadable, unless the client does not speak Kafka's protocol at all.
        const errorCode = connection.bytesIn > 0 ? KafkaError.MESSAGE_TOO_LARGE : KafkaError.INVALID_REQUEST;
        recordRejected(gateway, connection.data, { errorCode, message: reason });
      }
      gateway.clients.table.disconnected(connection.data.client, context.clock.monotonicMs());
      gateway.clientMetrics?.disconnected(connection.data.client);
      gateway.redirects?.disconnected(connection.data.client);
      const { fetching } = connection.data.client;
      if (fetching) gateway.subscriptions.step((cache) => cache.disconnected(fetching));
      gateway.shareSessions.disconnected(connection.data.client);
      tenants.release(connection.data);
      records.closed(connection, reason, endedBy);
    },
    blocked: (port, open) => records.blocked(port, open),
    refused: (client, port, reason, refusedFor, listener) => {
      records.refused(client, port, reason, refusedFor);
      if (listener !== undefined) authenticator.handshakeFailed(listener, client, reason);
    },
  });
  const tenants: TenantConnections = new TenantConnections(context, quotaShares, () => server.connections);
  records.follow(
    server,
    limits.maxQueuedBytes,
    clientListeners(config).map(({ name }) => name),
  );
  const stopLimits = followConnectionLimits(config, (changed) => server.limit(changed));

  const stopChecks = config.onProposal((next) => checkListenerChange(config, next));

  const authenticator = new Authenticator({ context, gateway: () => gateway, answerVersions: handleApiVersions });
  const listeners = new ClientListeners(server, telemetry.log, context.sharedPorts, (name) => authenticator.open(name));
  const bound = await listeners.open(listener);
  const endpoint = advertisedEndpoints(context).find(({ name }) => name === listener.name)!;
  const addSharedListener = (open: OpenListener): GatewayPolicy => {
    const added = nodeAddresses(context, { server, listeners }, open);
    addresses.set(open.listener.name, added);
    return added.policy;
  };
  const policy: AdvertisePolicy = shared
    ? addSharedListener({ bound, firstPort: config.number("moldau.gateway.bootstrap.port"), ...shared })
    : { kind: "self", listener: listener.name };
  const gateway = new Gateway(context, policy, () => context.random.next(), quotaShares);
  // Requests wait at this gate until the metadata lets the gateway serve them.
  const gate = startupGate(gateway);
  for (const each of further) {
    const open = { bound: await listeners.open(each.listener), firstPort: 0, ...each };
    gateway.furtherPolicies.set(each.listener.name, addSharedListener(open));
  }
  if (!shared) for (const each of others) await listeners.open(each);
  const stopListeners = shared ? () => undefined : followListeners(config, listeners);

  function handle(frame: Uint8Array, connection: Connection<Session>, memory: ExchangeMemory): Promise<ResponseFrame> {
    if (gate.isOpen && authenticator.admits(connection.data, frame) && tenants.admits(connection.data))
      return serve(frame, connection, memory);
    return admit(frame, connection, memory);
  }

  /** Admits the requests that arrive during the gateway's start, that belong to an authentication, or that follow one. */
  async function admit(frame: Uint8Array, connection: Connection<Session>, memory: ExchangeMemory) {
    try {
      if (!gate.isOpen) await gate.wait(connection.signal);
      if (!authenticator.admits(connection.data, frame)) return await authenticate(frame, connection);
      const decided = tenants.admit(connection);
      if (decided !== undefined) await decided;
    } catch (error) {
      noteFailure(connection, error);
      throw error;
    }
    return serve(frame, connection, memory);
  }

  /** With SASL, the authenticator responds to ApiVersions, so `Redirects.serve` does not see the handshake. */
  async function authenticate(frame: Uint8Array, connection: Connection<Session>): Promise<ResponseFrame> {
    const { client, listener } = connection.data;
    const wasNamed = client.softwareName !== undefined;
    const response = await authenticator.receive(frame, connection);
    if (!wasNamed) await gateway.redirects?.holdHandshake({ client, clientId: null, listener, channel: connection });
    return response;
  }

  function serve(frame: Uint8Array, connection: Connection<Session>, memory: ExchangeMemory): Promise<ResponseFrame> {
    const { signal, data } = connection;
    const { identity, client, listener, targetNode } = data;
    const onFailure = (data.onFailure ??= (error) => noteFailure(connection, error));
    const origin = { identity, client, listener, targetNode, signal, memory, channel: connection, onFailure };
    return dispatch(frame, origin, gateway, metrics);
  }

  function noteFailure(connection: Connection<Session>, error: unknown): void {
    if (!connection.signal.aborted) records.failed(connection, error);
  }

  const served = [...addresses.values()];
  const policies = served.map((each) => each.policy);
  const ports = served.flatMap((each) => each.ports ?? []);
  const pool = shared && new PoolMember(gateway, server, policies);
  const clusterQuotas = new ClusterQuotas(context, quotaShares);
  const unsubscribe = observer.subscribe((_delta, image) => {
    tenants.follow(image);
    gateway.quotas.limitsTenants = tenants.limitsRequestTime;
    clusterQuotas.followTenants(tenants.hasRates);
    for (const each of ports) each.follow(addressableNodes(image));
    pool?.follow();
    if (shared) gateway.coordinatorResets.follow(image.brokers);
  });
  const endpoints = shared ? served.map((each) => each.endpoint) : [{ ...endpoint, port: endpoint.port || bound }];
  // Other nodes reach this gateway at its RPC endpoint, for example to have a change of its configuration validated.
  const forRoles = advertisedEndpoints(context).filter(({ name }) => name === "RPC");
  const registration = startNodeRegistration(context, "gateway", { endpoints: [...endpoints, ...forRoles] });
  registerGauges(context, gateway);
  gateway.clients.start();
  gateway.pipeline.start();
  if (loadMirrorAgent)
    gateway.mirrors.start(async () => (await loadMirrorAgent()).startMirrorAgent(agentHost(gateway, metrics)));
  const times = stopTimes(config);
  let drainDeadlineMs = 0;
  complete.resolve();

  return {
    notReady: () => reasonsNotReady({ gateway, gate, registration, ports }),
    pendingWork: () => gateway.mirrors.pendingWork(),
    kafkaAddresses: () => [formatAddress(endpoint.host, endpoint.port || bound)],
    drain: async () => {
      drainDeadlineMs = context.clock.monotonicMs() + times.gatewayMs;
      pool?.stop();
      const isStandalone = shared && registration !== undefined;
      // If this node has other roles, they drain next and need their part of the time.
      const shareSessionsDrained = gateway.shareSessions.drain(isStandalone ? times.gatewayMs : times.clientsMs);
      // Some clients close a connection when the metadata give its node another address, which releases their records.
      if (isStandalone) await gateway.shareSessions.drain(times.shareJobsMs);
      const isGranted = (await registration?.shutDown(times.handoverMs)) === true;
      if (isGranted) await handOver(gateway, server, policies, drainDeadlineMs);
      await shareSessionsDrained;
    },
    stop: async () => {
      // Another role has registered the node, so the addresses have moved only after this role's `drain`.
      if (!registration) await handOver(gateway, server, policies, lateHandoverDeadline(context, drainDeadlineMs));
      unsubscribe();
      pool?.stop();
      for (const each of ports) each.stop();
      clusterQuotas.stop();
      tenants.stop();
      stopLimits();
      stopListeners();
      stopChecks();
      gate.stop();
      registration?.stop();
      gateway.subscriptions.stop();
      await server.close(stopGraceMs);
      await gateway.mirrors.stop();
      records.stop();
      authenticator.stop();
      gateway.audit?.stop();
    },
  };
}

/** Opens and closes listeners as the `listeners` setting changes. Returns a function that stops this. */
function followListeners(config: RoleContext["config"], listeners: ClientListeners): () => void {
  const follow = (): void => void listeners.follow(clientListeners(config));
  // The stored value may have arrived while the ports were opened.
  follow();
  return config.onChange(["listeners"], follow);
}

/** Sends the clients to the other gateways, once the metadata no longer name this one. */
async function handOver(
  gateway: Gateway,
  server: KafkaServer<Session>,
  policies: readonly GatewayPolicy[],
  deadlineMs: number,
): Promise<void> {
  const { redirects, context } = gateway;
  const listeners = (successor: ReturnType<typeof successorOf>) =>
    new Set(
      policies
        .filter((policy) => successorOf(gateway.image.brokers.values(), context.nodeId, policy) === successor)
        .map(({ listener }) => listener),
    );
  if (redirects === undefined || !(await seeOwnShutdown(context))) return;
  await handOverClients({
    connections: () => [...server.connections],
    listeners,
    redirects,
    clock: context.clock,
    clientsMs: stopTimes(context.config).clientsMs,
    deadlineMs,
  });
}

/** A broker stops after its gateway, and needs the rest of the time to flush its logs. A coordinator needs none. */
function lateHandoverDeadline({ config, clock }: RoleContext<"gateway">, drainDeadlineMs: number): number {
  const earliestMs = clock.monotonicMs() + stopTimes(config).clientsMs;
  return config.list("process.roles").includes("broker") ? earliestMs : Math.max(earliestMs, drainDeadlineMs);
}

/**
 * Waits for the metadata that move this gateway's addresses to other gateways. The wait is short, since the controller has
 * already accepted the shutdown.
 */
async function seeOwnShutdown({ observer, nodeId }: RoleContext<"gateway">): Promise<boolean> {
  const isSeen = () => observer.image.brokers.get(nodeId)?.inControlledShutdown !== false;
  for (let waitedMs = 0; !isSeen() && waitedMs < 1_000; waitedMs += 10) {
    // This uses the global timer, which the simulation replaces.
    await sleep(10);
  }
  return isSeen();
}

function addressableNodes(image: MetadataImage) {
  const nodes = [...image.brokers.values()];
  const placeOf = placement(nodes);
  return nodes.filter(isAddressable).map(({ nodeId }) => placeOf(nodeId));
}

function registerGauges({ telemetry }: RoleContext<"gateway">, gateway: Gateway): void {
  gateway.quotas.register(telemetry.metrics);
  telemetry.metrics.gauge("kafka_server_fetchsessioncache_numincrementalfetchsessions", "Fetch sessions", [], () => [
    [[], gateway.sessions.size],
  ]);
  gateway.shareSessions.register(telemetry.metrics);
}

/** What the gateway still waits for before clients can use it. */
function reasonsNotReady(parts: {
  gateway: Gateway;
  gate: StartupGate;
  registration: NodeRegistration | undefined;
  ports: readonly NodePorts[];
}): string[] {
  const { gateway, gate, registration, ports } = parts;
  if (!gateway.context.observer.caughtUp) return ["waiting for the cluster's metadata"];
  const unregistered = registration?.notReady() ?? [];
  if (unregistered.length > 0) return unregistered;
  if (gateway.endpoints.all().length === 0) return [reasonWithoutBrokers(gateway)];
  if (!gate.isOpen) return ["waiting for its own registration in the metadata"];
  const nodeIds = gateway.endpoints.all().map(({ nodeId }) => nodeId);
  return ports.flatMap((each) => each.missing(nodeIds));
}

function reasonWithoutBrokers({ policy, context }: Gateway): string {
  const nodes = [...context.observer.image.brokers.values()];
  return policy.kind === "self" && nodes.some(({ roles, fenced }) => roles.includes("broker") && !fenced)
    ? `no live broker has the listener ${policy.listener}; for a standalone gateway, set moldau.advertise=ports`
    : "waiting for a live broker";
}
