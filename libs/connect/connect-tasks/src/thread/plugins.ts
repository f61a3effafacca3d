import { MOLDAU_VERSION } from "@moldau/base";
import * as connect from "@moldau/connect";
import type { Predicate, SinkConnector, SourceConnector, Transform } from "@moldau/connect";
import * as converters from "@moldau/connectors-converters";
import * as datagen from "@moldau/connectors-datagen";
import * as file from "@moldau/connectors-file";
import * as http from "@moldau/connectors-http";
import * as jdbc from "@moldau/connectors-jdbc";
import * as mysql from "@moldau/connectors-mysql";
import * as objectStore from "@moldau/connectors-object-store";
import * as postgres from "@moldau/connectors-postgres";
import * as search from "@moldau/connectors-search";
import * as transforms from "@moldau/connectors-transforms";
import type { PluginInfo } from "../api";
import { Catalog, isReplaceable } from "../catalog";
import { keysOf } from "../keys/sections";

export type Plugin = SourceConnector | SinkConnector | Transform | Predicate | converters.ConverterPlugin;

const PACKAGES = [postgres, mysql, jdbc, objectStore, search, http, file, datagen, converters, transforms];
/** The generator of the manual reads this list too. */
export const BUILT_IN = PACKAGES.flatMap((each): readonly Plugin[] => each.plugins);
const KINDS: readonly unknown[] = ["source", "sink", "transformation", "predicate"] satisfies Plugin["kind"][];

/**
 * Returns the built-in plug-ins and those in the folders of `plugin.path`. A file or folder that cannot be loaded is only
 * listed as a problem of the catalog, so that other connectors keep working.
 */
export async function loadPlugins(paths: readonly string[]): Promise<Catalog<Plugin>> {
  const plugins = new Map(BUILT_IN.map((plugin) => [plugin.name, plugin]));
  const problems: string[] = [];
  const report = ({ message }: Error): void => void problems.push(`plugin.path: ${message}.`);
  for (const path of paths.filter((each) => each !== "")) {
    try {
      const { loadModules } = await import("@moldau/services-kit");
      for (const { file, exports } of await loadModules(path, { "moldau/connect": connect }, report)) {
        for (const plugin of [exports, ...Object.values(exports)].flat().filter(isPlugin)) {
          const known = plugins.get(plugin.name) ?? plugin;
          const replacesBuiltIn = BUILT_IN.includes(known) && isReplaceable(known);
          if (known === plugin || replacesBuiltIn) plugins.set(plugin.name, plugin);
          else problems.push(`plugin.path: ${file} defines ${plugin.name}, but another plug-in has that name.`);
        }
      }
    } catch (error) {
      report(error as Error);
    }
  }
  return new Catalog([...plugins.values()], problems);
}

function isPlugin(value: unknown): value is Plugin {
  const { kind, name } = (value ?? {}) as Partial<Plugin>;
  return KINDS.includes(kind) && typeof name === "string";
}

export function describePlugin(plugin: Plugin): PluginInfo {
  const { name, aliases = [], kind, version = MOLDAU_VERSION, documentation = "", config } = plugin;
  const convertsHeaders = plugin.kind === "converter" ? plugin.convertsHeaders : undefined;
  const storesOffsets =
    plugin.kind === "sink" ? (plugin.storesOffsets ?? (plugin.alterOffsets && { target: "target" })) : undefined;
  return { name, aliases, kind, version, documentation, convertsHeaders, storesOffsets, keys: keysOf(config) };
}
