// Refuses dynamic values of a broker that Kafka accepts, but that would be ineffective or unusable here.
import type { Config } from "../config";
import { brokerConfigDefinitions, brokerDefinitionOf } from "../definitions/definitions";
import { listenerKeyOf } from "../definitions/listener-keys";
import { isOfAuthorizer, withoutListener } from "../definitions/undefined-keys";

const JAAS = "sasl.jaas.config";
const mechanisms = ["plain", "scram-sha-256", "scram-sha-512", "oauthbearer"];
const PER_ADDRESS = "max.connections.per.ip";
const MIN_LAG = "log.cleaner.min.compaction.lag.ms";
const MAX_LAG = "log.cleaner.max.compaction.lag.ms";

/**
 * Why no node would apply a dynamic value of this key, although it looks as if it protected something; undefined for
 * other keys. Like Kafka, this accepts keys of plug-ins and those that are documented to have no effect.
 */
export function ineffectiveKey(key: string): string | undefined {
  const reason = whyIneffective(key);
  return reason && `Cannot update ${key} dynamically: ${reason}`;
}

function whyIneffective(key: string): string | undefined {
  const readOnlyAtStartup = "it is read only at startup; set it in the node's configuration and restart the node";
  if (isOfAuthorizer(key) || /^config\.providers(\.|$)/.test(key)) return readOnlyAtStartup;
  // For a key such as listener.name.external.ssl.protocol, `base` is the part after the listener. It is undefined for other
  // keys.
  const base = withoutListener(key);
  const definition = brokerDefinitionOf(key) ?? brokerConfigDefinitions.get(base ?? "");
  if (definition === undefined) return /^(listener|ssl|sasl)\./.test(key) ? "there is no such key" : undefined;
  // An inert key is documented to have no effect, and is accepted for compatibility.
  if (definition.inert !== undefined) return undefined;
  const { listener, mechanism } = listenerKeyOf(key) ?? {};
  if (definition.name === JAAS && !mechanisms.includes(mechanism ?? "")) {
    return `it needs a listener and a mechanism, as in listener.name.${listener ?? "NAME"}.plain.${JAAS}`;
  }
  if (base === undefined) return undefined;
  if (listener === undefined) return `all listeners share ${base}`;
  if (definition.mode === "read-only") return readOnlyAtStartup;
  if (listener !== listener.toLowerCase()) return "write the listener's name in lower case";
  return mechanism !== undefined && definition.name !== JAAS ? "all mechanisms of a listener share it" : undefined;
}

/** Whether the key concerns a node's listeners, so that only that node can tell whether a value works. */
export function isOfListeners(key: string): boolean {
  return /^(listeners$|listener\.|ssl\.|sasl\.)/.test(key);
}

/** Whether a valid value of the key may contradict another value of a node, which can be in its file. */
export function dependsOnOthers(key: string): boolean {
  return key.startsWith(PER_ADDRESS) || key === MIN_LAG || key === MAX_LAG;
}

/** Checks the changed keys against the node's other values. Source: KafkaConfig.validateValues, LogConfig.validateValues. */
export function contradiction(config: Config, changed: ReadonlySet<string>): string | undefined {
  const overrides = `${PER_ADDRESS}.overrides` as const;
  const isClosed = config.number(PER_ADDRESS) === 0 && config.list(overrides).length === 0;
  if (isClosed && (changed.has(PER_ADDRESS) || changed.has(overrides))) {
    return `${PER_ADDRESS} can be 0 only if ${overrides} allows at least one address to connect`;
  }
  if (config.number(MIN_LAG) > config.number(MAX_LAG) && (changed.has(MIN_LAG) || changed.has(MAX_LAG))) {
    return `${MIN_LAG} (${config.text(MIN_LAG)}) must not exceed ${MAX_LAG} (${config.text(MAX_LAG)})`;
  }
  return undefined;
}
