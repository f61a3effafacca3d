import { readdirSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { formatAddress, splitAddress } from "@moldau/base";
import { ConfigError, type LoadedConfig, withSettings } from "@moldau/config";
import { interBrokerListenerOf, isForControllers, type Listener, parseListeners, parseVoters } from "./parse-listeners";

/**
 * Whether a configuration was written for Apache Kafka, whose roles do more than Moldau's roles of the same names. A configuration
 * for Moldau has a gateway or coordinator role, or a listener `RPC`: without either, nothing could reach its broker.
 */
export function isOfKafka(config: Pick<LoadedConfig, "list">): boolean {
  const roles = config.list("process.roles");
  if (roles.length === 0 || roles.includes("gateway") || roles.includes("coordinator")) return false;
  return !parseListeners("listeners", config.list("listeners")).some(({ name }) => name === "RPC");
}

/**
 * The configuration of one of Kafka's nodes in Moldau's terms. Kafka's brokers also serve clients and coordinate groups. Its nodes have no
 * listener of their own for each other: they reach a controller at its first controller listener, and a broker at the inter-broker
 * listener, so the roles share that port with clients. Source: KRaftConfigs, AbstractKafkaConfig. @throws ConfigError
 */
export function nodeOfKafka(config: LoadedConfig): LoadedConfig {
  const roles = config.list("process.roles");
  const listeners = parseListeners("listeners", config.list("listeners"));
  const controllers = listeners.filter(({ name }) => isForControllers(config, name));
  const isController = roles.includes("controller");
  if (isController && controllers.length === 0) {
    throw new ConfigError(
      "controller.listener.names: a controller needs a separate listener, e.g. " +
        "listeners=PLAINTEXT://:9092,CONTROLLER://:9093 and controller.listener.names=CONTROLLER",
    );
  }
  const clients = listeners.filter((listener) => !controllers.includes(listener));
  const internal = interBrokerListenerOf(config);
  const shared = isController ? controllers[0]! : (clients.find(({ name }) => name === internal) ?? clients[0]);
  if (shared === undefined) {
    throw new ConfigError("listeners: a broker needs a listener for clients, e.g. listeners=PLAINTEXT://:9092");
  }
  const settings = new Map([
    ["process.roles", [...roles, ...(roles.includes("broker") ? ["coordinator"] : []), "gateway"].join(",")],
    ["listeners", `${config.text("listeners")},${textOf({ ...shared, name: "RPC" })}`],
  ]);
  const advertised = config.isSet("advertised.listeners") ? config.text("advertised.listeners") : "";
  const address = parseListeners("advertised.listeners", config.list("advertised.listeners")).find(
    ({ name }) => name === shared.name,
  );
  // A missing node.id is reported later, as it is for any other configuration.
  const nodeId = config.isSet("node.id") ? config.number("node.id") : -1;
  const voter = parseVoters(config.list("controller.quorum.voters")).find(({ id }) => id === nodeId);
  // Other nodes reach this one at the shared listener's advertised address, or else at its address in the list of voters.
  const advertisedAddress = advertised === "" ? undefined : address;
  const reached = advertisedAddress ?? (isController ? voter : undefined);
  if (reached !== undefined) {
    const own = textOf({ ...reached, name: "RPC" });
    settings.set("advertised.listeners", advertised === "" ? own : `${advertised},${own}`);
  }
  if (!isController || !isNewDynamicQuorum(config)) return withSettings(config, settings);
  if (isAlone(config, [shared.host, reached?.host], shared.port)) {
    const { host, port } = reached?.host ? reached : { host: "localhost", port: shared.port };
    settings.set(INITIAL_VOTERS, `${nodeId}@${formatAddress(host, port)}`);
    return withSettings(config, settings);
  }
  return withSettings(config, settings, [
    `a new cluster with controller.quorum.bootstrap.servers forms only if ${INITIAL_VOTERS}=ID@HOST:PORT,… lists its initial controllers, like --initial-controllers of kafka-storage format; ` +
      "other controllers join it",
  ]);
}

const INITIAL_VOTERS = "moldau.controller.initial.voters";

/** Whether the voters may change (KIP-853), and neither the configuration nor the disk says which controllers begin the cluster. */
function isNewDynamicQuorum(config: LoadedConfig): boolean {
  if (config.list("controller.quorum.voters").length > 0 || config.isSet(INITIAL_VOTERS)) return false;
  return !hasMetadataLog(config.list("metadata.log.dir")[0] ?? "");
}

/**
 * Whether the directory has metadata of a running cluster. The initial checkpoint of Kafka's storage tool does not count, nor do
 * the files of a start that has found the directory unformatted.
 */
function hasMetadataLog(directory: string): boolean {
  try {
    const names = readdirSync(join(directory, "__cluster_metadata-0"));
    return names.some((name) => /\.(raftlog|checkpoint)$/.test(name) && !/^0+-0+\.checkpoint$/.test(name));
  } catch {
    return false;
  }
}

/** Whether this controller is the only one that the configuration knows: it begins a cluster, as after `kafka-storage format --standalone`. */
function isAlone(config: LoadedConfig, hosts: readonly (string | undefined)[], port: number): boolean {
  const servers = config.list("controller.quorum.bootstrap.servers");
  if (servers.length !== 1) return false;
  const only = splitAddress(servers[0]!);
  return only.port === port && ["localhost", "127.0.0.1", "::1", hostname(), ...hosts].includes(only.host);
}

function textOf({ name, host, port }: Listener): string {
  return `${name}://${formatAddress(host, port)}`;
}
