// The actions of `moldau view-copy`. A copy of views is a sink connector, with the copy's name, that keeps a PostgreSQL table
// equal to each of some views of Moldau's SQL server.
import { CliError, fields, parseConfigs, plural, type Session, table, usageError } from "@moldau/admin-kit";
import { isViewCopy } from "@moldau/extensions";
import { connectorPath } from "@moldau/http-client";
import { configOf, differingKey } from "../capture/actions";
import { note, untilRead } from "../capture/waiting";
import { type Config, resourceOf, warnOfPasswords } from "../copy/plan";
import { problemsOf } from "../requests";
import { causeOf, failureOf, type Overview, printable, problemText, type TableStatus } from "../views";
import { ResponseError, WorkerApi } from "../worker-api";
import { planViewCopy, targetKeysOf, viewListOf, type Wishes } from "./plan";

export interface ViewCopyOptions extends Wishes {
  readonly url?: string;
  readonly target?: string;
  readonly wait?: boolean;
  readonly force?: boolean;
}

export interface ViewCopyCall {
  readonly session: Session;
  readonly options: ViewCopyOptions;
  readonly name: string;
  readonly targetUrl: string | undefined;
}

/** The words for a table's state. The worker reports it with the same values as for a change capture source. */
const STATES: Readonly<Record<string, string>> = { IN_SYNC: "current", SNAPSHOTTING: "loading", STALE: "waiting" };
const WORST_FIRST = ["waiting", "loading", "outdated", "current"];

/** A table that is in sync has a `detail` only if its view has a warning, and then counts as outdated. */
const tableStateOf = ({ state, detail }: TableStatus) => (state === "IN_SYNC" && detail ? "outdated" : STATES[state]);

const workerOf = ({ session, options }: ViewCopyCall) => WorkerApi.of(session, options.url);
const viewsOf = (config: Readonly<Record<string, string>>): string[] => config.views?.split(",") ?? [];

/** Running it again waits for the same copy. */
export async function create(call: ViewCopyCall): Promise<void> {
  const { session, options, name } = call;
  const config = await planViewCopy(session, { name, targetUrl: call.targetUrl! }, options);
  if (options.print) {
    await warnOfPasswords(session, [config]);
    return session.terminal.output.write(await resourceOf(config));
  }
  const api = await workerOf(call);
  const stored = await configOf(api, name);
  const other = stored && differingKey(stored, config);
  if (other)
    throw new CliError(
      `the connector ${name} exists with another value of ${other}; choose another name, or use moldau view-copy alter`,
    );
  if (!stored) await store(session, api, config);
  await report(call, api, `The connector ${name} keeps the tables in the schema ${config.schema} up to date.`);
}

export async function alter(call: ViewCopyCall): Promise<void> {
  const { session, options, name, targetUrl } = call;
  if (!options.view && !options.config && targetUrl === undefined)
    throw usageError("pass --view, --target or --config");
  const api = await workerOf(call);
  const changed = {
    ...(await find(api, name)),
    ...(targetUrl !== undefined && targetKeysOf(session, targetUrl)),
    ...(options.view && { views: viewListOf(options.view) }),
    ...parseConfigs(options.config ?? []),
  };
  await store(session, api, {
    ...Object.fromEntries(Object.entries(changed).filter(([, value]) => value !== "")),
    name,
  });
  await report(call, api, `Changed the copy ${name}.`);
}

export async function list(call: ViewCopyCall): Promise<void> {
  const copies = await overviews(await workerOf(call));
  const rows = copies.map((copy) => [
    copy.status.name,
    stateOf(copy),
    printable(placeOf(copy)),
    viewsOf(copy.info.config).length,
    lagOf(copy),
  ]);
  await call.session.print({ data: copies, text: () => table(["NAME", "STATE", "TARGET", "VIEWS", "LAG"], rows) });
}

export async function show(call: ViewCopyCall): Promise<void> {
  const { session, name } = call;
  const copy = (await overviews(await workerOf(call))).find(({ status }) => status.name === name);
  if (copy === undefined) throw unknownCopy(name);
  const failure = failureOf(copy.status);
  const summary = fields([
    ["Name", name],
    ["State", failure ? `failed: ${causeOf(failure)}` : stateOf(copy)],
    ["Target", printable(placeOf(copy))],
    ["SQL server", printable(copy.info.config["sql.server.url"] ?? "")],
    ["Lag", lagOf(copy)],
  ]);
  const tables = isRunning(copy) ? copy.status.tables : undefined;
  await session.print({
    data: copy,
    text: async () => (tables ? `${summary}\n\n${await tablesText(tables)}` : summary),
  });
}

export async function resync(call: ViewCopyCall): Promise<void> {
  const { session, name } = call;
  const api = await workerOf(call);
  const path = connectorPath((await find(api, name)).name!);
  await api.call("PUT", `${path}/stop`);
  await api.call("DELETE", `${path}/offsets`).finally(() => api.call("PUT", `${path}/resume`));
  await session.print({
    data: { name },
    text: () => `The tables are being loaded again; see moldau view-copy show ${name}.`,
  });
}

export async function remove(call: ViewCopyCall): Promise<void> {
  const { session, options, name } = call;
  const api = await workerOf(call);
  const path = connectorPath((await find(api, name)).name!);
  await api.call("PUT", `${path}/stop`);
  await api.call("DELETE", `${path}/offsets`).catch(async (error: unknown) => {
    if (!(error instanceof ResponseError)) throw error;
    if (!options.force)
      throw new CliError(
        `${error.message} The copy is stopped. Run this command again, or pass --force if its database is gone.`,
      );
    await note(session, `warning: the table moldau_view_offsets still lists this copy. ${error.message}`);
  });
  await api.call("DELETE", path);
  await session.print({
    data: { name },
    text: () => `Removed the copy ${name}. Its tables stay, and no longer change.`,
  });
}

async function find(api: WorkerApi, name: string): Promise<Readonly<Record<string, string>>> {
  const config = await configOf(api, name);
  if (config === undefined || !isViewCopy(config["connector.class"])) throw unknownCopy(name);
  return { ...config, name };
}

function unknownCopy(name: string): CliError {
  return new CliError(`there is no copy of views named ${name}; see moldau view-copy list`);
}

async function store(session: Session, api: WorkerApi, config: Config): Promise<void> {
  const { errors, warnings } = await problemsOf(api, config);
  for (const { message } of warnings) await note(session, `warning: ${message}`);
  if (errors.length > 0) throw new CliError(`the views cannot be copied: ${errors.map(problemText).join(" ")}`);
  await api.call("PUT", `${connectorPath(config.name)}/config`, config);
}

/** Waits until the tables are loaded, unless `--no-wait` is given. */
async function report({ session, options, name }: ViewCopyCall, api: WorkerApi, done: string): Promise<void> {
  if (!options.wait) return session.print({ data: { name }, text: () => done });
  const { tables } = await untilRead({ session, api }, name);
  const current = tables.filter((each) => tableStateOf(each) === "current").length;
  if (tables.some(({ state }) => state !== "IN_SYNC")) session.exitCode = 1;
  const summary = `Current: ${current} of ${plural(tables.length, "table")}. ${done}`;
  await session.print({ data: { name, tables }, text: async () => `${await tablesText(tables)}\n\n${summary}` });
}

async function overviews(api: WorkerApi): Promise<Overview[]> {
  const all = await api.call<Record<string, Overview>>(
    "GET",
    "/connectors?expand=status&expand=info&expand=statistics",
  );
  return Object.values(all).filter(({ info }) => isViewCopy(info.config["connector.class"]));
}

const isRunning = ({ status }: Overview): boolean => !failureOf(status) && status.connector.state === "RUNNING";

function stateOf(copy: Overview): string {
  const { connector, tables = [] } = copy.status;
  if (!isRunning(copy)) return (failureOf(copy.status) ?? connector).state.toLowerCase();
  return WORST_FIRST.find((state) => tables.some((each) => tableStateOf(each) === state)) ?? "starting";
}

/** Describes the target database without the parameters of its URL, which can contain a password. */
function placeOf({ info: { config } }: Overview): string {
  const database = config["connection.url"]?.replace(/^jdbc:postgresql:\/\/|\?.*/g, "");
  return `${database}, schema ${config.schema ?? "moldau_views"}`;
}

function lagOf({ statistics }: Overview): string | undefined {
  return typeof statistics?.lag_seconds === "number" ? `${statistics.lag_seconds.toFixed(1)} s` : undefined;
}

function tablesText(tables: readonly TableStatus[]): Promise<string> {
  const rows = tables.map((each) => [printable(each.name), tableStateOf(each), each.detail && printable(each.detail)]);
  return table(["TABLE", "STATE", "DETAIL"], rows);
}
