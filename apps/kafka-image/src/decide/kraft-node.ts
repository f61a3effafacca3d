// Completes the settings of a node without ZooKeeper, as the images do with their sample files. Source: docker/server.properties of
// apache/kafka, and libkafka.sh of bitnami/containers.
import { splitAddress } from "@moldau/base";
import { splitList } from "@moldau/config";
import { isFirstId } from "./ensemble";
import { type Given, hasVariable, isForBitnami, nodeIdOf, Rejection, type Settings } from "./given";
import { asksForReplicas, internalTopicSettings } from "./internal-topics";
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

export function kraftSettings(given: Given): Settings {
  const { env, settings } = given;
  const voters = votersOf(given);
  const nodeId = nodeIdOf(given) ?? (voters.length === 1 ? voters[0]!.id : 1);
  const voter = voters.find(({ id }) => id === nodeId);
  const roles = settings.get("process.roles") ?? (voter || voters.length === 0 ? "broker,controller" : "broker");
  const needsSampleDefaults = !settings.has("process.roles");
  if (needsSampleDefaults && !namesControllers(given) && (asksForReplicas(given) || !isFirstId(nodeId))) {
    throw new Rejection(withoutControllers(nodeId));
  }
  const result = new Map([["process.roles", roles]]);
  // The ordinal of a StatefulSet's pod gives the id later.
  if (!settings.has("moldau.node.id.base")) result.set("node.id", String(nodeId));

  const { listeners, advertised } = roles.includes("broker")
    ? brokerListeners(given)
    : { listeners: listenersIn(given, "listeners"), advertised: [] };
  const names = splitList(settings.get(CONTROLLER_NAMES) ?? "CONTROLLER").map((name) => name.toUpperCase());
  const existing = listeners.find(({ name }) => names.includes(name));
  const added: Listener[] = [];
  if (roles.includes("controller")) {
    const controller = existing ?? newControllerListener(names[0]!, voter, listeners);
    if (existing === undefined) added.push(controller);
    result.set(CONTROLLER_NAMES, names.join());
    const host = controller.host === "0.0.0.0" ? "" : controller.host;
    if (!namesControllers(given)) result.set(VOTERS, `${nodeId}@${host || "localhost"}:${controller.port}`);
  }
  for (const [key, value] of listenerSettings([...listeners, ...added], advertised)) result.set(key, value);

  // Without a map, Kafka takes a controller listener as PLAINTEXT, unless another listener is secured.
  const isOpen = isUnsecured(given, listeners);
  const map = settings.get(PROTOCOL_MAP) ?? USUAL_PROTOCOLS;
  const assumesPlaintext =
    added.some(({ host }) => isOpen || isLoopback(host)) || (isOpen && !settings.has(PROTOCOL_MAP));
  const unmapped = names.filter((name) => !splitList(map.toUpperCase()).some((each) => each.startsWith(`${name}:`)));
  if (assumesPlaintext) result.set(PROTOCOL_MAP, [map, ...unmapped.map((name) => `${name}:PLAINTEXT`)].join());

  if (roles.includes("broker") && (needsSampleDefaults || isForBitnami(env))) {
    const brokers = needsSampleDefaults ? Math.max(1, voters.length) : 1;
    for (const [key, value] of internalTopicSettings(given, brokers)) result.set(key, value);
  }
  return result;
}

function withoutControllers(nodeId: number): string {
  return `the settings of broker ${nodeId} suggest several brokers, but name neither controllers nor ZooKeeper. Add this line to the \
environment of each broker, with the id and the host name of every broker:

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
