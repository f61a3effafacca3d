import { hostname } from "node:os";
import { formatAddress, splitAddress } from "@moldau/base";
import { type Config, ConfigError, listenerSecurity, protocolsOf } from "@moldau/config";
import { controllersOf, isForControllers, parseListeners } from "../parse-listeners";
import { storesProblem } from "./listener-stores";

/** How the connections between this node and other processes are protected. A node certificate names a node's id and roles. */
export type Protection =
  /** Everything is on this machine. */
  | { readonly kind: "loopback" }
  | { readonly kind: "certificates"; readonly folder: string; readonly acceptsPlaintext: boolean }
  /** The keystore and truststore of an SSL listener stand in for node certificates. */
  | { readonly kind: "stores"; readonly listener: string; readonly hasPlaintextControllers: boolean }
  /** The node is a whole cluster. Its secured listener serves administrators, and no other nodes. */
  | { readonly kind: "single-node"; readonly listener: string }
  /** Anyone who reaches the ports has full access. `because` is the reason, and `where` names what is exposed. */
  | { readonly kind: "open"; readonly because: string; readonly where: string };

interface NamedProtocol {
  readonly name: string;
  readonly protocol: string;
}

type ConfigReader = Pick<Config, "list" | "string" | "text" | "boolean" | "isSet" | "number">;

/**
 * Decides a node's protection from its configuration. Loopback needs none. Any other address needs certificates, or an explicit
 * exception: `moldau.cluster.insecure`, or a protocol map that names PLAINTEXT for the listener of the roles, as Apache Kafka's
 * files and images do. A node with data from before this rule stays open (`earlier-data.ts`). So does a process without data,
 * because a cluster with certificates rejects it anyway.
 * @throws ConfigError with the command that creates the certificates
 */
export function decideProtection(config: ConfigReader, { hasEarlierData }: { hasEarlierData(): boolean }): Protection {
  const folder = config.string("moldau.cluster.certificates");
  const isInsecure = config.boolean("moldau.cluster.insecure");
  if (folder !== "") return { kind: "certificates", folder, acceptsPlaintext: isInsecure };
  const exposed = exposedPorts(config);
  const isAlone = exposed.length === 0 && controllersOf(config).every(({ host }) => isLoopback(host));
  if (isAlone) return { kind: "loopback" };
  const where = exposed.join(" and ") || "calls to other machines";
  const open = (because: string): Protection => ({ kind: "open", because, where });
  if (isInsecure) return open("moldau.cluster.insecure=true");
  const listeners = protocolsOfRoles(config);
  const roles = config.list("process.roles");
  const secure = listeners.find(({ protocol }) => protocol !== "PLAINTEXT");
  if (secure !== undefined) return protectSecuredListener(config, secure, listeners);
  const [plaintext] = listeners;
  if (plaintext !== undefined)
    return open(`listener ${plaintext.name} uses PLAINTEXT by this node's own configuration`);
  if (exposed.length === 0 || !roles.some((role) => role === "controller" || role === "broker")) {
    return open("without a certificate this process follows the cluster that it connects to");
  }
  if (hasEarlierData())
    return open("this node's data comes from a release without node certificates, or was formatted or imported");
  throw new ConfigError(refusal(config, exposed, roles));
}

/**
 * Chooses the protection of a node without certificates whose configuration requires TLS or SASL between nodes. The node is
 * never left open. @throws ConfigError
 */
function protectSecuredListener(
  config: ConfigReader,
  secure: NamedProtocol,
  listeners: readonly NamedProtocol[],
): Protection {
  const roles = config.list("process.roles");
  const isController = roles.includes("controller");
  // Controllers on loopback need no certificates, whatever their protocol.
  const hasPlaintextControllers =
    !isController &&
    (controllersOf(config).every(({ host }) => isLoopback(host)) ||
      listeners.some(({ name, protocol }) => isForControllers(config, name) && protocol === "PLAINTEXT"));
  const names = listeners
    .map(({ name }) => name)
    .filter((name) => !(hasPlaintextControllers && isForControllers(config, name)));
  // A combined node also serves the calls between brokers at its controller listener.
  const interBroker = roles.includes("broker") ? config.string("inter.broker.listener.name").toUpperCase() : "";
  const isSecured = listenerSecurity(config, interBroker).protocol !== "PLAINTEXT";
  const listenersBetweenNodes = [...new Set([...names, ...(isSecured ? [interBroker] : [])])];
  const problem = names.length === 0 ? "the node has no such listener" : storesProblem(config, listenersBetweenNodes);
  if (problem === undefined) return { kind: "stores", listener: listenersBetweenNodes[0]!, hasPlaintextControllers };
  const admin = adminAddress(config);
  if (isSingleNode(config) && (admin === undefined || isLoopback(admin.host))) {
    return { kind: "single-node", listener: secure.name };
  }
  throw new ConfigError(
    `listener ${secure.name}, which nodes use to reach each other, is configured for ${secure.protocol}, but this node has no node certificate (${problem}). ` +
      `${remedy(config, roles)}`,
  );
}

/** Whether the node is a broker, and the only controller that its configuration names. */
function isSingleNode(config: ConfigReader): boolean {
  const roles = config.list("process.roles");
  const [only, ...others] = controllersOf(config);
  if (!roles.includes("controller") || !roles.includes("broker") || only === undefined) return false;
  if (others.length > 0 || config.list("moldau.controller.initial.voters").length > 1) return false;
  if (only.id >= 0) return config.isSet("node.id") && only.id === config.number("node.id");
  const own = (["listeners", "advertised.listeners"] as const)
    .flatMap((key) => parseListeners(key, config.list(key)))
    .filter(({ name, port }) => name === "RPC" && port === only.port);
  return own.some(({ host }) => isLoopback(only.host) || only.host === host || only.host === hostname());
}

/** Describes this node's RPC and admin ports, if other machines can reach them. */
function exposedPorts(config: ConfigReader): string[] {
  const rpc = parseListeners("listeners", config.list("listeners")).find(({ name }) => name === "RPC");
  const admin = adminAddress(config);
  return [
    ...(rpc && !isLoopback(rpc.host) ? [`the RPC listener (RPC://${formatAddress(rpc.host, rpc.port)})`] : []),
    ...(admin && !isLoopback(admin.host) ? [`the admin port (${formatAddress(admin.host, admin.port)})`] : []),
  ];
}

/** `moldau.admin.listener`; undefined if there is none. */
export function adminAddress(config: Pick<Config, "string">): { host: string; port: number } | undefined {
  const listener = config.string("moldau.admin.listener");
  return listener === "" ? undefined : splitAddress(listener);
}

export function isLoopback(host: string): boolean {
  return /^127(\.\d{1,3}){3}$/.test(host) || ["localhost", "::1", "0:0:0:0:0:0:0:1"].includes(host.toLowerCase());
}

/**
 * The listeners of Kafka's files where the roles reach each other, with the protocols that the configuration itself gives them: those whose
 * port this node's roles share, and those of the controllers. A listener that is called PLAINTEXT needs no entry in the map.
 */
function protocolsOfRoles(config: ConfigReader): NamedProtocol[] {
  const listeners = parseListeners("listeners", config.list("listeners"));
  const rpc = listeners.find(({ name }) => name === "RPC");
  const shared = listeners.filter(({ host, port }) => host === rpc?.host && port === rpc.port).map(({ name }) => name);
  const controllers = config.list("controller.listener.names").map((name) => name.toUpperCase());
  const given = config.isSet("listener.security.protocol.map") ? config.string("listener.security.protocol.map") : "";
  const protocols = protocolsOf(given);
  return [...new Set([...shared, ...controllers])].flatMap((name) => {
    const protocol = protocols.get(name) ?? (isProtocol(name) ? name : undefined);
    return protocol === undefined ? [] : [{ name, protocol }];
  });
}

function isProtocol(name: string): boolean {
  return ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"].includes(name);
}

function remedy(config: ConfigReader, roles: readonly string[]): string {
  const id = config.isSet("node.id") ? config.number("node.id") : "ID";
  return (
    `Run: moldau cert node ${id} --roles ${roles.join(",")} and set moldau.cluster.certificates to the directory that it creates. ` +
    "On a fully trusted network, set moldau.cluster.insecure=true instead"
  );
}

function refusal(config: ConfigReader, exposed: readonly string[], roles: readonly string[]): string {
  const them = exposed.length > 1 ? "them" : "it";
  return (
    `${exposed.join(" and ")} can be reached from other machines, and anyone who reaches ${them} could read and change all data. ` +
    `${remedy(config, roles)}`
  );
}
