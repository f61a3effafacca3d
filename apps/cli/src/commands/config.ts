import type { ConfigEntry, ConfigResourceName } from "@moldau/client";
import { type Command, Option } from "commander";
import { CliError, examples, parseConfigs, type Session, table, usageError } from "@moldau/admin-kit";
import { checkBrokerKeys, withConfigKeys } from "../nearest";

const types = ["topic", "broker", "broker-logger", "group", "client-metrics"] as const;

const STATIC_BROKER_CONFIG = 4;

/** The names of Kafka's ConfigSource values, for people. */
const sources: ReadonlyMap<number, string> = new Map([
  [1, "topic"],
  [2, "this broker"],
  [3, "all brokers"],
  [STATIC_BROKER_CONFIG, "its file"],
  [5, "default"],
  [6, "logger"],
  [7, "client metrics"],
  [8, "group"],
]);

/** Our name for the cluster-wide broker defaults, which Kafka names by an empty string. */
const ALL_BROKERS = "all";

export function configCommands(parent: Command, session: Session): void {
  listCommand(parent, session);
  describeCommand(parent, session);
  changeCommands(parent, session);
}

function listCommand(parent: Command, session: Session): void {
  parent
    .command("list")
    .description("list topics, brokers, groups and other resources that can be configured")
    .addOption(new Option("--type <type>", "only resources of this type").choices(types))
    .addHelpText(
      "after",
      examples([["moldau config list --type client-metrics", "the metrics requested from clients"]]),
    )
    .action(async ({ type }: { type?: (typeof types)[number] }) => {
      const resources = await session.withAdmin((admin) => admin.listConfigResources(type && [type]));
      const data = resources.map((each) => ({ type: each.type, name: shownName(each) }));
      await session.print({
        data,
        text: () =>
          table(
            ["TYPE", "NAME"],
            data.map((each) => [each.type, each.name]),
          ),
      });
    });
}

function describeCommand(parent: Command, session: Session): void {
  parent
    .command("describe")
    .description("show effective values and their sources")
    .argument("<type>", types.join(", "))
    .argument("<name>", `name of the resource; for a broker its id, or ${ALL_BROKERS} for the defaults of all brokers`)
    .option("--all", "include defaults")
    .option("--key <key>", "only this key, with its description")
    .addHelpText(
      "after",
      examples([
        ["moldau config describe topic orders", "values that differ from the defaults"],
        ["moldau config describe topic orders --key retention.ms", "one key, with its description and all sources"],
        ["moldau config describe broker 1 --all", "everything"],
      ]),
    )
    .action((type: string, name: string, options: { all?: boolean; key?: string }) =>
      describe(session, resourceOf(type, name), options),
    );
}

function changeCommands(parent: Command, session: Session): void {
  const changing = (name: string, description: string, what: string, meaning: string): Command =>
    parent
      .command(name)
      .description(description)
      .argument("<type>", types.join(", "))
      .argument(
        "<name>",
        `name of the resource; for a broker its id, or ${ALL_BROKERS} for the defaults of all brokers`,
      )
      .argument(what, meaning)
      .option("--dry-run", "validate only, change nothing");
  changing("set", "set configuration keys", "<key=value...>", "new values; other keys are unchanged")
    .addHelpText(
      "after",
      examples([
        ["moldau config set topic orders retention.ms=86400000", "keep a day"],
        ["moldau config set broker all log.retention.ms=172800000", "the default for topics that do not override it"],
        ["moldau config set broker-logger 1 moldau.broker=debug", "more verbose logs on broker 1"],
      ]),
    )
    .action((type: string, name: string, pairs: string[], options: { dryRun?: boolean }) =>
      change(session, resourceOf(type, name), parseConfigs(pairs), options),
    );
  changing("unset", "remove keys, so that the defaults apply again", "<key...>", "keys")
    .addHelpText(
      "after",
      examples([["moldau config unset topic orders retention.ms", "revert to the cluster's default"]]),
    )
    .action((type: string, name: string, keys: string[], options: { dryRun?: boolean }) =>
      change(session, resourceOf(type, name), Object.fromEntries(keys.map((key) => [key, null])), options),
    );
}

function resourceOf(type: string, name: string): ConfigResourceName {
  const known = types.find((each) => each === type);
  if (known === undefined) throw usageError(`${type} cannot be configured; choose from ${types.join(", ")}`);
  if (known === "broker" && name === ALL_BROKERS) return { type: known, name: "" };
  if ((known === "broker" || known === "broker-logger") && !/^\d+$/.test(name)) {
    throw usageError(`${name} is not a broker id${known === "broker" ? `; "${ALL_BROKERS}" means all brokers` : ""}`);
  }
  return { type: known, name };
}

const shownName = ({ type, name }: ConfigResourceName): string =>
  type === "broker" && name === "" ? ALL_BROKERS : name;

async function describe(
  session: Session,
  resource: ConfigResourceName,
  options: { all?: boolean; key?: string },
): Promise<void> {
  const entries = await session.withAdmin((admin) => admin.describeConfigs(resource));
  if (options.key !== undefined) return describeKey(session, resource, entries, options.key);
  const shown = options.all
    ? entries
    : entries.filter(({ isDefault, source }) => !isDefault && source !== STATIC_BROKER_CONFIG);
  const data = shown.map(dataOf).sort((a, b) => (a.key < b.key ? -1 : 1));
  await session.print({
    data,
    text: () =>
      data.length === 0
        ? `${resource.type} ${shownName(resource)} has only default values; --all shows them`
        : table(
            ["KEY", "VALUE", "FROM"],
            data.map(({ key, value, from }) => [key, value ?? undefined, from]),
          ),
  });
}

async function describeKey(
  session: Session,
  resource: ConfigResourceName,
  entries: readonly ConfigEntry[],
  key: string,
): Promise<void> {
  const entry = entries.find(({ name }) => name === key);
  if (entry === undefined) {
    throw new CliError(`${resource.type} ${shownName(resource)} has no key ${key}; --all lists its keys`);
  }
  const synonyms = entry.synonyms.map(({ name, value, source }) => ({
    key: name,
    value,
    from: sources.get(source) ?? "",
  }));
  await session.print({
    data: { ...dataOf(entry), documentation: entry.documentation, readOnly: entry.readOnly, synonyms },
    text: async () =>
      [
        `${key}=${entry.value ?? (entry.sensitive ? "(hidden)" : "")}`,
        ...(entry.documentation ? [entry.documentation] : []),
        ...(entry.readOnly ? ["This key can be changed only in the configuration file, and needs a restart."] : []),
        ...(synonyms.length === 0
          ? []
          : [
              "",
              await table(
                ["KEY", "VALUE", "FROM"],
                synonyms.map(({ key: name, value, from }) => [name, value ?? undefined, from]),
              ),
            ]),
      ].join("\n"),
  });
}

function dataOf({ name, value, source }: ConfigEntry): { key: string; value: string | null; from: string } {
  return { key: name, value, from: sources.get(source) ?? `source ${source}` };
}

async function change(
  session: Session,
  resource: ConfigResourceName,
  changes: Readonly<Record<string, string | null>>,
  { dryRun = false }: { dryRun?: boolean },
): Promise<void> {
  if (resource.type === "broker") await checkBrokerKeys(Object.keys(changes).filter((key) => changes[key] !== null));
  await session.withAdmin((admin) => {
    const alter = () => admin.alterConfigs(resource, changes, { validateOnly: dryRun });
    return resource.type === "topic" ? withConfigKeys(Object.keys(changes), alter) : alter();
  });
  const changeTexts = Object.entries(changes).map(([key, value]) =>
    value === null ? `${key} unset` : `${key}=${value}`,
  );
  await session.print({
    data: { type: resource.type, name: shownName(resource), changes, dryRun },
    text: () =>
      `${dryRun ? "would be changed" : "changed"} on ${resource.type} ${shownName(resource)}: ${changeTexts.join(", ")}`,
  });
}
