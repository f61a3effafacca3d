// The actions of `moldau connect`. Each exported function is one subcommand, which calls the REST API of a Connect worker and
// prints the result.
import { buffer } from "node:stream/consumers";
import { CliError, parseConfigs, plural, type Session, table, usageError } from "@moldau/admin-kit";
import { decodeFile } from "@moldau/base";
import { isCapture, remainingSlotWarning } from "@moldau/extensions";
import { connectorPath } from "@moldau/http-client";
import { Progress } from "./capture/progress";
import { type ConnectorFile, parseConnectorFile } from "./connector-file";
import { optional, problemsOf, runVerification } from "./requests";
import {
  isEqual,
  causeOf,
  errorText,
  failureOf,
  listText,
  type Overview,
  printable,
  problemText,
  type RecordError,
  showText,
  type Status,
  verificationText,
} from "./views";
import { type WorkerApi } from "./worker-api";

export interface Options {
  readonly url?: string;
  readonly name?: string;
  readonly config?: readonly string[];
  readonly replace?: boolean;
  readonly state?: string;
  readonly wait?: boolean;
  readonly onlyFailed?: boolean;
  readonly task?: string;
  readonly repair?: boolean;
  readonly set?: string;
  readonly reset?: boolean;
  readonly stop?: boolean;
  readonly sink?: string;
}

interface Invocation {
  readonly session: Session;
  readonly api: WorkerApi;
  readonly options: Options;
  /** A file, a connector or a class; empty if none was given. */
  readonly argument: string;
  readonly tables: readonly string[];
}

const NOTICE_MS = 10_000;
const POLL_MS = 100;

export async function create(call: Invocation): Promise<void> {
  const { session, api, options } = call;
  const { config, state: stateInFile } = await configOf(call);
  const name = config.name!;
  const state = (options.state ?? stateInFile)?.toUpperCase();
  await checkBeforeStoring(call, config);
  const exists = options.replace && (await api.call<string[]>("GET", "/connectors")).includes(name);
  if (exists) await api.call("PUT", `${connectorPath(name)}/config`, config);
  else {
    await api.call("POST", "/connectors", { name, config, initial_state: state }).catch((error: Error) => {
      throw /already exists/.test(error.message)
        ? new CliError(`${error.message}; pass --replace to change it`)
        : error;
    });
  }
  const done = `${exists ? "Updated" : "Created"} connector ${name}`;
  const status = options.wait ? await settledStatus(call, name) : undefined;
  const failure = status && failureOf(status);
  if (failure) throw new CliError(`${done}, but it has failed: ${causeOf(failure)}`);
  const detail = status ? `: ${status.connector.state}, ${plural(status.tasks.length, "task")}` : "";
  await session.print({ data: status ?? { name }, text: () => `${done}${detail}.` });
}

/** Only validation returns warnings, such as one about a misspelled key, and the key of each error. */
async function checkBeforeStoring({ session, api }: Invocation, config: ConnectorFile["config"]): Promise<void> {
  const { errors, warnings } = await problemsOf(api, config);
  for (const { message } of warnings) await session.terminal.notes.write(`warning: ${printable(message)}\n`);
  if (errors.length > 0) throw new CliError(`the configuration is invalid: ${errors.map(problemText).join(" ")}`);
}

/** The last status, once nothing is starting or when `--timeout` has passed. */
async function settledStatus({ session, api }: Invocation, name: string): Promise<Status | undefined> {
  const { terminal } = session;
  const deadlineMs = terminal.nowMs() + session.settings().timeoutMs;
  for (let noticeMs = terminal.nowMs() + NOTICE_MS; ;) {
    // Kafka responds with 404 until the connector has started.
    const status = await optional(api.call<Status>("GET", `${connectorPath(name)}/status`));
    const entries = status ? [status.connector, ...status.tasks] : [];
    const isStarting = entries.some(({ state }) => state === "UNASSIGNED" || state === "RESTARTING");
    const awaitsTasks = status?.connector.state === "RUNNING" && status.tasks.length === 0;
    const isSettled = status !== undefined && !isStarting && !awaitsTasks;
    if (isSettled || terminal.nowMs() > deadlineMs) return status;
    if (terminal.nowMs() > noticeMs) {
      await terminal.notes.write(`waiting: the tasks of ${printable(name)} are starting\n`);
      noticeMs = Infinity;
    }
    await terminal.sleep(POLL_MS, new AbortController().signal);
  }
}

export async function list({ session, api }: Invocation): Promise<void> {
  const data = await api.call<Record<string, Overview>>(
    "GET",
    "/connectors?expand=status&expand=info&expand=statistics",
  );
  await session.print({ data, text: () => listText(Object.values(data)) });
}

export async function show({ session, api, argument }: Invocation): Promise<void> {
  const path = connectorPath(argument);
  const info = await api.call<Overview["info"]>("GET", path);
  const status = await api.call<Status>("GET", `${path}/status`);
  const data = {
    status,
    info,
    statistics: await optional(api.call<Overview["statistics"]>("GET", `${path}/statistics`)),
  };
  await session.print({ data, text: () => showText(data) });
}

export const pause = (call: Invocation) => act(call, "PUT /pause", "Pausing");
export const resume = (call: Invocation) => act(call, "PUT /resume", "Resuming");
export const stop = (call: Invocation) => act(call, "PUT /stop", "Stopping");

export async function remove(call: Invocation): Promise<void> {
  // The caller may be allowed to delete the connector, but not to see it.
  const config = await call.api
    .call<Record<string, string>>("GET", `${connectorPath(call.argument)}/config`)
    .catch(() => ({}));
  await act(call, "DELETE ", "Deleted");
  const slot = remainingSlotWarning(config);
  const next = isCapture(config) ? "; next time, moldau capture remove does that too" : "";
  if (slot) await call.session.terminal.notes.write(`warning: ${printable(slot)}${next}\n`);
}

export function restart(call: Invocation): Promise<void> {
  const { task, onlyFailed = false } = call.options;
  if (task === undefined) return act(call, `POST /restart?includeTasks=true&onlyFailed=${onlyFailed}`, "Restarting");
  if (!/^\d+$/.test(task)) throw usageError(`--task ${task} is not a whole number`);
  return act(call, `POST /tasks/${task}/restart`, `Restarted task ${task} of`);
}

/** Sends a request without a body. `request` is the method, a space, and the part of the path after the connector's name. */
async function act({ session, api, argument: name }: Invocation, request: string, verb: string): Promise<void> {
  const [method, suffix] = request.split(" ") as [string, string];
  await api.call(method, connectorPath(name) + suffix);
  await session.print({ data: { name }, text: () => `${verb} connector ${name}.` });
}

export async function validate(call: Invocation): Promise<void> {
  const { session, api } = call;
  const { config } = await configOf(call);
  const data = await problemsOf(api, config);
  const lines = [
    ...data.errors.map((error) => `error: ${problemText(error)}`),
    ...data.warnings.map(({ message }) => `warning: ${message}`),
    data.errors.length > 0
      ? `The configuration has ${plural(data.errors.length, "error")}.`
      : "The configuration is valid.",
  ];
  if (data.errors.length > 0) session.exitCode = 1;
  await session.print({ data, text: () => lines.map(printable).join("\n") });
}

export async function dryRun(call: Invocation): Promise<void> {
  const { session, api, argument, options } = call;
  const { config } = await configOf(call);
  const path = connectorPath(config.name!);
  const stored = argument === "" && !config["connector.class"] ? await api.call<object>("GET", `${path}/config`) : {};
  type Result = { records: { topic: string; key: string; value: string }[]; errors: RecordError[] };
  const data = await api.call<Result>(
    "POST",
    `${path}/dry-run`,
    argument === "" && !options.config ? undefined : { ...stored, ...config },
  );
  const lines = [
    ...data.records.map(({ topic, key, value }) => [topic, key, value].map(printable).join("\t")),
    ...data.errors.map((error) => `error: ${errorText(error)}`),
  ];
  if (data.errors.length > 0) session.exitCode = 1;
  await session.print({ data, text: () => lines.join("\n") || "No records arrived." });
}

export async function offsets({ session, api, argument, options }: Invocation): Promise<void> {
  const path = `${connectorPath(argument)}/offsets`;
  if (options.set === undefined && !options.reset)
    return session.terminal.output.write(`${await api.send("GET", path)}\n`);
  const body = options.set === undefined ? undefined : await readInput(session, options.set);
  const response = await api.send(options.reset ? "DELETE" : "PATCH", path, body).catch((error: Error) => {
    throw /must be in the STOPPED state/.test(error.message)
      ? new CliError(`only the offsets of a stopped connector can be changed; run moldau connect stop ${argument}`)
      : error;
  });
  const data = JSON.parse(response) as { message: string };
  await session.print({ data, text: () => data.message });
}

export async function plugins({ session, api, argument }: Invocation): Promise<void> {
  if (argument === "") {
    const data = await api.call<{ class: string; type: string }[]>("GET", "/connector-plugins?connectorsOnly=false");
    return session.print({
      data,
      text: () => table(["TYPE", "CLASS"], data.map((plugin) => [plugin.type, plugin.class]).sort()),
    });
  }
  type Key = { name: string; type: string; required: boolean; default_value: string | null; documentation: string };
  const data = await api.call<Key[]>("GET", `/connector-plugins/${encodeURIComponent(argument)}/config`);
  const describe = ({ name, type, required, default_value, documentation }: Key): string => {
    const defaultRemark = default_value ? `, default ${default_value}` : "";
    const remark = required ? ", required" : defaultRemark;
    return `${name} (${type.toLowerCase()}${remark})${documentation ? `\n    ${documentation}` : ""}`;
  };
  await session.print({ data, text: () => data.map(describe).join("\n") });
}

export async function replay({ session, api, argument }: Invocation): Promise<void> {
  const data = await api
    .withoutTimeout()
    .call<{ replayed: number; failed: number; superseded?: number }>("POST", `${connectorPath(argument)}/replay`);
  if (data.failed > 0) session.exitCode = 1;
  const causes =
    data.failed > 0 ? " Each dead letter has its cause in the header __connect.errors.exception.message." : "";
  const skipped = data.superseded ? ` Skipped ${plural(data.superseded, "record")} that later ones have replaced.` : "";
  await session.print({
    data,
    text: () => `Replayed ${plural(data.replayed, "record")}; ${data.failed} failed again.${causes}${skipped}`,
  });
}

export async function snapshot({ session, api, argument, tables, options }: Invocation): Promise<void> {
  const data = await api.call<object>("POST", `${connectorPath(argument)}/snapshot`, { tables, stop: options.stop });
  const text = options.stop
    ? `Stopping the snapshot of ${tables.join(", ")}.`
    : `Requested a snapshot of ${tables.join(", ")}. It runs while ${argument} streams, and moldau connect show ${argument} has its progress.`;
  await session.print({ data, text: () => text });
}

export async function verify({ session, api, argument, tables: [table], options }: Invocation): Promise<void> {
  const { sink, repair } = options;
  if (repair && sink === undefined)
    throw usageError(`--repair needs --sink; to repair the topic, run moldau connect snapshot ${argument} ${table}`);
  const progress = new Progress(session);
  const data = await runVerification(
    { session, api },
    { connector: argument, route: repair ? "repairs" : "verifications", table: table!, sink },
    (text) => progress.show(text),
  ).finally(() => progress.clear());
  if (data.state === "FAILED") throw new CliError(printable(data.message));
  if (!isEqual(data)) session.exitCode = 1;
  await session.print({ data, text: () => verificationText(data, { connector: argument, name: table!, sink }) });
}

async function configOf({ session, argument: path, options }: Invocation): Promise<ConnectorFile> {
  const file = path === "" ? { config: {} } : await parseConnectorFile(path, await readInput(session, path));
  const config: Record<string, string> = { ...file.config, ...parseConfigs(options.config ?? []) };
  const name = options.name ?? config.name;
  if (!name)
    throw usageError(path === "" ? "name a file, or pass --name" : `${path} has no name; add one, or pass --name`);
  return { ...file, config: { ...config, name } };
}

async function readInput({ terminal }: Session, path: string): Promise<string> {
  return path === "-" ? decodeFile(await buffer(terminal.input.chunks())) : terminal.readFile(path);
}
