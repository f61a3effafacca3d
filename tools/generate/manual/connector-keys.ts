// The tables of keys on the connectors' pages, from the plug-ins' definitions.
import type { ConfigDefinition, KeyDefinition, PluginDescription } from "@moldau/connect";
import { runtimeKeys } from "@moldau/connect-tasks";
import { workerKeys } from "@moldau/connect-worker";
import { tlsKeys } from "@moldau/connectors-kit";
import { plugins as transforms } from "@moldau/connectors-transforms";
import { BUILT_IN } from "../../../libs/connect/connect-tasks/src/thread/plugins";
import { code, table } from "./markdown";

type Plugin = PluginDescription<ConfigDefinition>;

const worker = { name: "worker", config: { ...workerKeys, ...runtimeKeys } };
const tls = { name: "tls", config: tlsKeys("") };
const plugins = [worker, tls, ...BUILT_IN] as readonly Plugin[];

const S3 = { name: "io.confluent.connect.s3.S3SinkConnector", link: "[the S3 sink](s3.md#configuration)" };

/** For a plug-in, the one whose page describes the keys that they have in common. */
const SHARES_KEYS_WITH: Record<string, { name: string; link: string }> = {
  "io.confluent.connect.hdfs.HdfsSinkConnector": S3,
  "io.moldau.connect.DirectorySinkConnector": S3,
  "org.apache.kafka.connect.file.FileStreamSinkConnector": S3,
  "io.confluent.connect.http.HttpSinkConnector": {
    name: "io.confluent.connect.http.HttpSourceConnector",
    link: "[the source](#source-configuration)",
  },
  "io.debezium.connector.mysql.MySqlConnector": {
    name: "io.debezium.connector.postgresql.PostgresConnector",
    link: "[the PostgreSQL connector](postgresql-reference.md#configuration)",
  },
};

/** A key of many transforms, which the introduction of their page describes. */
const NULL_KEY = "replace.null.with.default";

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
      const { [NULL_KEY]: nullKey, ...config } = plugin.config ?? {};
      return [
        `### ${name.split(".").at(-1)}${name.startsWith("io.confluent.") ? " (Confluent)" : ""}`,
        `${classes}. ${plugin.documentation}${nullKey ? ` It accepts ${code(NULL_KEY)}.` : ""}`,
        keysOf({ ...plugin, config }),
      ]
        .join("\n\n")
        .trim();
    });
  return sections.join("\n\n");
}

function keysOf(plugin: Plugin): string {
  const { config = {}, ignoredKeys = [], unsupportedKeys = {} } = plugin;
  const contradicted = [...ignoredKeys, ...Object.keys(unsupportedKeys)].filter((name) => name in config);
  if (contradicted.length > 0)
    throw new Error(`${contradicted.join(", ")}: a key that works is also listed as ignored or unsupported`);
  const tlsPrefix = tlsPrefixOf(config);
  const other = SHARES_KEYS_WITH[plugin.name];
  const otherRows = new Set(other ? rowsOf(pluginOf(other.name).config ?? {}).map(String) : []);
  const all = rowsOf(config).filter(([name]) => !tlsPrefix || !(name.slice(1 + tlsPrefix.length, -1) in tls.config));
  const rows = all.filter((row) => !otherRows.has(String(row)));
  const shared = all.filter((row) => otherRows.has(String(row))).map(([name]) => name);
  const unsupported = Object.entries(unsupportedKeys).map(([name, values]) =>
    values.length > 0 ? `${code(name)} (except ${values.map(code).join(" or ")})` : code(name),
  );
  return [
    rows.length > 0 && table(["Key", "Default", "Description"], rows),
    other && `These keys are the same as in ${other.link}: ${shared.join(", ")}.`,
    tlsPrefix && `The [keys for TLS](security.md#tls-keys-of-connectors) begin with ${code(`${tlsPrefix}ssl.`)}.`,
    unsupported.length > 0 && `These keys are not supported, and fail validation: ${unsupported.join(", ")}.`,
    ignoredKeys.length > 0 && `These keys have no effect, and cause a warning: ${ignoredKeys.map(code).join(", ")}.`,
  ]
    .filter(Boolean)
    .join("\n\n");
}

function rowsOf(config: ConfigDefinition): [name: string, preset: string, description: string][] {
  return Object.entries(config).map(([name, key]) => [code(name), defaultOf(key), descriptionOf(key)]);
}

/** The prefix with which a plug-in has all of `tlsKeys`, if it has them. */
function tlsPrefixOf(config: ConfigDefinition): string | undefined {
  return Object.keys(config)
    .map((name) => name.split(/(?<=\.)ssl\./)[0]!)
    .find((prefix) => Object.keys(tls.config).every((name) => prefix + name in config));
}

function defaultOf({ required, default: value = "" }: KeyDefinition): string {
  return required ? "required" : String(value) && code(String(value));
}

function descriptionOf({ documentation = "", values, aliases }: KeyDefinition): string {
  const choices = values ? ` Values: ${values.map(code).join(", ")}.` : "";
  return `${documentation}${choices}${aliases ? ` Also named ${aliases.map(code).join(", ")}.` : ""}`.trim();
}
