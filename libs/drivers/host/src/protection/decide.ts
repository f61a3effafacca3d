// Decides how a node protects its connections to other nodes. The rule: with the same configuration, a port never gives a caller more
// than Apache Kafka would. Node certificates come first. Without them, a port that is also one of Kafka's listeners has that listener's
// security, and a port of its own is open only on loopback or by an explicit exception.
import { formatAddress, splitAddress } from "@moldau/base";
import { type Config, ConfigError, listenerSecurity } from "@moldau/config";
import { tlsSettingsOf } from "@moldau/tls";
import {
  controllersOf,
  interBrokerListenerOf,
  isForControllers,
  type Listener,
  parseListeners,
} from "../parse-listeners";

/** One of Kafka's listeners, whose security applies to calls between nodes. */
export interface NodeListener {
  readonly name: string;
  /** The key that selects the SASL mechanism with which this node authenticates. */
  readonly mechanismKey: "sasl.mechanism.controller.protocol" | "sasl.mechanism.inter.broker.protocol";
}

/** A port at which other nodes reach this one. */
export interface NodePort {
  readonly address: Listener;
  /** `controller`: only the calls to a controller. `broker`: all other calls. */
  readonly serves: "everything" | "controller" | "broker";
  /** Whether a controller port is as strict as the inter-broker listener, so that it can serve the nodes of release 0.7, which know only one port. */
  readonly mayServeEverything?: boolean;
  /**
   * Which peers without a node certificate are admitted. With listeners, those that pass the first one, have the client certificate that
   * any of them requires, and have ClusterAction.
   */
  readonly admits: "anyone" | "nobody" | { readonly listeners: readonly string[] };
}

export interface Protection {
  /** The folder of the node certificate, which names the node's id and roles. */
  readonly certificates: string | undefined;
  /** The first is the RPC listener. */
  readonly ports: readonly NodePort[];
  /** Set if this node calls the others with the security of Kafka's listeners. */
  readonly calls: ListenerCalls | undefined;
  /** The node is a whole cluster and is secured, so it admits no unauthenticated peer. */
  readonly isSecuredAlone: boolean;
  /** Who may read metrics and traces beyond loopback. `stores`: the holders of a certificate that this listener trusts. */
  readonly admin: "anyone" | "certificates" | "nobody" | { readonly stores: string };
  readonly notes: readonly Note[];
}

export interface ListenerCalls {
  readonly toControllers: NodeListener;
  /** It is the same object as `toControllers` if one listener has both purposes. */
  readonly toBrokers: NodeListener;
  /** This node's inter-broker listener, unless that is also the listener of the controllers. */
  readonly brokerPort: Listener | undefined;
  /** The only controller may be a whole cluster, and then demands the inter-broker credentials at its PLAINTEXT listener. */
  readonly mayNeedBrokerCredentials: boolean;
  /** This node has no credentials for the brokers, so they open the connections for its calls. */
  readonly needsCallbacks: boolean;
  /** Whether the node cannot work without its SASL account for each of the two listeners. */
  readonly needed: readonly NodeListener[];
}

interface Note {
  readonly level: "warn" | "info";
  readonly text: string;
}

type ConfigReader = Pick<Config, "list" | "string" | "text" | "boolean" | "isSet" | "number">;

const INSECURE = "moldau.cluster.insecure";
const FULL_ACCESS = "Anyone who can reach it can read and change all data";

/** `hostName` is that of this machine. @throws ConfigError with the remedy, if a port could only be open */
export function decideProtection(config: ConfigReader, hostName: string): Protection {
  const rpc = listenersOf(config).find(({ name }) => name === "RPC");
  const shared = listenersOf(config).find((each) => each.name !== "RPC" && rpc && isSameAddress(each, rpc));
  const isSecuredAlone = isSecured(config) && isWholeCluster(config, hostName);
  const without = shared
    ? withListeners(config, { shared, isSecuredAlone, isOnlyVoter: isOnlyController(config, hostName) })
    : withOwnPort(config, rpc, isSecuredAlone);
  const certificates = config.string("moldau.cluster.certificates");
  if (certificates !== "") return withCertificates(config, certificates, without);
  if (without.problem !== undefined) throw new ConfigError(without.problem);
  return without;
}

/** The protection without node certificates. `problem` is why the node cannot start with it. */
type Fallback = Protection & { readonly problem?: string | undefined };

/** While a cluster changes over to certificates, a port that was in plaintext stays as it was for the nodes that have none yet. */
function withCertificates(config: ConfigReader, certificates: string, without: Fallback): Protection {
  const { ports, calls, isSecuredAlone } = without;
  const isPlaintext = ({ name }: NodeListener) => protocolOf(config, name) === "PLAINTEXT";
  const wasPlaintext = !calls || (isPlaintext(calls.toControllers) && isPlaintext(calls.toBrokers));
  // The only port of a node with certificates serves records, so it must not be easier to reach than the inter-broker listener.
  const opensRecords = ports.length > 1 && !ports[0]!.mayServeEverything;
  const isChangingOver = config.boolean(INSECURE) && wasPlaintext && !isSecuredAlone && !opensRecords;
  const text = isChangingOver
    ? `INSECURE: ${INSECURE}=true still accepts processes without certificates; remove it once every node has a certificate`
    : `${INSECURE}=true has no effect on this secured node: other nodes need a certificate`;
  return {
    certificates,
    ports: ports.slice(0, 1).map(({ address, admits }) => ({
      address,
      serves: "everything",
      admits: isChangingOver ? admits : "nobody",
    })),
    // The nodes that have no certificate yet still serve records at their inter-broker listeners.
    calls: isChangingOver && calls ? { ...calls, brokerPort: undefined, needsCallbacks: false } : undefined,
    isSecuredAlone: false,
    admin: isChangingOver ? "anyone" : "certificates",
    notes: config.boolean(INSECURE) ? [{ level: "warn", text }] : [],
  };
}

/** The RPC listener has a port of its own, or there is none. Such a port has no way to authenticate but node certificates. */
function withOwnPort(config: ConfigReader, rpc: Listener | undefined, isSecuredAlone: boolean): Fallback {
  const isInsecure = config.boolean(INSECURE);
  const keepsData = hasRole(config, "controller") || hasRole(config, "broker");
  const admin = adminAddress(config);
  const exposed = [
    ...(rpc && !isSecuredAlone && !isLoopback(rpc.host) ? [`the RPC listener (RPC://${addressOf(rpc)})`] : []),
    ...(admin && !isLoopback(admin.host) ? [`the admin port (${addressOf(admin)})`] : []),
  ].join(" and ");
  const reason = hasAuthorizer(config) ? "an authorizer" : "a listener that authenticates its clients";
  const checksClients = hasAuthorizer(config) || listenersOf(config).some(({ name }) => authenticates(config, name));
  const notes: Note[] = [];
  let problem: string | undefined;
  if (rpc && checksClients && !isSecuredAlone && !isInsecure) {
    problem = `this node has ${reason}, but anyone who reaches its RPC listener (RPC://${addressOf(rpc)}) could read and change all data. ${remedy(config)}`;
  } else if (exposed !== "" && keepsData && !isInsecure) {
    const exception = checksClients ? "" : `. On a fully trusted network, set ${INSECURE}=true instead`;
    problem = `${exposed} can be reached from other machines without authentication. ${remedy(config)}${exception}`;
  } else if (exposed !== "") {
    // A cluster with certificates rejects a process that has none, so one without data needs no exception.
    const because = isInsecure ? `${INSECURE}=true` : "this process follows the cluster that it connects to";
    const text = `INSECURE: ${exposed} without certificates, since ${because}. Anyone who can reach the RPC ports can read and change all data. Create certificates with moldau cert node`;
    notes.push({ level: "warn", text });
  }
  if (rpc && isSecuredAlone)
    notes.push({
      level: "info",
      text: `this node is a whole cluster, and admits no others. To add nodes: ${remedy(config)}`,
    });
  // A gateway without a port for other nodes can join a cluster that uses Kafka's listeners.
  const joinsListeners = !rpc && !keepsData && config.list("controller.listener.names").length > 0;
  return {
    certificates: undefined,
    ports: rpc ? [{ address: rpc, serves: "everything", admits: isSecuredAlone ? "nobody" : "anyone" }] : [],
    calls: joinsListeners ? callsOf(config, interBrokerListenerOf(config)) : undefined,
    isSecuredAlone,
    admin: "anyone",
    notes,
    problem,
  };
}

/** The RPC listener shares its port with one of Kafka's listeners, as `kafka-node.ts` and the image for ZooKeeper arrange it. */
function withListeners(
  config: ConfigReader,
  { shared, isSecuredAlone, isOnlyVoter }: { shared: Listener } & Record<"isSecuredAlone" | "isOnlyVoter", boolean>,
): Fallback {
  const isControllerPort = isForControllers(config, shared.name);
  const clients = listenersOf(config).filter(({ name }) => name !== "RPC" && !isForControllers(config, name));
  const named = clients.find(({ name }) => name === interBrokerListenerOf(config)) ?? clients[0];
  // A node that is only a controller has no inter-broker listener.
  const besideController = hasRole(config, "broker") ? named : undefined;
  const interBroker = isControllerPort ? besideController : shared;
  const calls = callsOf(config, interBroker?.name, hasRole(config, "controller") ? shared.name : undefined);
  const { toControllers, toBrokers } = calls;
  const ports: NodePort[] =
    isControllerPort && interBroker
      ? [
          controllerPortOf(config, { controller: shared, interBroker, isSecuredAlone }),
          { address: interBroker, serves: "broker", admits: { listeners: [interBroker.name] } },
        ]
      : [{ address: shared, serves: "everything", admits: { listeners: [shared.name] } }];
  const brokerPort = toControllers === toBrokers ? undefined : interBroker;
  const needed = isSecuredAlone ? [] : [...(isOnlyVoter ? [] : [toControllers]), ...(interBroker ? [toBrokers] : [])];
  const own = [...new Set([shared, interBroker ?? shared])];
  return {
    certificates: undefined,
    ports,
    calls: { ...calls, brokerPort, needsCallbacks: interBroker === undefined, needed },
    isSecuredAlone,
    admin: adminOf(config, shared.name),
    notes: notesOf(config, own, isSecuredAlone),
    problem:
      needed.map((listener) => mechanismProblem(config, listener)).find(Boolean) ??
      (isSecuredAlone ? undefined : protocolProblem(config, toControllers.name)),
  };
}

/** The controller port of a node that is also a broker. */
function controllerPortOf(
  config: ConfigReader,
  {
    controller,
    interBroker,
    isSecuredAlone,
  }: Record<"controller" | "interBroker", Listener> & { isSecuredAlone: boolean },
): NodePort {
  const port = { address: controller, serves: "controller" } as const;
  const protocols = [controller, interBroker].map(({ name }) => protocolOf(config, name)).join();
  // A PLAINTEXT listener cannot authenticate, so brokers can join such a node only with their inter-broker credentials.
  if (isSecuredAlone && protocols.startsWith("PLAINTEXT,"))
    return { ...port, admits: { listeners: [interBroker.name] } };
  const hasSameStores =
    protocols === "SSL,SSL" && storesOf(config, controller.name) === storesOf(config, interBroker.name);
  // With ACLs, a certificate may have different principals at the two listeners.
  const hasStrictTls = !hasAuthorizer(config) && (hasSameStores || protocols === "SSL,PLAINTEXT");
  const isAsStrict = hasStrictTls || protocols === "PLAINTEXT,PLAINTEXT";
  const mayServeEverything = isAsStrict && (isLoopback(controller.host) || !isLoopback(interBroker.host));
  const listeners = mayServeEverything ? [controller.name, interBroker.name] : [controller.name];
  return { ...port, mayServeEverything, admits: { listeners } };
}

/** Kafka takes a controller listener without a protocol as PLAINTEXT only if no listener has TLS or SASL. Source: AbstractKafkaConfig. */
function protocolProblem(config: ConfigReader, name: string): string | undefined {
  const key = "listener.security.protocol.map";
  const isImplied = !config.isSet(key) && name !== "PLAINTEXT" && protocolOf(config, name) === "PLAINTEXT";
  if (!isImplied || !hasSecuredListener(config)) return undefined;
  return `other listeners of this node are secured, but the controller listener ${name} has no security protocol; add it to ${key}`;
}

function callsOf(config: ConfigReader, interBroker: string | undefined, ownControllerListener?: string): ListenerCalls {
  const name = ownControllerListener ?? config.list("controller.listener.names")[0]?.toUpperCase() ?? interBroker!;
  const toControllers: NodeListener = {
    name,
    mechanismKey: name === interBroker ? "sasl.mechanism.inter.broker.protocol" : "sasl.mechanism.controller.protocol",
  };
  const toBrokers: NodeListener =
    interBroker === undefined || interBroker === name
      ? toControllers
      : { name: interBroker, mechanismKey: "sasl.mechanism.inter.broker.protocol" };
  const mayNeedBrokerCredentials =
    protocolOf(config, toBrokers.name) !== "PLAINTEXT" &&
    protocolOf(config, name) === "PLAINTEXT" &&
    controllersOf(config).length === 1;
  return {
    toControllers,
    toBrokers,
    mayNeedBrokerCredentials,
    brokerPort: undefined,
    needsCallbacks: false,
    needed: [],
  };
}

function storesOf(config: ConfigReader, listener: string): string {
  const { keystore, truststore } = tlsSettingsOf(listenerSecurity(config, listener).read);
  return JSON.stringify([keystore, truststore]);
}

/** Why this node cannot authenticate at a listener; undefined if it can, or if the listener has no SASL. */
export function mechanismProblem(config: ConfigReader, { name, mechanismKey }: NodeListener): string | undefined {
  const mechanism = config.string(mechanismKey).toUpperCase();
  if (!listenerSecurity(config, name).hasLogins || /^(PLAIN|SCRAM-SHA-(256|512))$/.test(mechanism)) return undefined;
  return (
    `listener ${name}: nodes cannot authenticate each other with ${mechanism}. Set ${mechanismKey} to PLAIN, SCRAM-SHA-256 or ` +
    `SCRAM-SHA-512, or use node certificates. ${remedy(config)}`
  );
}

/** Traces name topics and users, so with ACLs a client's certificate must not open them. */
function adminOf(config: ConfigReader, listener: string): Protection["admin"] {
  const { protocol, read } = listenerSecurity(config, listener);
  if (protocol === "PLAINTEXT" || config.boolean(INSECURE)) return "anyone";
  return protocol === "SSL" && !hasAuthorizer(config) && tlsSettingsOf(read).truststore
    ? { stores: listener }
    : "nobody";
}

function notesOf(config: ConfigReader, listeners: readonly Listener[], isSecuredAlone: boolean): Note[] {
  const notes: Note[] = [];
  if (config.boolean(INSECURE) && isSecured(config)) {
    const names = listeners.map(({ name }) => name).join(" and ");
    notes.push({
      level: "warn",
      text: `${INSECURE}=true opens only the admin port: other nodes must pass the security of ${names}`,
    });
  }
  if (isSecuredAlone || hasAuthorizer(config)) return notes;
  const checksClients = listenersOf(config).some(({ name }) => authenticates(config, name));
  for (const { name } of listeners.filter(({ name, host }) => !authenticates(config, name) && !isLoopback(host))) {
    const text = `listener ${name} admits other nodes without authentication, as in Apache Kafka`;
    // If no listener authenticates, this one gives a caller nothing that the others do not.
    notes.push(checksClients ? { level: "warn", text: `INSECURE: ${text}. ${FULL_ACCESS}` } : { level: "info", text });
  }
  return notes;
}

/** Whether the node admits no other node at all without node certificates, because it has no listener that could authenticate one. */
export function isClosed(config: ConfigReader, hostName: string): boolean {
  const { isSecuredAlone, calls } = decideProtection(config, hostName);
  return isSecuredAlone && !(calls && authenticates(config, calls.toBrokers.name));
}

/** Whether the node has an authorizer, or a listener with TLS or SASL. */
export function isSecured(config: ConfigReader): boolean {
  return hasAuthorizer(config) || hasSecuredListener(config);
}

function hasSecuredListener(config: ConfigReader): boolean {
  return listenersOf(config).some(({ name }) => protocolOf(config, name) !== "PLAINTEXT");
}

/** Whether the node has every role, is the only controller, and asks for no replicas on other brokers. */
function isWholeCluster(config: ConfigReader, hostName: string): boolean {
  const keys = [
    "offsets.topic.replication.factor",
    "transaction.state.log.replication.factor",
    "default.replication.factor",
  ] as const;
  if (keys.some((key) => config.isSet(key) && config.number(key) > 1)) return false;
  return hasRole(config, "broker") && hasRole(config, "gateway") && isOnlyController(config, hostName);
}

/** Whether the node is the only controller that its configuration names. */
export function isOnlyController(config: ConfigReader, hostName: string): boolean {
  const [only, ...others] = controllersOf(config);
  if (!hasRole(config, "controller") || only === undefined) return false;
  if (others.length > 0 || config.list("moldau.controller.initial.voters").length > 1) return false;
  if (only.id >= 0) return config.isSet("node.id") && only.id === config.number("node.id");
  const own = (["listeners", "advertised.listeners"] as const)
    .flatMap((key) => parseListeners(key, config.list(key)))
    .filter(({ name, port }) => name === "RPC" && port === only.port);
  return own.some(({ host }) => isLoopback(only.host) || only.host === host || only.host === hostName);
}

/** `moldau.admin.listener`; undefined if there is none. */
export function adminAddress(config: Pick<Config, "string">): { host: string; port: number } | undefined {
  const listener = config.string("moldau.admin.listener");
  return listener === "" ? undefined : splitAddress(listener);
}

export function isLoopback(host: string): boolean {
  return /^127(\.\d{1,3}){3}$/.test(host) || ["localhost", "::1", "0:0:0:0:0:0:0:1"].includes(host.toLowerCase());
}

export function remedy(config: ConfigReader): string {
  const id = config.isSet("node.id") ? config.number("node.id") : "ID";
  return `Run: moldau cert node ${id} --roles ${config.list("process.roles").join(",")} and set moldau.cluster.certificates to the directory that it creates`;
}

function authenticates(config: ConfigReader, listener: string): boolean {
  const { hasLogins, isEncrypted, read } = listenerSecurity(config, listener);
  return hasLogins || (isEncrypted && tlsSettingsOf(read).clientAuth === "required");
}

const listenersOf = (config: ConfigReader) => parseListeners("listeners", config.list("listeners"));
const protocolOf = (config: ConfigReader, listener: string) => listenerSecurity(config, listener).protocol;
export const hasAuthorizer = (config: ConfigReader) => config.string("authorizer.class.name") !== "";
const hasRole = (config: ConfigReader, role: string) => config.list("process.roles").includes(role);
const addressOf = ({ host, port }: { host: string; port: number }) => formatAddress(host, port);
/** Listeners with port 0 get different ports. */
export const isSameAddress = (a: Listener, b: Listener): boolean =>
  a.host === b.host && a.port === b.port && a.port !== 0;
