// With moldau.settings.from.controllers, the controllers' configuration also holds the settings of the other roles.
import { validateValue } from "./definitions/definition";
import { brokerDefinitionOf, isSecretKey } from "./definitions/definitions";
import { readersOf, roleNames } from "./definitions/key-readers";

type Settings = ReadonlyMap<string, string>;

export const FROM_CONTROLLERS = "moldau.settings.from.controllers";

/** These keys describe one node, its files or its credentials. */
const OF_ONE_NODE =
  /^(log\.dirs?$|broker\.rack$|inter\.broker\.|ssl\.(key|trust)store\.|moldau\.(node\.|broker\.accept\.|advertise|gateway\.(pool|bootstrap)|remote\.storage\.access\.))/;
/** A node needs these keys before it can reach a controller. */
const NEEDED_EARLY =
  /^((fetch|socket\.request|replica\.fetch\.response)\.max\.bytes|moldau\.gateway\.balance\.enable)$/;

/** Whether the controllers pass a key on. Secrets stay out of the metadata, and keys that every process reads are its own. */
export function isSharedKey(key: string): boolean {
  const { roles } = readersOf(key);
  if (roles.every((role) => role === "controller") || roles.length === roleNames.length) return false;
  const { name } = brokerDefinitionOf(key)!;
  return !isSecretKey(key) && !OF_ONE_NODE.test(name) && !NEEDED_EARLY.test(name);
}

function takesPartInSharing(given: Settings): boolean {
  return given.get(FROM_CONTROLLERS)?.trim().toLowerCase() === "true";
}

/** The settings that a controller passes on, ordered by key. The result is undefined if it does not share any. */
export function sharedSettingsOf(given: Settings): Record<string, string> | undefined {
  if (!takesPartInSharing(given)) return undefined;
  return Object.fromEntries([...given].filter(([key]) => isSharedKey(key)).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Whether a node waits for the controllers' settings. A controller has them in its own configuration. */
export function awaitsSharedSettings(given: Settings): boolean {
  return takesPartInSharing(given) && !/\bcontroller\b/.test(given.get("process.roles") ?? "");
}

/**
 * The shared settings that apply to a node with the settings `own`. It omits the keys and values of a later release, and the keys
 * that the node sets itself.
 */
export function inheritedSettings(shared: Readonly<Record<string, string>>, own: Settings): Map<string, string> {
  const isUsable = ([key, value]: [string, string]) =>
    isSharedKey(key) && validateValue(brokerDefinitionOf(key)!, value) === undefined;
  return new Map(Object.entries(shared).filter((entry) => !own.has(entry[0]) && isUsable(entry)));
}
