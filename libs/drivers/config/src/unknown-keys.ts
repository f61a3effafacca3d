// Judges the keys that have no definition. Most are harmless, because Kafka's files also contain keys of plug-ins, vendors and
// older versions. A misspelling is not: the setting that the user has asked for, such as an authorizer, would be missing.
import { editDistance, misspelledKey, nearestName, unknownOwnKeyText } from "@moldau/base";
import {
  brokerConfigDefinitions,
  brokerDefinitionOf,
  judgementOf,
  listenerKeyOf,
  topicConfigDefinitions,
} from "@moldau/config-keys";

const LISTENER = "listener.name";
/** These keys are rejected, so they have no definition. */
const POLICY_KEYS = ["create.topic.policy.class.name", "alter.config.policy.class.name"];
/** Without this key a cluster is open, so it is also recognized with a wrong, a missing or a further word. */
const LIKE_AUTHORIZER = /^(?:(?:acl|broker|security|server)\.)?authori[sz](?:er|ation)\.(?:class|name|class\.name)$/;
/** Charts and applications put this before Kafka's keys, and users copy it from there. */
const PRODUCT = "kafka.";
/** Shorter names of listeners, such as `ssl` and `sasl`, differ by one letter on purpose. */
const LISTENER_LETTERS_MIN = 5;

/** Why a key without a definition prevents the start; undefined if it does not. */
export function fatalKeyProblem(key: string): string | undefined {
  if (key.startsWith("moldau.")) return unknownOwnKeyText(key, brokerConfigDefinitions.keys());
  const meant = meantKey(key);
  return meant && `unknown key ${key}: did you mean ${meant}?`;
}

/** The warning for any other key without a definition. */
export function unknownKeyWarning(key: string): string {
  const brokerKey = topicConfigDefinitions.get(key)?.synonyms[0]?.key;
  if (brokerKey) return `${key} is a topic configuration; the default for all topics is ${brokerKey}`;
  const near = nearestName(key, brokerConfigDefinitions.keys());
  return near ? `unknown key ${key}: did you mean ${near}?` : `unknown key ${key}`;
}

/** The key that `key` misspells, also with the prefix of a listener and a mechanism. Undefined for a correct or an unrelated key. */
export function meantKey(key: string): string | undefined {
  if (key.startsWith(PRODUCT) && judgementOf(key, "") === undefined) {
    const rest = key.slice(PRODUCT.length);
    const isKnown = brokerDefinitionOf(rest) !== undefined || judgementOf(rest, "true")?.kind === "refused";
    const meant = isKnown ? rest : meantKey(rest);
    if (meant !== undefined) return meant;
  }
  const parts = key.split(".");
  const prefix = parts.slice(0, 2).join(".");
  if (prefix !== LISTENER && misspelledKey(prefix, [LISTENER]) === undefined) return meantPlainKey(key);
  for (const end of [3, 4]) {
    const rest = parts.slice(end).join(".");
    const plain = brokerConfigDefinitions.has(rest) ? rest : meantPlainKey(rest);
    if (plain === undefined) continue;
    const meant = [LISTENER, ...parts.slice(2, end), plain].join(".");
    return meant === key ? undefined : meant;
  }
  return undefined;
}

/**
 * Why a key for one listener prevents the start: its listener does not exist, but differs from one of `listeners` by one letter. Nodes
 * can share a file, so a key for another listener, also for one with another number, is no mistake.
 */
export function misspelledListenerProblem(key: string, listeners: readonly string[]): string | undefined {
  const name = listenerKeyOf(key)?.listener.toLowerCase();
  const known = listeners.map((each) => each.toLowerCase());
  const withoutDigits = (text: string) => text.replace(/\d/g, "");
  if (name === undefined || name.length < LISTENER_LETTERS_MIN || known.includes(name)) return undefined;
  const meant = known.find((each) => editDistance(withoutDigits(name), withoutDigits(each), 2) === 1);
  return meant && `${key}: there is no listener ${name}; did you mean ${meant}?`;
}

function meantPlainKey(key: string): string | undefined {
  if (topicConfigDefinitions.has(key) || judgementOf(key, "")?.kind === "unknown") return undefined;
  if (LIKE_AUTHORIZER.test(key)) return "authorizer.class.name";
  return misspelledKey(key, [...brokerConfigDefinitions.keys(), ...POLICY_KEYS]);
}

/**
 * Whether the rest of a variable `MOLDAU_…` is meant as a `moldau.*` key, although there is no such key. Users also name their
 * own variables so, such as `MOLDAU_VERSION` and `MOLDAU_ADMIN_PASSWORD`. It must therefore misspell a key, or continue the
 * first two words of one.
 */
export function resemblesOwnKey(rest: string): boolean {
  const family = /^[^.]+\.[^.]+\./.exec(rest)?.[0];
  const isOfFamily = (known: string) => family !== undefined && `${known}.`.startsWith(`moldau.${family}`);
  return brokerConfigDefinitions.keys().some(isOfFamily) || meantPlainKey(`moldau.${rest}`) !== undefined;
}
