// `moldau connect copy`. Running it again continues to watch and verify the same connectors.
import { join } from "node:path";
import { parseConfigs, parseDatabaseUrl, plural, type Session, table, usageError } from "@moldau/admin-kit";
import { usesFormerDefault } from "@moldau/base";
import { type CaptureFormat, isCapture } from "@moldau/extensions";
import { connectorPath } from "@moldau/http-client";
import { Progress, type TableProgress } from "../capture/progress";
import { note, runningStatus, untilRead } from "../capture/waiting";
import { runVerification } from "../requests";
import { type Overview, printable, type TableStatus, type Verification } from "../views";
import { ResponseError, WorkerApi } from "../worker-api";
import { ensureConnectors, printedConfigs } from "./connectors";
import { type Config, planCopy, resourceOf } from "./plan";
import { parseTarget } from "./target";

export interface CopyOptions {
  readonly url?: string;
  readonly name?: string;
  readonly table?: readonly string[];
  readonly sourceConfig?: readonly string[];
  readonly sinkConfig?: readonly string[];
  readonly format?: CaptureFormat;
  readonly print?: string | true;
  readonly wait: boolean;
  readonly repair?: boolean;
}

interface Copy {
  readonly session: Session;
  readonly api: WorkerApi;
  readonly source: Config;
  readonly sink: Config;
  readonly repairs: boolean;
}

interface TableResult {
  readonly name: string;
  readonly rows?: Verification["rows"];
  readonly repaired?: Verification["repaired"] | undefined;
  /** Absent if the copy equals the table. */
  readonly problem?: string | undefined;
}

const RETRY_MS = 2000;

export async function copy(
  session: Session,
  urls: Record<"source" | "target", string>,
  options: CopyOptions,
): Promise<void> {
  const { env } = session.terminal;
  const wanted = options.table ?? [];
  const [origin, target] = [parseDatabaseUrl(urls.source, "source", env), parseTarget(urls.target, env)];
  const repairs = options.repair ?? false;
  if (repairs && (target.kind === "files" || options.print !== undefined || !options.wait))
    throw usageError("--repair needs a database as the target, and cannot be combined with --print or --no-wait");
  const plan = planCopy({ source: origin, target, name: options.name, tables: wanted });
  const given = { source: parseConfigs(options.sourceConfig ?? []), sink: parseConfigs(options.sinkConfig ?? []) };
  // Release 0.5 had no targets of files.
  const hasFormerDefaults = target.kind !== "files" && usesFormerDefault("copies", env);
  const wishes = { plan, given, format: options.format, hasFormerDefaults };
  if (options.print !== undefined) {
    const folder = options.print === true ? undefined : options.print;
    return print(session, Object.values(await printedConfigs(session, wishes, { url: options.url, folder })), folder);
  }

  const api = await WorkerApi.of(session, options.url);
  const { source, sink } = await ensureConnectors(session, api, wishes);
  const names = { source: source.name, sink: sink.name };
  const running = `The connectors ${source.name} and ${sink.name} keep the copy up to date.`;
  if (!options.wait) return session.print({ data: names, text: () => running });
  await note(
    session,
    "Waiting until all tables are read. A first snapshot starts when the source's open transactions have ended",
  );
  const { tables: statuses, table_count: count } = await untilRead({ session, api }, source.name, [sink.name]);
  if (count > statuses.length) await note(session, `warning: only ${statuses.length} of ${count} tables are verified`);
  const tables = await verifyAll({ session, api, source, sink, repairs }, statuses);
  for (const name of wanted.filter(
    (each) => !tables.some(({ name }) => `.${name}`.toLowerCase().endsWith(`.${each.toLowerCase()}`)),
  ))
    tables.push({ name, problem: "not copied: The source has no such table." });
  const equal = tables.filter(({ problem }) => problem === undefined).length;
  if (equal < tables.length) session.exitCode = 1;
  const rows = tables.map(({ name, rows, repaired, problem = "equal" }) => [
    printable(name),
    rows && rows.equal + rows.changing,
    printable(problem) +
      (repaired?.written || repaired?.deleted
        ? ` (repaired: ${repaired.written} written, ${repaired.deleted} deleted)`
        : ""),
  ]);
  await session.print({
    data: { ...names, tables },
    text: async () =>
      `${await table(["TABLE", "ROWS", "RESULT"], rows)}\n\nEqual: ${equal} of ${plural(tables.length, "table")}. ${running}`,
  });
}

async function print(session: Session, configs: readonly Config[], folder: string | undefined): Promise<void> {
  const files = await Promise.all(configs.map(resourceOf));
  const isSecret = ([key, value]: [string, string]): boolean => key.endsWith("password") && !value.startsWith("${");
  if (configs.some((config) => Object.entries(config).some(isSecret)))
    await note(
      session,
      "warning: the files contain passwords; before you share them, replace each with a reference such as ${env:NAME}",
    );
  if (folder === undefined) return session.terminal.output.write(files.join("---\n"));
  const paths = configs.map(({ name }) => join(folder, `${name}.yaml`));
  for (const [index, path] of paths.entries()) await session.terminal.saveFile(path, files[index]!);
  await session.print({ data: { files: paths }, text: () => `Wrote ${paths.join(" and ")}.` });
}

async function verifyAll(run: Copy, statuses: readonly TableStatus[]): Promise<TableResult[]> {
  const progress = new Progress(run.session);
  const results: TableResult[] = [];
  const show = (detail?: string): Promise<void> =>
    progress.show(
      statuses.map(({ name }, index): TableProgress => {
        const result = results[index];
        if (result)
          return { name, state: result.problem ? "not equal" : "equal", rows: result.rows?.equal, isDone: true };
        return index === results.length
          ? { name, state: "verifying", detail, isDone: false }
          : { name, state: "waiting", isDone: false };
      }),
    );
  try {
    for (const status of statuses) {
      await show();
      results.push(await verify(run, status, show));
    }
    return results;
  } finally {
    progress.clear();
  }
}

async function verify(
  { session, api, source, sink, repairs }: Copy,
  { name, state, detail }: TableStatus,
  show: (detail: string) => Promise<void>,
): Promise<TableResult> {
  if (state === "SKIPPED") return { name, problem: `not copied: ${detail}` };
  const start = () =>
    runVerification(
      { session, api },
      { connector: source.name, route: repairs ? "repairs" : "copies", table: name, sink: sink.name },
      async (progress) => {
        for (const each of [source, sink]) await runningStatus(api, each.name);
        const written =
          progress.includes(sink.name) &&
          progress.startsWith("Waiting") &&
          (await api.call<Overview["statistics"]>("GET", `${connectorPath(sink.name)}/statistics`))?.records;
        await show(`${progress}${written ? `; it has written ${plural(written, "record")}` : ""}`);
      },
    );
  const result = await whenAdmitted(session, start, show);
  if (result.state === "FAILED") return { name, problem: `not verified: ${result.message}` };
  const { rows, differences, repaired, note: reason } = result;
  const problem = `${rows.different} different, ${rows.missing} missing, ${rows.extra} extra; see moldau connect verify ${source.name} ${name} --sink ${sink.name}`;
  if (differences.length > 0) return { name, rows, repaired, problem: reason ? `${problem}. ${reason}` : problem };
  // The comparison reads only this table's events, and does not see that those of another table replace them.
  return { name, rows, repaired, problem: state === "STALE" && isCapture(source) ? `stale: ${detail}` : undefined };
}

/** The worker runs few verifications at once, and that of an interrupted command lasts for another minute. */
async function whenAdmitted<T>(
  session: Session,
  start: () => Promise<T>,
  show: (detail: string) => Promise<void>,
): Promise<T> {
  for (;;) {
    try {
      return await start();
    } catch (error) {
      if (!(error instanceof ResponseError && error.status === 429)) throw error;
      await show("Waiting for other verifications to end");
      await session.terminal.sleep(RETRY_MS, new AbortController().signal);
    }
  }
}
