import type { Config } from "../config";
import { brokerConfigDefinitions, validateBrokerConfig } from "../definitions/definitions";
import {
  isClusterWideOfListener,
  isOfAuthorizer,
  modeOfUndefined,
  needsListenerPrefix,
  withoutListener,
} from "../definitions/undefined-keys";
import { hasClientListener, listenerProblems, protocolsOf, samePorts } from "./listener-problems";

type Values = ReadonlyMap<string, string>;

/** If these keys were 0, no client could connect to change the value back. Source: ListenerConnectionQuota.validateReconfiguration. */
const CONNECTIONS = ["max.connections", "max.connection.creation.rate"];
const CLEANER_THREADS = "log.cleaner.threads";
const LISTENERS = "listeners";
const PROTOCOLS = "listener.security.protocol.map";

/**
 * What is wrong with `changed` as dynamic values of a broker, or of all brokers if `isForAll`; undefined if they may be set.
 * `all` includes the unchanged values. Like Kafka, it accepts unknown keys, which Kafka's plug-ins may read. Source:
 * DynamicBrokerConfig.validateConfigs, KIP-226.
 */
export function brokerProblem(
  changed: Values,
  { all, isForAll, config }: { all: Values; isForAll: boolean; config: Pick<Config, "text"> },
): string | undefined {
  const keys = [...changed.keys()];
  const readOnlyKeys = keys.filter((key) => modeOf(key) === "read-only");
  if (readOnlyKeys.length > 0) return `Cannot update these configs dynamically: ${listOf(readOnlyKeys)}`;
  const unprefixedKeys = keys.filter(needsListenerPrefix);
  if (unprefixedKeys.length > 0) {
    return `These security configs can be dynamically updated only per-listener using the listener prefix: ${listOf(unprefixedKeys)}`;
  }
  for (const [key, value] of changed) {
    const wrong = valueProblem(withoutListener(key) ?? key, value);
    if (wrong !== undefined) return wrong;
  }
  const perBrokerKeys = isForAll ? keys.filter(isPerBroker) : [];
  if (perBrokerKeys.length > 0) {
    return `Cannot update these configs at default cluster level, broker id must be specified: ${listOf(perBrokerKeys)}`;
  }
  return listenersContradiction(all, config);
}

function modeOf(key: string) {
  return isOfAuthorizer(key) ? undefined : (brokerConfigDefinitions.get(key)?.mode ?? modeOfUndefined(key));
}

/**
 * Whether a key can only be set for a single broker: two processes cannot listen at one address, and each broker names its own
 * listeners.
 */
function isPerBroker(key: string): boolean {
  const base = withoutListener(key);
  return base === undefined ? modeOf(key) === "per-broker" : !isClusterWideOfListener(base);
}

/** Validates a dynamic broker setting. The limits for dynamic values are stricter than those for files. */
function valueProblem(key: string, value: string): string | undefined {
  const wrong = brokerConfigDefinitions.has(key) ? validateBrokerConfig(key, value) : undefined;
  if (wrong !== undefined) return wrong;
  const number = Number(value);
  if (key === CLEANER_THREADS && number < 1) return "Log cleaner threads should be at least 1";
  if (key === "log.cleaner.dedupe.buffer.size" && number < 1) return `Invalid ${key} ${value}: it must be positive`;
  if (key === "log.cleaner.io.buffer.load.factor" && !(number > 0 && number <= 1)) {
    return `Invalid ${key} ${value}: it must be above 0 and at most 1`;
  }
  if (CONNECTIONS.includes(key) && number < 1) return `Invalid ${key} ${value}`;
  return undefined;
}

/**
 * Validates a broker's listeners. If the broker has no dynamic protocol map, the one of this process is used in place of the
 * broker's own file.
 */
function listenersContradiction(values: Values, config: Pick<Config, "text">): string | undefined {
  const listeners = values.get(LISTENERS);
  if (listeners === undefined) return undefined;
  if (!hasClientListener(listeners))
    return `${LISTENERS}: clients need at least one listener, e.g. PLAINTEXT://127.0.0.1:9092`;
  const protocols = protocolsOf(
    values.get(PROTOCOLS) ?? config.text(PROTOCOLS),
    config.text("controller.listener.names"),
  );
  const [wrong = samePorts(listeners)] = listenerProblems(listeners, protocols);
  return wrong && `Error creating broker listeners from '${listeners}': ${wrong}`;
}

/** Formats the keys as Java prints a set. */
function listOf(keys: readonly string[]): string {
  return `[${keys.join(", ")}]`;
}
