// Only the worker knows which keys a plug-in has declared as passwords.
import type { Fields } from "../planner/resource";
import type { JsonApi } from "./json-api";

/** The keys of a configuration whose type is a password. Undefined if the worker does not describe one of its plug-ins. */
export type SecretKeys = (config: Fields) => Promise<string[] | undefined>;

/** It sends one request for each plug-in. */
export function secretKeysFrom(api: () => JsonApi): SecretKeys {
  const known = new Map<string, Promise<string[]>>();
  const request = async (plugin: string): Promise<string[]> => {
    const path = `/connector-plugins/${encodeURIComponent(plugin)}/config`;
    const definitions = await api().call<{ name: string; type: string }[]>("GET", path);
    return definitions.filter(({ type }) => type === "PASSWORD").map(({ name }) => name);
  };
  return (config) => {
    const sections = Object.entries(config).map(async ([key, plugin]) => {
      const prefix = sectionOf(key);
      if (prefix === undefined) return [];
      if (!known.has(plugin)) known.set(plugin, request(plugin.trim()));
      return (await known.get(plugin)!).map((name) => prefix + name);
    });
    // The plan reports what is wrong with the worker or the configuration.
    return Promise.all(sections).then(
      (keys) => keys.flat(),
      () => undefined,
    );
  };
}

/** The prefix of the keys of the plug-in that this key selects. */
function sectionOf(key: string): string | undefined {
  if (key === "connector.class") return "";
  if (/^(?:key|value|header)\.converter$/.test(key)) return `${key}.`;
  return /^((?:transforms|predicates)\..+\.)type$/.exec(key)?.[1];
}
