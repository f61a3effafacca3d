// Completes the settings of a node without ZooKeeper. The Kafka images that this image replaces fill in missing settings from a
// sample server.properties, so their users omit roles, voters and listeners. Source: docker/server.properties of apache/kafka,
// and libkafka.sh of bitnami/containers.
import { splitAddress } from "@moldau/base";
import { splitList } from "@moldau/config";
import { type Given, hasVariable, nodeIdOf, Rejection, type Settings } from "./given";
import { brokersNeeded } from "./internal-topics";
import {
  brokerListeners,
  isLoopback,
  isUnsecured,
  type Listener,
  listenerSettings,
  listenersIn,
  PROTOCOL_MAP,
} from "./listeners";

export const VOTERS = "controller.quorum.voters";
const CONTROLLER_NAMES = "controller.listener.names";
const COMPLETED_KEYS = ["node.id", "broker.id", "process.roles", "listeners", "advertised.listeners", VOTERS];
const CONTROLLER_PORT = 9093;
const USUAL_PROTOCOLS = "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL";

/**
 * Returns the kind of broker for which the settings were written. Settings for Moldau itself name a role or a listener
 * that Kafka does not have.
 */
export function modeOf(given: Given): "KRaft" | "ZooKeeper" | "Moldau" {
  const { settings } = given;
  const roles = splitList(settings.get("process.roles") ?? "");
  // Only the server resolves references to config providers, so such settings must be complete.
  if (COMPLETED_KEYS.some((key) => settings.get(key)?.includes("${"))) return "Moldau";
  const hasRpc = listenersIn(given, "listeners").some(({ name }) => name === "RPC");
  if (hasRpc || roles.includes("gateway") || roles.includes("coordinator")) return "Moldau";
  const hasKRaft = roles.length > 0 || settings.has(CONTROLLER_NAMES);
  return settings.has("zookeeper.connect") && !hasKRaft ? "ZooKeeper" : "KRaft";
}

/** Returns the settings to add to the user's: the roles, the node id, the quorum and the listeners. */
export function kraftSettings(given: Given): Settings {
  const { settings } = given;
  const { nodeId, roles, voter } = identityOf(given);
  // A user who has not set the roles relies on the sample file, which describes a single node with the id 0 or 1.
  const needsSampleDefaults = !settings.has("process.roles");
  const suggestsSeveralBrokers = brokersNeeded(given) > 1 || nodeId > 1;
  if (needsSampleDefaults && !namesControllers(given) && suggestsSeveralBrokers) {
    throw new Rejection(withoutControllers(nodeId));
  }
  const result = new Map([["process.roles", roles]]);
  // With this key, the server derives the id from the ordinal of a StatefulSet's pod.
  if (!settings.has("moldau.node.id.base")) result.set("node.id", String(nodeId));

  for (const [key, value] of networkSettings(given, { nodeId, roles, voter })) result.set(key, value);
  return result;
}

interface Identity {
  readonly nodeId: number;
  /** The value of `process.roles`. */
  readonly roles: string;
  /** The node's own entry in `controller.quorum.voters`, if it has one. */
  readonly voter: { readonly port: number } | undefined;
}

/** By default, a node has the id of the only voter, or else 1. It is also a controller, unless the voters are other nodes. */
function identityOf(given: Given): Identity {
  const voters = votersOf(given);
  const nodeId = nodeIdOf(given) ?? (voters.length === 1 ? voters[0]!.id : 1);
  const voter = voters.find(({ id }) => id === nodeId);
  const defaultRoles = voter || voters.length === 0 ? "broker,controller" : "broker";
  return { nodeId, roles: given.settings.get("process.roles") ?? defaultRoles, voter };
}

/** Returns the settings of the listeners. A controller gets a listener if it has none, and is the only voter if none are named. */
function networkSettings(given: Given, { nodeId, roles, voter }: Identity): Settings {
  const result = new Map<string, string>();
  const { listeners, advertised } = roles.includes("broker")
    ? brokerListeners(given)
    : { listeners: listenersIn(given, "listeners"), advertised: [] };
  const controllerNames = splitList(given.settings.get(CONTROLLER_NAMES) ?? "CONTROLLER").map((name) =>
    name.toUpperCase(),
  );
  const existing = listeners.find(({ name }) => controllerNames.includes(name));
  const added: Listener[] = [];
  if (roles.includes("controller")) {
    const controller = existing ?? newControllerListener(controllerNames[0]!, voter, listeners);
    if (existing === undefined) added.push(controller);
    result.set(CONTROLLER_NAMES, controllerNames.join());
    const host = controller.host === "0.0.0.0" ? "" : controller.host;
    if (!namesControllers(given)) result.set(VOTERS, `${nodeId}@${host || "localhost"}:${controller.port}`);
  }
  for (const [key, value] of listenerSettings([...listeners, ...added], advertised)) result.set(key, value);
  if (isControllerPlaintext(given, { listeners, added }))
    result.set(PROTOCOL_MAP, protocolMapWith(given, controllerNames));
  return result;
}

/** Whether controller listeners without a protocol may use PLAINTEXT. `added` has the one that the user did not configure, if any. */
function isControllerPlaintext(given: Given, { listeners, added }: Record<"listeners" | "added", Listener[]>): boolean {
  const isOpen = isUnsecured(given, listeners);
  // Without a map, Kafka takes a controller listener as PLAINTEXT, unless another listener is secured.
  if (isOpen && !given.settings.has(PROTOCOL_MAP)) return true;
  // An added listener exposes nothing new if the node is unsecured anyway, or if it listens on loopback.
  return added.some(({ host }) => isOpen || isLoopback(host));
}

/** Returns the protocol map, with PLAINTEXT for each of these listeners that it lacks. */
function protocolMapWith({ settings }: Given, names: readonly string[]): string {
  const map = settings.get(PROTOCOL_MAP) ?? USUAL_PROTOCOLS;
  const unmapped = names.filter((name) => !splitList(map.toUpperCase()).some((each) => each.startsWith(`${name}:`)));
  return [map, ...unmapped.map((name) => `${name}:PLAINTEXT`)].join();
}

function withoutControllers(nodeId: number): string {
  return `broker ${nodeId} names neither controllers nor ZooKeeper, and its id or replication factors are not those of a single node. Add this \
line to the environment of each broker, with the id and the host name of every broker:

  KAFKA_CONTROLLER_QUORUM_VOTERS: ${nodeId}@HOST:19093,…
`;
}

function votersOf({ settings }: Given): { id: number; host: string; port: number }[] {
  return splitList(settings.get(VOTERS) ?? "").map((voter) => {
    const [id, address = ""] = voter.split("@");
    return { id: Number(id), ...splitAddress(address) };
  });
}

/** Whether the user has named the controllers, with a key or with a variable from which the server derives them. */
function namesControllers({ env, settings }: Given): boolean {
  const keys = [VOTERS, "controller.quorum.bootstrap.servers"];
  const variables = /^(KAFKA_INITIAL_CONTROLLERS|STORAGE_FORMAT_ARGS)$/;
  return keys.some((key) => settings.has(key)) || hasVariable(env, variables);
}

/** A controller that is not in the list of voters is the only one, so it listens on loopback. */
function newControllerListener(name: string, voter: { port: number } | undefined, taken: Listener[]): Listener {
  if (voter !== undefined) return { name, host: "", port: voter.port };
  let port = CONTROLLER_PORT;
  while (taken.some((listener) => listener.port === port)) port++;
  return { name, host: "127.0.0.1", port };
}
