// The settings of a broker that was configured for ZooKeeper. It also becomes a controller, at the port of its inter-broker listener:
// the other brokers already reach that address, and its protocol says how the cluster is to be secured.
import { formatAddress } from "@moldau/base";
import type { Membership } from "./ensemble";
import type { Given, Settings } from "./given";
import { asksForReplicas } from "./internal-topics";
import { brokerListeners, type Listener, listenerSettings } from "./listeners";

/** A host name such as `kafka-2`. A container's default name is hexadecimal, and does not match. */
const NUMBERED_HOST = /^[^.]*[g-z_-]\d{1,2}(\.|$)/i;

/**
 * Returns Moldau's listener for calls between nodes, RPC, which shares the address of the inter-broker listener. `opened` is
 * where it listens, and `reached` is where other brokers connect.
 */
function interBrokerListener(given: Given): { opened: Listener; reached: Listener } {
  const { settings, hostName } = given;
  const { listeners, advertised } = brokerListeners(given);
  const named = settings.get("inter.broker.listener.name") ?? settings.get("security.inter.broker.protocol");
  const opened = listeners.find(({ name }) => name === (named ?? "PLAINTEXT").toUpperCase()) ?? listeners[0]!;
  const { host, port } = advertised.find(({ name }) => name === opened.name) ?? opened;
  const isEveryAddress = ["", "0.0.0.0", "::"].includes(host);
  return {
    opened: { ...opened, name: "RPC" },
    reached: { name: "RPC", host: isEveryAddress ? hostName : host, port },
  };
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
 * Whether the settings suggest further brokers. The containers of `docker compose --scale` all have the same settings, so they
 * cannot advertise a fixed address.
 */
export function expectsOtherBrokers(given: Given): boolean {
  const isScalable = brokerListeners(given).advertised.length === 0;
  return isScalable || asksForReplicas(given) || NUMBERED_HOST.test(interBrokerListener(given).reached.host);
}

export function interBrokerHost(given: Given): string {
  return interBrokerListener(given).reached.host;
}

/**
 * Returns the settings that replace ZooKeeper. `membership` says whether the broker creates, joins or resumes the cluster that
 * it has found. It is undefined if the user has listed the controllers.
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
  const servers = kind === "join" ? others : [address, ...others];
  const settings: [string, string][] = [
    ["node.id", String(nodeId)],
    ["broker.id", String(nodeId)],
    ["moldau.cluster.id", clusterId],
    ["controller.quorum.bootstrap.servers", [...new Set(servers)].join()],
    ["controller.quorum.auto.join.enable", "true"],
  ];
  if (kind === "create") settings.push(["moldau.controller.initial.voters", `${nodeId}@${address}`]);
  return settings;
}
