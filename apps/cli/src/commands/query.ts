import { decodeFile } from "@moldau/base";
import { type Command, Option } from "commander";
import {
  collect,
  examples,
  parseDatetime,
  parseDuration,
  registryOption,
  type Session,
  usageError,
  wholeNumber,
} from "@moldau/admin-kit";
import type { QueryOptions } from "@moldau/query";
import { startProgress } from "../terminal/progress";

interface Options extends Pick<QueryOptions, "latest" | "valueFormat" | "keyFormat" | "into" | "tempDir" | "registry"> {
  file?: string;
  since?: string;
  until?: string;
  skipInvalid?: boolean;
  memory: number;
}

const COLUMNS = `
Each topic is a table. Its columns are the fields of its values, followed by _key, _partition, _offset, _timestamp, _headers and
_tombstone. The statement is a SELECT in DuckDB's dialect. DuckDB is installed separately: npm install @duckdb/node-api`;

export function query(program: Command, session: Session): void {
  program
    .command("query")
    .description("analyze topics on this machine with DuckDB: joins, subqueries, window functions, CSV and Parquet")
    .argument("[statement]", "a SELECT, DESCRIBE or SUMMARIZE statement")
    .option("-f, --file <file>", "read the statement from this file; - is standard input")
    .option(
      "--since <time>",
      "only records from this time on: 2026-11-21T09:30 (UTC), or a duration before now, such as 2h",
    )
    .option("--until <time>", "only records before this time")
    .option("--latest <topic>", "read this topic as the latest value of each key; may be repeated", collect)
    .option(
      "--value-format <[topic=]format>",
      "auto, schema, json, text, binary, integer, debezium or connect; may be repeated",
      collect,
    )
    .option("--key-format <[topic=]format>", "like --value-format, for keys", collect)
    .option("--skip-invalid", "count records that cannot be decoded in a warning, instead of failing")
    .option("--into <file>", "write the result to a .csv, .tsv, .jsonl or .parquet file")
    .addOption(
      new Option("--memory <megabytes>", "DuckDB's memory limit, beyond which it uses the disk")
        .argParser(wholeNumber("--memory", 128))
        .default(384),
    )
    .option("--temp-dir <dir>", "directory for the decoded records; default: the system's temporary directory")
    .addOption(registryOption())
    .addHelpText("after", COLUMNS)
    .addHelpText(
      "after",
      examples([
        ['moldau query "DESCRIBE orders"', "the columns of a topic"],
        ['moldau query "SELECT item, sum(price) FROM orders GROUP BY ALL" --since 1d', "the last day"],
        ['moldau query "FROM orders o JOIN users u ON u._key = o.user_id" --latest users', "with a compacted topic"],
        ['moldau query "FROM shop.public.orders" --value-format debezium', "a captured table"],
        ['moldau query "FROM shop.page-views" --into views.parquet', "an export"],
        ["moldau query -f report.sql --output json", "one object in each line"],
      ]),
    )
    .action((statement: string | undefined, options: Options) => run(session, statement, options));
}

async function run(session: Session, statement: string | undefined, options: Options): Promise<void> {
  const { terminal } = session;
  const { file, since, until, skipInvalid = false, memory, ...others } = options;
  if ((statement === undefined) === (file === undefined)) throw usageError("pass either a statement or -f");
  const nowMs = terminal.wallMs();
  const timeOf = (option: string, text: string) =>
    /^\d{4}-/.test(text) ? parseDatetime(option, text) : Math.round(nowMs - parseDuration(option, text));
  const sinceMs = since === undefined ? -Infinity : timeOf("--since", since);
  const untilMs = until === undefined ? Infinity : timeOf("--until", until);
  if (sinceMs >= untilMs) throw usageError("--since must be earlier than --until");
  const sql = statement ?? (await readStatement(session, file!));
  // Loaded only here, so that other commands start fast.
  const { runQuery } = await import("@moldau/query");
  await runQuery(session, sql, {
    ...others,
    range: { sinceMs, untilMs },
    skipsInvalid: skipInvalid,
    memoryMb: memory,
    startProgress: (work) => startProgress(terminal.notes, work),
  });
}

async function readStatement({ terminal }: Session, file: string): Promise<string> {
  if (file !== "-") return terminal.readFile(file);
  const chunks: Uint8Array[] = [];
  for await (const chunk of terminal.input.chunks()) chunks.push(chunk);
  return decodeFile(Buffer.concat(chunks));
}
