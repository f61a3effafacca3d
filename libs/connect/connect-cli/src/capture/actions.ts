// The actions of `moldau capture`. A capture is a source connector that keeps one compacted topic equal to each table of a
// database. A copy (`moldau connect copy`) is a pair of connectors, NAME-source and NAME-sink, whose source is usually a
// capture, so these actions also accept a copy's name. See docs/connect/captures.md.
import {
  CliError,
  connectionKeys,
  fields,
  isCaptureName,
  parseConfigs,
  parseDatabaseUrl,
  plural,
} from "@moldau/admin-kit";
import { type Session, sourceKeys, table, tableList, usageError } from "@moldau/admin-kit";
import { isSinkOfCopy, keysThatKeepRows, obeysKeysWithoutCapture, sinkNameOfCopy } from "@moldau/extensions";
import { asCapture, type CaptureFormat, convertersOf, isCapture } from "@moldau/extensions";
import { rejectedByCapture, replacedByCapture, SOURCE_CONNECTOR_KEY } from "@moldau/extensions";
import { connectorPath } from "@moldau/http-client";
import { optional, problemsOf } from "../requests";
import {
  causeOf,
  failureOf,
  type Overview,
  printable,
  problemText,
  stateText,
  type Status,
  tablesText,
} from "../views";
import { ResponseError, type WorkerApi } from "../worker-api";
import { missingTables, note, untilRead } from "./waiting";

type Config = Readonly<Record<string, string>>;
type Capture = Status & { readonly topic_prefix: string };

/** MySQL and MariaDB use such an index as the key in any case. */
const UNIQUE_INDEX_KEYS: Config = { "use.unique.index": "true" };

export interface CaptureOptions {
  readonly url?: string;
  readonly table?: readonly string[];
  readonly allTables?: boolean;
  readonly source?: string;
  readonly format?: CaptureFormat;
  readonly config?: readonly string[];
  readonly useUniqueIndex?: boolean;
  readonly wait?: boolean;
  readonly keepTopics?: boolean;
  readonly force?: boolean;
  readonly allowDataLoss?: boolean;
  readonly sink?: string;
}

export interface CaptureCall {
  readonly session: Session;
  readonly api: WorkerApi;
  readonly options: CaptureOptions;
  readonly name: string;
  readonly sourceUrl: string;
}

/** Returns undefined if the worker is Kafka's. */
export function capturesOf(api: WorkerApi): Promise<Capture[] | undefined> {
  return optional(api.call<Capture[]>("GET", "/captures"));
}

async function allCaptures(api: WorkerApi): Promise<Capture[]> {
  const captures = await capturesOf(api);
  if (captures === undefined) throw new CliError("this Connect worker has no captures; they need a worker of Moldau");
  return captures;
}

export const configOf = (api: WorkerApi, name: string) =>
  optional(api.call<Config>("GET", `${connectorPath(name)}/config`));

/** Returns undefined unless `moldau connect copy` has created both connectors. */
export async function sinkOf(api: WorkerApi, name: string, source: Config): Promise<Config | undefined> {
  const sinkName = sinkNameOfCopy(name, source);
  const sink = sinkName === undefined ? undefined : await configOf(api, sinkName);
  return isSinkOfCopy(sink, source) ? sink : undefined;
}

/** Finds a capture by its name or its topic prefix. The prefix of a copy's capture is the copy's name. */
export async function find(call: CaptureCall): Promise<Capture> {
  const { api, name } = call;
  const captures = await allCaptures(api);
  const found = captures.find((each) => each.name === name) ?? captures.find((each) => each.topic_prefix === name);
  if (found) return found;
  const connectors = await api.call<string[]>("GET", "/connectors");
  const connector = [name, `${name}-source`].find((each) => connectors.includes(each));
  if (connector === undefined) throw new CliError(`there is no capture ${name}; see moldau capture list`);
  return findSourceOfCopy(call, connector);
}

/**
 * Accepts the source of a copy that is not a capture, because the user's keys prevent that. Adopting it would delete the
 * rows that those keys keep, so these commands manage it as it is.
 */
async function findSourceOfCopy({ session, api }: CaptureCall, name: string): Promise<Capture> {
  const source = await api.call<Config>("GET", `${connectorPath(name)}/config`);
  const sink = await sinkOf(api, name, source);
  if (sink === undefined || !obeysKeysWithoutCapture(source, sink))
    throw new CliError(`the connector ${name} is not a capture; run moldau capture adopt ${name} to make it one`);
  await note(session, `warning: ${name} is not a capture, because a capture would not obey the settings of its copy`);
  const status = await api.call<Status>("GET", `${connectorPath(name)}/status`);
  return { ...status, topic_prefix: source["topic.prefix"]! };
}

async function store({ session, api }: CaptureCall, config: Config): Promise<void> {
  const { errors, warnings } = await problemsOf(api, config);
  for (const { message } of warnings) await note(session, `warning: ${message}`);
  if (errors.length > 0) throw new CliError(`the database cannot be captured: ${errors.map(problemText).join(" ")}`);
  await api.call("PUT", `${connectorPath(config.name!)}/config`, config);
}

/** Waits until the topics are complete, unless `--no-wait` is given. */
async function report(call: CaptureCall, name: string, done: string): Promise<void> {
  const { session, options } = call;
  if (!options.wait) return session.print({ data: { name }, text: () => done });
  const { tables } = await untilRead(call, name);
  const missing = missingTables(options.table ?? [], tables);
  for (const table of missing) await note(session, `warning: the database has no table ${table}`);
  if (missing.length > 0 || tables.some(({ state }) => state === "STALE")) session.exitCode = 1;
  await session.print({ data: { name, tables }, text: async () => `${await tablesText(tables)}\n\n${done}` });
}

/** Creates a capture. If the command is repeated, it waits for the same capture. */
export async function create(call: CaptureCall): Promise<void> {
  const { session, api, options, name } = call;
  if (!isCaptureName(name)) throw usageError("the name must have 1 to 50 letters, digits, hyphens and underscores");
  const source = parseDatabaseUrl(call.sourceUrl, "source", session.terminal.env);
  const config: Config = {
    ...asCapture(sourceKeys(source, { name, tables: options.table ?? [] })),
    ...(options.format && convertersOf(options.format)),
    ...(options.useUniqueIndex && source.kind === "postgresql" && UNIQUE_INDEX_KEYS),
    ...parseConfigs(options.config ?? []),
    name,
  };
  await allCaptures(api);
  const stored = await configOf(api, name);
  const other = stored && differingKey(stored, { "table.include.list": undefined, ...config });
  if (other)
    throw new CliError(
      `${name} exists with another ${other}; choose another name, or run moldau capture alter ${name}`,
    );
  if (!stored) await store(call, config);
  await report(call, name, `The capture ${name} keeps the topics ${config["topic.prefix"]}.* equal to their tables.`);
}

/** The first of the wanted keys that has another value. A secret is not shown, and counts as equal. */
export function differingKey(stored: Config, wanted: Readonly<Record<string, string | undefined>>): string | undefined {
  return Object.keys(wanted).find((key) => stored[key] !== wanted[key] && !stored[key]?.includes("[hidden]"));
}

export async function alter(call: CaptureCall): Promise<void> {
  const { session, api, options } = call;
  const { table: tables = [], allTables, source, config: keys = [] } = options;
  if (tables.length === 0 && !allTables && source === undefined && keys.length === 0 && !options.useUniqueIndex)
    throw usageError("pass --table, --all-tables, --source or --config");
  const { name } = await find(call);
  const stored = (await configOf(api, name))!;
  const url = source === undefined ? undefined : parseDatabaseUrl(source, "source", session.terminal.env);
  const database = stored["database.dbname"] ?? stored["database.include.list"]?.replaceAll("\\", "");
  const isPostgres = "database.dbname" in stored;
  if (url && (url.database !== database || (url.kind === "postgresql") !== isPostgres))
    throw usageError(`--source must name the database ${database}; for another one, create another capture`);
  const namespace = isPostgres ? (stored["schema.include.list"]?.replaceAll("\\", "") ?? "public") : database;
  const changed: Config = {
    ...stored,
    ...(url && connectionKeys(url)),
    ...(allTables && { "table.include.list": "" }),
    ...(tables.length > 0 && { "table.include.list": tableList(tables, namespace ?? ""), "schema.include.list": "" }),
    ...(options.useUniqueIndex && isPostgres && UNIQUE_INDEX_KEYS),
    ...parseConfigs(keys),
  };
  // An empty value removes its key, unless the key was stored that way.
  await store(
    call,
    Object.fromEntries(Object.entries(changed).filter(([key, value]) => value !== "" || stored[key] === "")),
  );
  await report(call, name, `Changed the capture ${name}.`);
}

/** Turns an existing change capture connector into a capture. */
export async function adopt(call: CaptureCall): Promise<void> {
  const { session, api } = call;
  await allCaptures(api);
  const stored = (await configOf(api, call.name)) ?? (await configOf(api, `${call.name}-source`));
  if (stored === undefined) throw new CliError(`there is no connector ${call.name}; see moldau connect list`);
  const name = stored.name!;
  if (!/(Postgres|MySql|MariaDb)Connector$/i.test(stored["connector.class"] ?? ""))
    throw new CliError(`${name} does not read the changes of PostgreSQL, MySQL or MariaDB`);
  const rejected = rejectedByCapture(stored);
  if (rejected.length > 0)
    throw new CliError(
      `with ${rejected.join(" and ")}, the topics of ${name} cannot equal their tables; remove that, or run moldau capture create for a capture beside it`,
    );
  const sink = await sinkOf(api, name, stored);
  if (!isCapture(stored)) {
    if (!call.options.allowDataLoss) rejectLossOfKeptRows(stored, sink);
    const config = asCapture({ ...stored, "topic.prefix": stored["topic.prefix"] ?? stored["database.server.name"]! });
    await store(call, config);
    for (const key of replacedByCapture(stored)) await note(session, `Changed ${key} to ${(config as Config)[key]}`);
  }
  if (sink?.["insert.mode"] === "upsert" && sink[SOURCE_CONNECTOR_KEY] === undefined) {
    await api.call("PUT", `${connectorPath(sink.name!)}/config`, { ...sink, [SOURCE_CONNECTOR_KEY]: name });
    await note(session, `Set ${SOURCE_CONNECTOR_KEY} in ${sink.name}`);
  }
  await report(call, name, `${name} is a capture. Its topics are compacted, and it keeps them equal to their tables.`);
}

/** A capture deletes every row that its table no longer has, also one that the user has kept on purpose. */
function rejectLossOfKeptRows(source: Config, sink: Config | undefined): void {
  const keys = keysThatKeepRows(source, sink);
  if (keys.length > 0)
    throw new CliError(
      `with ${keys.join(" and ")}, the copies of ${source.name} keep rows that the database has removed, and a capture would delete them; confirm this with --allow-data-loss, or run moldau capture create for a capture beside it`,
    );
}

export async function restart(call: CaptureCall): Promise<void> {
  const { session, api } = call;
  const { name, connector } = await find(call);
  if (/PAUSED|STOPPED/.test(connector.state)) await api.call("PUT", `${connectorPath(name)}/resume`);
  else await api.call("POST", `${connectorPath(name)}/restart?includeTasks=true`);
  await session.print({ data: { name }, text: () => `Restarting the capture ${name}.` });
}

function stateOf(status: Status): string {
  return (failureOf(status) ?? status.connector).state;
}

export async function list({ session, api }: CaptureCall): Promise<void> {
  const data = await allCaptures(api);
  const rows = data.map((capture) => {
    const states = (capture.tables ?? []).map(({ state }) => stateText(state));
    const counts = [...new Set(states)].map((state) => `${states.filter((each) => each === state).length} ${state}`);
    return [capture.name, stateOf(capture), `${capture.topic_prefix}.*`, counts.join(", ")];
  });
  await session.print({ data, text: () => table(["NAME", "STATE", "TOPICS", "TABLES"], rows) });
}

export async function show(call: CaptureCall): Promise<void> {
  const { session, api } = call;
  const status = await find(call);
  const config = (await configOf(api, status.name))!;
  const statistics = await api.call<Overview["statistics"]>("GET", `${connectorPath(status.name)}/statistics`);
  const failure = failureOf(status);
  const port = config["database.port"] ? `:${config["database.port"]}` : "";
  const isPostgres = "database.dbname" in config;
  const summary = fields([
    ["Name", status.name],
    ["State", failure ? `FAILED: ${causeOf(failure)}` : stateOf(status)],
    [
      "Database",
      printable(
        `${config["database.hostname"]}${port}/${config["database.dbname"] ?? config["database.include.list"] ?? ""}`,
      ),
    ],
    ["Slot", isPostgres ? (config["slot.name"] ?? "debezium") : undefined],
    ["Publication", isPostgres ? (config["publication.name"] ?? "dbz_publication") : undefined],
    ["Topics", `${status.topic_prefix}.*`],
    ["Format", /(\w+)Converter$/.exec(config["value.converter"] ?? "")?.[1]],
    ["Lag", typeof statistics?.lag_seconds === "number" ? `${statistics.lag_seconds.toFixed(1)} s` : undefined],
  ]);
  await session.print({
    data: { ...status, config, statistics },
    text: async () => (status.tables ? `${summary}\n\n${await tablesText(status.tables)}` : summary),
  });
}

export async function remove(call: CaptureCall): Promise<void> {
  const { session, api, options } = call;
  const { name } = await find(call);
  const source = (await configOf(api, name))!;
  const sink = await sinkOf(api, name, source);
  const isCopy = sink !== undefined;
  // A source that is not a capture is found only through its sink. That sink is therefore deleted last, so that this command
  // can be repeated after a failure.
  if (isCopy && isCapture(source)) await removeSink(call, sink.name!);
  else if (isCopy) await api.call("PUT", `${connectorPath(sink.name!)}/stop`);
  type Removal = Record<"released" | "topics" | "warnings", string[]>;
  const query = `keepTopics=${Boolean(options.keepTopics)}&force=${Boolean(options.force)}`;
  const removal = await api
    .call<Removal>("DELETE", `/captures/${encodeURIComponent(name)}?${query}`)
    .catch((error: unknown) => {
      if (!(error instanceof ResponseError) || error.status !== 400) throw error;
      throw new CliError(
        `${error.message} The capture is stopped. Run this command again, or pass --force if its database is gone.`,
      );
    });
  if (isCopy && !isCapture(source)) await removeSink(call, sink.name!);
  for (const warning of removal.warnings) await note(session, `warning: ${warning}`);
  const parts = [
    ...(isCopy ? [`the connector ${sink.name}`] : []),
    ...removal.released,
    "its offsets",
    plural(removal.topics.length, "topic"),
  ];
  await session.print({
    data: { name, ...removal },
    text: () => `Removed the capture ${name}, with ${parts.join(", ")}.`,
  });
}

/** Deletes a sink and its offsets, which would be wrong for the topics of a later copy with this name. */
async function removeSink({ api }: CaptureCall, name: string): Promise<void> {
  await api.call("PUT", `${connectorPath(name)}/stop`);
  await api.call("DELETE", `${connectorPath(name)}/offsets`);
  await api.call("DELETE", connectorPath(name));
}
