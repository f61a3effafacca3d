// `moldau connect copy`. Running it again continues to watch and verify the same connectors.
import { join } from "node:path";
import { CliError, parseConfigs, plural, type Session, table } from "@moldau/admin-kit";
import { connectorPath } from "@moldau/http-client";
import { optional, problemsOf, runVerification } from "../requests";
import {
  causeOf,
  failureOf,
  type Overview,
  printable,
  problemText,
  stateText,
  type Status,
  type TableStatus,
  type Verification,
} from "../views";
import { ResponseError, WorkerApi } from "../worker-api";
import { parseDatabaseUrl } from "./database-url";
import { type Config, planCopy, resourceOf } from "./plan";

export interface CopyOptions {
  readonly url?: string;
  readonly name?: string;
  readonly table?: readonly string[];
  readonly sourceConfig?: readonly string[];
  readonly sinkConfig?: readonly string[];
  readonly print?: string | true;
  readonly wait: boolean;
}

interface Copy {
  readonly session: Session;
  readonly api: WorkerApi;
  readonly source: Config;
  readonly sink: Config;
}

interface TableResult {
  readonly name: string;
  readonly rows?: Verification["rows"];
  /** Absent if the copy equals the table. */
  readonly problem?: string | undefined;
}

const POLL_MS = 500;
const PROGRESS_MS = 2000;

export async function copy(
  session: Session,
  urls: Record<"source" | "target", string>,
  options: CopyOptions,
): Promise<void> {
  const { env } = session.terminal;
  const wanted = options.table ?? [];
  const plan = planCopy({
    source: parseDatabaseUrl(urls.source, "source", env),
    target: parseDatabaseUrl(urls.target, "target", env),
    name: options.name,
    tables: wanted,
  });
  const source = { ...plan.source, ...parseConfigs(options.sourceConfig ?? []) };
  const sink = { ...plan.sink, ...parseConfigs(options.sinkConfig ?? []) };
  if (options.print !== undefined) return print(session, [source, sink], options.print);

  const run = { session, api: await WorkerApi.of(session, options.url), source, sink };
  await create(run);
  const names = { source: source.name, sink: sink.name };
  const running = `The connectors ${source.name} and ${sink.name} keep the copy up to date.`;
  if (!options.wait) return session.print({ data: names, text: () => running });
  const tables: TableResult[] = [];
  for (const status of await untilRead(run)) tables.push(await verify(run, status));
  for (const name of wanted.filter(
    (each) => !tables.some(({ name }) => `.${name}`.toLowerCase().endsWith(`.${each.toLowerCase()}`)),
  ))
    tables.push({ name, problem: "not copied: The source has no such table." });
  const equal = tables.filter(({ problem }) => problem === undefined).length;
  if (equal < tables.length) session.exitCode = 1;
  const rows = tables.map(({ name, rows, problem = "equal" }) => [
    printable(name),
    rows && rows.equal + rows.changing,
    printable(problem),
  ]);
  await session.print({
    data: { ...names, tables },
    text: async () =>
      `${await table(["TABLE", "ROWS", "RESULT"], rows)}\n\nEqual: ${equal} of ${plural(tables.length, "table")}. ${running}`,
  });
}

function note({ terminal }: Session, text: string): Promise<unknown> {
  return terminal.notes.write(`${printable(text)}\n`);
}

async function print(session: Session, configs: readonly Config[], folder: string | true): Promise<void> {
  const files = await Promise.all(configs.map(resourceOf));
  const isSecret = ([key, value]: [string, string]): boolean => key.endsWith("password") && !value.startsWith("${");
  if (configs.some((config) => Object.entries(config).some(isSecret)))
    await note(
      session,
      "warning: the files contain passwords; before you share them, replace each with a reference such as ${env:NAME}",
    );
  if (folder === true) return session.terminal.output.write(files.join("---\n"));
  const paths = configs.map(({ name }) => join(folder, `${name}.yaml`));
  for (const [index, path] of paths.entries()) await session.terminal.saveFile(path, files[index]!);
  await session.print({ data: { files: paths }, text: () => `Wrote ${paths.join(" and ")}.` });
}

/** Nothing is created unless both databases pass their checks. */
async function create({ session, api, source, sink }: Copy): Promise<void> {
  const missing: Config[] = [];
  const problems: string[] = [];
  for (const [side, config] of Object.entries({ source, target: sink })) {
    const stored = await optional(api.call<Config>("GET", `${connectorPath(config.name)}/config`));
    const other =
      stored &&
      Object.keys({ ...stored, ...config }).find(
        (key) => stored[key] !== config[key] && !stored[key]?.includes("[hidden]"),
      );
    if (other)
      throw new CliError(
        `the connector ${config.name} exists with another ${other}; pass --name for a second copy, or change it with --print and moldau apply`,
      );
    if (stored) continue;
    await note(session, `Checking the ${side}`);
    const { errors, warnings } = await problemsOf(api, config);
    // The source has yet to create the topics.
    for (const { message } of warnings.filter((each) => !each.message.includes("topics.regex")))
      await note(session, `warning: ${message}`);
    if (errors.length > 0) problems.push(`the ${side} cannot be used: ${errors.map(problemText).join(" ")}`);
    missing.push(config);
  }
  if (problems.length > 0) throw new CliError(problems.join(" Also, "));
  for (const config of missing) {
    await api.call("POST", "/connectors", { name: config.name, config });
    await note(session, `Created connector ${config.name}`);
  }
}

/** @throws CliError if the connector will make no progress */
async function runningStatus(api: WorkerApi, { name }: Config): Promise<Status> {
  const status = await optional(api.call<Status>("GET", `${connectorPath(name)}/status`));
  const failure = status && failureOf(status);
  if (failure)
    throw new CliError(`the connector ${name} has failed: ${causeOf(failure)} Fix that, and run this command again.`);
  if (status === undefined) throw new CliError(`the connector ${name} was deleted`);
  if (/PAUSED|STOPPED/.test(status.connector.state))
    throw new CliError(`the connector ${name} is not running; run moldau connect resume ${name}`);
  return status;
}

/** Prints each change of a table's state, and the rows of those that are being read. */
async function untilRead({ session, api, source, sink }: Copy): Promise<readonly TableStatus[]> {
  const { terminal } = session;
  const shown = new Map<string, TableStatus & { atMs: number }>();
  await note(session, "Waiting for the snapshot, which starts when the source's open transactions have ended");
  for (;;) {
    // Only the leader knows of a new connector at once.
    await terminal.sleep(POLL_MS, new AbortController().signal);
    await runningStatus(api, sink);
    const { tables, table_count: count = 0 } = await runningStatus(api, source);
    for (const status of tables ?? []) {
      const { name, state, rows } = status;
      const last = shown.get(name);
      if (last?.state === state && (last.rows === rows || terminal.nowMs() - last.atMs < PROGRESS_MS)) continue;
      shown.set(name, { ...status, atMs: terminal.nowMs() });
      await note(session, `${name}: ${stateText(state)}${rows ? `, ${plural(rows, "row")}` : ""}`);
    }
    if (tables?.every(({ state }) => /IN_SYNC|STALE|SKIPPED/.test(state))) {
      if (count > tables.length) await note(session, `warning: only ${tables.length} of ${count} tables are verified`);
      return tables;
    }
  }
}

async function verify(
  { session, api, source, sink }: Copy,
  { name, state, detail }: TableStatus,
): Promise<TableResult> {
  if (state === "SKIPPED") return { name, problem: `not copied: ${detail}` };
  let shown = "";
  await note(session, `${name}: verifying`);
  const start = () =>
    runVerification(
      { session, api },
      { connector: source.name, table: name, sink: sink.name, isCopy: true },
      async (progress) => {
        for (const each of [source, sink]) await runningStatus(api, each);
        const written =
          progress.includes(sink.name) &&
          progress.startsWith("Waiting") &&
          (await api.call<Overview["statistics"]>("GET", `${connectorPath(sink.name)}/statistics`))?.records;
        const text = `${name}: ${progress}${written ? `; it has written ${plural(written, "record")}` : ""}`;
        if (text !== shown) await note(session, (shown = text));
      },
    );
  const result = await whenAdmitted(session, start);
  if (result.state === "FAILED") return { name, problem: `not verified: ${result.message}` };
  const { rows, differences } = result;
  const problem = `${rows.different} different, ${rows.missing} missing, ${rows.extra} extra; see moldau connect verify ${source.name} ${name} --sink ${sink.name}`;
  return { name, rows, problem: differences.length > 0 ? problem : undefined };
}

/** The worker runs few verifications at once, and that of an interrupted command lasts for another minute. */
async function whenAdmitted<T>(session: Session, start: () => Promise<T>): Promise<T> {
  for (let isFirst = true; ; isFirst = false) {
    try {
      return await start();
    } catch (error) {
      if (!(error instanceof ResponseError && error.status === 429)) throw error;
      if (isFirst) await note(session, "Waiting for other verifications to end");
      await session.terminal.sleep(PROGRESS_MS, new AbortController().signal);
    }
  }
}
