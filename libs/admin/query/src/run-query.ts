// `moldau query` runs a SQL statement on topics with an embedded DuckDB. It finds the topics in the statement, decodes each
// into a temporary JSON file (spools it), defines a view over each file, and lets DuckDB run the statement.
import { rename } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import {
  CliError,
  isCliError,
  plural,
  printable,
  registryOf,
  type Session,
  usageError,
  warnOfIncidents,
} from "@moldau/admin-kit";
import { nearestName } from "@moldau/base";
import { Database } from "./duckdb/database";
import { findDuckDb } from "./duckdb/find-duckdb";
import { fileFormatOf, printResult, writeResult } from "./duckdb/results";
import { analyze, type Statement } from "./duckdb/statement";
import { HEADER_MACRO, viewOf } from "./duckdb/topic-view";
import { oldVersionsWarning } from "./old-versions";
import { planTopics, type QueryOptions } from "./options";
import { spansOf } from "./records/read-topic";
import { spoolTopic } from "./records/spool-topic";
import { TemporaryDirectories } from "./temporary-directories";

interface Run {
  readonly session: Session;
  readonly options: QueryOptions;
  readonly database: Database;
  readonly directory: string;
  readonly signal: AbortSignal;
  readonly warn: (message: string) => void;
}

/** Prints the result, or writes it to the file of `options.into`. An interruption sets exit status 130. */
export async function runQuery(session: Session, sql: string, options: QueryOptions): Promise<void> {
  const { into, memoryMb, startProgress } = options;
  const target = into === undefined ? undefined : { path: into, format: fileFormatOf(into) };
  if (target && session.settings().output !== "table")
    throw usageError("the name of --into chooses the format; omit --output");
  const duckDb = findDuckDb();
  const signal = session.terminal.interrupted();
  const warnings: string[] = [];
  const temporary = new TemporaryDirectories();
  let database: Database | undefined;
  try {
    const directory = temporary.create(options.tempDir ?? tmpdir(), "--temp-dir");
    // A rename within one file system replaces the target only with a complete result.
    const draft = join(target ? temporary.create(dirname(target.path), "--into") : directory, "result");
    database = await Database.open(duckDb, { memoryMb, spillDirectory: join(directory, "spill"), signal });
    const warn = (message: string) => void warnings.push(message);
    const statement = await defineTopics(sql, { session, options, database, directory, signal, warn });
    const result = { database, sql: statement.sql, memoryMb, startProgress };
    if (target) {
      const count = await writeResult(result, draft, target.format);
      await rename(draft, target.path);
      await session.note(`wrote ${plural(count, "row")} to ${target.path}`);
    } else await printResult(result, draft, session, signal);
  } catch (error) {
    if (signal.aborted) session.exitCode = 130;
    else if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
    else throw new CliError("the disk has no room for the decoded records; narrow the time range, or pass --temp-dir");
  } finally {
    database?.close();
    temporary.remove();
    for (const warning of new Set(warnings)) await session.terminal.notes.write(`warning: ${printable(warning)}\n`);
  }
}

async function defineTopics(
  sql: string,
  { session, options, database, directory, signal, warn }: Run,
): Promise<Statement> {
  return session.withAdmin(async (admin) => {
    const topics = (await admin.listTopics()).map(({ name }) => name);
    const statement = await analyze(database, sql, topics);
    await requireTables(statement, topics, database);
    await warnOfIncidents(session, admin, statement.topics);
    const plans = planTopics(statement.topics, options);
    const registry = await registryOf(session, options);
    // Closing the clients ends the requests that wait for an unavailable broker.
    const abandon = () => {
      registry.close();
      void admin.close();
    };
    signal.addEventListener("abort", abandon);
    try {
      const { timeoutMs } = session.settings();
      const context = { admin, registry, signal, timeoutMs, warn, startProgress: options.startProgress };
      // All topics end at about the same moment, however long the first one takes.
      const spans = await Promise.all(plans.map(({ topic, range }) => spansOf(topic, range, context)));
      for (const [index, plan] of plans.entries()) {
        const spool = await spoolTopic(plan, spans[index]!, join(directory, `${index}.jsonl`), context);
        const warnOfField = (path: readonly string[], problem: string) =>
          statement.mayUse(path[0]!) ? warn(`the field ${path.join(".")} of ${plan.topic} ${problem}`) : undefined;
        await database.rows(viewOf(plan, spool, warnOfField));
        const warning = await oldVersionsWarning(plan, spool, admin, database);
        if (warning) warn(warning);
      }
    } finally {
      signal.removeEventListener("abort", abandon);
      registry.close();
    }
    await database.rows(HEADER_MACRO);
    await database.check(statement.sql);
    return statement;
  });
}

/** Reports a mistyped topic before the other topics are read. */
async function requireTables({ otherTables }: Statement, topics: readonly string[], database: Database): Promise<void> {
  for (const { name, sql } of otherTables) {
    await database.check(`FROM ${sql}`).catch((error: unknown) => {
      if (!isCliError(error) || !/^(?:Catalog|Binder) Error/.test(error.message)) throw error;
      const near = nearestName(name, topics);
      throw new CliError(
        `topic ${name} does not exist, or this user may not see it; ${near ? `did you mean ${near}?` : "see moldau topic list"}`,
      );
    });
  }
}
