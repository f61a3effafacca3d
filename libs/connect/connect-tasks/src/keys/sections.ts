import { parseConfig } from "@moldau/connect";
import type { ConfigDefinition, ConfigOf, Configurable, ParsedConfig, Properties } from "@moldau/connect";
import type { KeyInfo } from "../api";

export function keysOf(definition: ConfigDefinition = {}, prefix = ""): KeyInfo[] {
  return Object.entries(definition).map(([name, { check: _check, ...key }]) => ({ ...key, name: prefix + name }));
}

/** Parses the properties below a prefix, such as those of one transform. Problems name their keys in full. */
export function parseSection<D extends ConfigDefinition>(
  plugin: Configurable<D>,
  properties: Properties,
  prefix: string,
  isForeign: (key: string) => boolean = () => false,
): ParsedConfig<D> {
  const full = (name: string): string => prefix + name;
  const definitions = Object.entries(plugin.config ?? {});
  const unsupported = Object.entries(plugin.unsupportedKeys ?? {});
  const { config, ...problems } = parseConfig(
    {
      config: Object.fromEntries(
        definitions.map(([name, key]) => [full(name), { ...key, aliases: key.aliases?.map(full) }]),
      ),
      otherKeys: plugin.otherKeys?.map(full),
      ignoredKeys: plugin.ignoredKeys?.map(full),
      unsupportedKeys: Object.fromEntries(unsupported.map(([name, values]) => [full(name), values])),
    },
    properties,
    (key) => !key.startsWith(prefix) || isForeign(key.slice(prefix.length)),
  );
  const values = Object.fromEntries(definitions.map(([name]) => [name, config[full(name)]]));
  return { config: values as ConfigOf<D>, ...problems };
}
