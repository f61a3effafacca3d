// The settings of a broker that was configured for ZooKeeper. It also becomes a controller, at the port of its inter-broker listener:
// the other brokers already reach that address, and its protocol says how the cluster is to be secured.
import { formatAddress } from "@moldau/base";
import type { Membership } from "./cluster-record";
import type { Given, Settings } from "./given";
import { brokerListeners, isSecured, type Listener, listenerSettings } from "./listeners";

/**
 * Returns Moldau's listener for calls between nodes, RPC, which shares the address of the inter-broker listener. `opened` is
 * where it listens, and `reached` is where other brokers connect.
 */
function interBrokerListener(given: Given): { opened: Listener; reached: Listener } {
  const { settings } = given;
  const { listeners } = brokerListeners(given);
  const named = settings.get("inter.broker.listener.name") ?? settings.get("security.inter.broker.protocol");
  const opened = listeners.find(({ name }) => name === (named ?? "PLAINTEXT").toUpperCase()) ?? listeners[0]!;
  return { opened: { ...opened, name: "RPC" }, reached: { ...advertisedOf(given, opened), name: "RPC" } };
}

function advertisedOf(given: Given, opened: Listener): Listener {
  const listener = brokerListeners(given).advertised.find(({ name }) => name === opened.name) ?? opened;
  return ["", "0.0.0.0", "::"].includes(listener.host) ? { ...listener, host: given.hostName } : listener;
}

/** The address of a PLAINTEXT listener, for tools that have no credentials because ZooKeeper needed none. */
export function openAddress(given: Given): string | undefined {
  const { listeners } = brokerListeners(given);
  const { port: interBrokerPort } = interBrokerListener(given).opened;
  const open = listeners.filter((listener) => !isSecured(given, listener));
  const opened = open.find(({ port }) => port === interBrokerPort) ?? open[0];
  if (opened === undefined) return undefined;
  const { host, port } = advertisedOf(given, opened);
  return formatAddress(host, port);
}

export function interBrokerAddress(given: Given): string {
  const { host, port } = interBrokerListener(given).reached;
  return formatAddress(host, port);
}

/** Whether other brokers would reach this one by its container's id. */
export function isReachedById(given: Given): boolean {
  return /^[\da-f]{12}$/.test(given.hostName) && interBrokerListener(given).reached.host === given.hostName;
}

/**
 * Returns the settings that replace ZooKeeper. `membership` says whether the broker creates, joins or resumes the cluster of
 * the record. It is undefined if the user has listed the controllers.
 */
export function zooKeeperSettings(given: Given, membership: Membership | undefined): Settings {
  const { listeners, advertised } = brokerListeners(given);
  const { opened, reached } = interBrokerListener(given);
  return new Map([
    ["process.roles", "controller,broker,coordinator,gateway"],
    ...listenerSettings([...listeners, opened], [...advertised, reached]),
    ...(membership ? quorumSettings(membership, interBrokerAddress(given)) : []),
  ]);
}

/** Each broker adds itself to the voters (KIP-853), so the cluster outlasts its first broker. */
function quorumSettings({ kind, nodeId, clusterId, others }: Membership, address: string): [string, string][] {
  const addresses = others.map((other) => other.address);
  const servers = kind === "join" ? addresses : [address, ...addresses];
  const settings: [string, string][] = [
    ["node.id", String(nodeId)],
    ["broker.id", String(nodeId)],
    ["moldau.cluster.id", clusterId],
    ["controller.quorum.bootstrap.servers", [...new Set(servers)].join()],
    ["controller.quorum.auto.join.enable", "true"],
  ];
  // A controller that is not among the initial voters never creates a cluster, even if its directory is formatted.
  const voter = { create: { nodeId, address }, join: others[0], resume: undefined }[kind];
  if (voter) settings.push(["moldau.controller.initial.voters", `${voter.nodeId}@${voter.address}`]);
  return settings;
}
