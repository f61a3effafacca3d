// The tables of keys on the connectors' pages, from the plug-ins' definitions.
import type { ConfigDefinition, KeyDefinition, PluginDescription } from "@moldau/connect";
import { runtimeKeys } from "@moldau/connect-tasks";
import { workerKeys } from "@moldau/connect-worker";
import { plugins as transforms } from "@moldau/connectors-transforms";
import { BUILT_IN } from "../../../libs/connect/connect-tasks/src/thread/plugins";
import { code, table } from "./markdown";

type Plugin = PluginDescription<ConfigDefinition>;

const worker = { name: "worker", config: { ...workerKeys, ...runtimeKeys } };
const plugins = [worker, ...BUILT_IN] as readonly Plugin[];

/** Replaces what follows each `<!-- keys: CLASS -->`, up to the next section or the end of the page. */
export function withKeys(page: string): string {
  return page.replace(
    /^(<!-- keys: (\S+) -->)\n[^]*?(?=^## |^<!-- keys|(?![^]))/gm,
    (all: string, marker: string, name: string, at: number) => {
      const text = name === "transforms" ? transformSections() : keysOf(pluginOf(name));
      return `${marker}\n\n${text}\n${at + all.length < page.length ? "\n" : ""}`;
    },
  );
}

function pluginOf(name: string): Plugin {
  const plugin = plugins.find((each) => each.name === name);
  if (!plugin)
    throw new Error(
      `There is no plug-in ${name}. Add its package to libs/connect/connect-tasks/src/thread/plugins.ts.`,
    );
  return plugin;
}

function transformSections(): string {
  const sections = transforms
    .filter(({ name }) => !/\$(Key|Header)$/.test(name))
    .map((plugin) => {
      const [name] = plugin.name.split("$") as [string];
      const classes = name === plugin.name ? code(name) : `${code(`${name}$Key`)} or ${code("$Value")}`;
      return [
        `### ${name.split(".").at(-1)}${name.startsWith("io.confluent.") ? " (Confluent)" : ""}`,
        `${classes}. ${plugin.documentation}`,
        keysOf(plugin),
      ]
        .join("\n\n")
        .trim();
    });
  return sections.join("\n\n");
}

function keysOf({ config = {}, ignoredKeys = [], unsupportedKeys = {} }: Plugin): string {
  const contradicted = [...ignoredKeys, ...Object.keys(unsupportedKeys)].filter((name) => name in config);
  if (contradicted.length > 0)
    throw new Error(`${contradicted.join(", ")}: a key that works is also listed as ignored or unsupported`);
  const rows = Object.entries(config).map(([name, key]) => [code(name), defaultOf(key), descriptionOf(key)]);
  const unsupported = Object.entries(unsupportedKeys).map(([name, values]) =>
    values.length > 0 ? `${code(name)} (except ${values.map(code).join(" or ")})` : code(name),
  );
  return [
    rows.length > 0 && table(["Key", "Default", "Description"], rows),
    unsupported.length > 0 && `These keys are not supported, and fail validation: ${unsupported.join(", ")}.`,
    ignoredKeys.length > 0 && `These keys have no effect, and cause a warning: ${ignoredKeys.map(code).join(", ")}.`,
  ]
    .filter(Boolean)
    .join("\n\n");
}

function defaultOf({ required, default: value = "" }: KeyDefinition): string {
  return required ? "required" : String(value) && code(String(value));
}

function descriptionOf({ documentation = "", values, aliases }: KeyDefinition): string {
  const choices = values ? ` Values: ${values.map(code).join(", ")}.` : "";
  return `${documentation}${choices}${aliases ? ` Also named ${aliases.map(code).join(", ")}.` : ""}`.trim();
}
