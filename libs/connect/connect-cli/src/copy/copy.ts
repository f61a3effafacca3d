// `moldau connect copy` replicates a database into another one, or into files. It creates a change capture source and a sink,
// waits until all tables are read, and compares each table with its copy. Running it again continues to watch and verify the
// same connectors.
import { join } from "node:path";
import { parseConfigs, parseDatabaseUrl, plural, type Session, table, usageError } from "@moldau/admin-kit";
import type { CaptureFormat } from "@moldau/extensions";
import { missingTables, note, untilRead } from "../capture/waiting";
import { printable } from "../views";
import { WorkerApi } from "../worker-api";
import { ensureConnectors, printedConfigs } from "./connectors";
import { type Config, planCopy, resourceOf, warnOfPasswords } from "./plan";
import { parseTarget } from "./target";
import { verifyAll } from "./verification";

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

/** A terminal shows no more tables than this, unless they differ. */
const LISTED_TABLES_MAX = 20;

export async function copy(
  session: Session,
  urls: Record<"source" | "target", string>,
  options: CopyOptions,
): Promise<void> {
  const { env } = session.terminal;
  const wanted = options.table ?? [];
  const origin = parseDatabaseUrl(urls.source, "source", env);
  const target = parseTarget(urls.target, env);
  const repairs = options.repair ?? false;
  const canRepair = target.kind !== "files" && options.print === undefined && options.wait;
  if (repairs && !canRepair)
    throw usageError("--repair needs a database as the target, and cannot be combined with --print or --no-wait");
  const plan = planCopy({ source: origin, target, name: options.name, tables: wanted });
  const given = { source: parseConfigs(options.sourceConfig ?? []), sink: parseConfigs(options.sinkConfig ?? []) };
  const wishes = { plan, given, format: options.format };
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
  for (const name of missingTables(wanted, statuses))
    tables.push({ name, problem: "not copied: The source has no such table." });
  const equal = tables.filter(({ problem }) => problem === undefined).length;
  if (equal < tables.length) session.exitCode = 1;
  const listsAll = !session.terminal.output.isTerminal || tables.length <= LISTED_TABLES_MAX;
  const listed = tables.filter(
    ({ problem, repaired }) => listsAll || problem || repaired?.written || repaired?.deleted,
  );
  const rows = listed.map(({ name, rows, repaired, problem = "equal" }) => [
    printable(name),
    rows && rows.equal + rows.changing,
    printable(problem) +
      (repaired?.written || repaired?.deleted
        ? ` (repaired: ${repaired.written} written, ${repaired.deleted} deleted)`
        : ""),
  ]);
  await session.print({
    data: { ...names, tables },
    async text() {
      const summary = `Equal: ${equal} of ${plural(tables.length, "table")}. ${running}`;
      return listsAll || rows.length > 0 ? `${await table(["TABLE", "ROWS", "RESULT"], rows)}\n\n${summary}` : summary;
    },
  });
}

async function print(session: Session, configs: readonly Config[], folder: string | undefined): Promise<void> {
  const files = await Promise.all(configs.map(resourceOf));
  await warnOfPasswords(session, configs);
  if (folder === undefined) return session.terminal.output.write(files.join("---\n"));
  const paths = configs.map(({ name }) => join(folder, `${name}.yaml`));
  for (const [index, path] of paths.entries()) await session.terminal.saveFile(path, files[index]!);
  await session.print({ data: { files: paths }, text: () => `Wrote ${paths.join(" and ")}.` });
}
