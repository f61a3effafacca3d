// Runs the statement of `moldau query`, and prints its result or saves it as a file. DuckDB writes every result to a file
// first. So a statement that fails late prints no partial result, and a slow reader of the output holds no memory.
import { createReadStream } from "node:fs";
import { extname } from "node:path";
import {
  type OutputFormat,
  plural,
  printable,
  type Session,
  splitLines,
  TextTable,
  usageError,
} from "@moldau/admin-kit";
import type { StartProgress } from "../options";
import { type Database, quoteName, quoteText } from "./database";

const FILE_FORMATS: Readonly<Record<string, string>> = {
  ".csv": "FORMAT csv, HEADER",
  ".tsv": "FORMAT csv, HEADER, DELIMITER '\t'",
  ".jsonl": "FORMAT json",
  ".parquet": "FORMAT parquet, COMPRESSION zstd",
};
/**
 * The size of a row group ranges from one vector to DuckDB's default. The bytes include the copies of the reader, the
 * writer and other threads.
 */
const ROW_GROUP = { min: 2048, max: 122_880, bytesPerValue: 256 };
const DICTIONARY_BYTES_MAX = 2 ** 20;
/** The first batch decides the widths of the columns. */
const BATCH_ROWS_MAX = 1000;
const BATCH_LENGTH_MAX = 4 * 1024 * 1024;
const NUMERIC = /^(?:U?(?:TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL\(.*\))$/;

export interface Result {
  readonly database: Database;
  readonly sql: string;
  readonly memoryMb: number;
  readonly startProgress: StartProgress;
}

/** DuckDB's options for writing a file with this name. @throws CliError */
export function fileFormatOf(path: string): string {
  const format = FILE_FORMATS[extname(path).toLowerCase()];
  if (format === undefined)
    throw usageError(`--into ${path}: the name must end in ${Object.keys(FILE_FORMATS).join(", ")}`);
  return format;
}

/** Returns the number of rows. */
export async function writeResult(result: Result, path: string, format: string): Promise<number> {
  const described = await columnsOf(result);
  const columns = described.map(({ name, type }) => {
    // The sum of integers is a HUGEINT, which DuckDB writes to Parquet as a double.
    const exact = format.includes("parquet") ? type.replace(/\bU?HUGEINT(?=[,)[]|$)/g, "DECIMAL(38, 0)") : type;
    return exact === type ? quoteName(name) : `CAST(${quoteName(name)} AS ${exact}) AS ${quoteName(name)}`;
  });
  const options = format.includes("parquet") ? `${format}, ${bufferLimits(described, result)}` : format;
  return copy(result, columns.join(", "), path, options);
}

/** DuckDB holds whole row groups in memory, in which a NULL takes as much space as a value, and reserves a dictionary for each string field. */
function bufferLimits(columns: readonly Column[], { memoryMb }: Result): string {
  const fieldCount = columns.reduce((count, { type }) => count + type.split(", ").length, 0);
  const bytesPerField = (memoryMb * 2 ** 20) / fieldCount;
  const rows = Math.max(ROW_GROUP.min, Math.min(ROW_GROUP.max, Math.floor(bytesPerField / ROW_GROUP.bytesPerValue)));
  const dictionaryBytes = Math.min(DICTIONARY_BYTES_MAX, Math.ceil(bytesPerField / 32));
  return `ROW_GROUP_SIZE ${rows}, STRING_DICTIONARY_PAGE_SIZE_LIMIT ${dictionaryBytes}`;
}

/** `path` is a temporary file. */
export async function printResult(result: Result, path: string, session: Session, signal: AbortSignal): Promise<void> {
  const { output } = session.terminal;
  const style = session.settings().output;
  const columns = await columnsOf(result);
  const cells = `[${columns.map(({ name }) => `${quoteName(name)}::VARCHAR`).join(", ")}] AS cells`;
  const count = await copy(result, style === "table" ? cells : "*", path, "FORMAT json");
  const print = printerOf(style, columns, count);
  let batch = [] as string[];
  let length = 0;
  for await (const bytes of splitLines(createReadStream(path), Buffer.from("\n"), { maxBytes: Infinity })) {
    length += bytes.length;
    batch.push((bytes as Buffer).toString());
    if (batch.length < BATCH_ROWS_MAX && length < BATCH_LENGTH_MAX) continue;
    await output.write(print(batch));
    [batch, length] = [[], 0];
    signal.throwIfAborted();
    if (output.gone.aborted) return;
  }
  await output.write(print(batch));
  if (output.isTerminal) await session.note(`(${plural(count, "row")})`);
}

interface Column {
  readonly name: string;
  readonly type: string;
}

function fromOf({ sql }: Result): string {
  return `FROM query(${quoteText(sql)})`;
}

async function columnsOf(result: Result): Promise<Column[]> {
  // DESCRIBE gives a subquery's repeated names the same suffixes as a query on it does.
  const rows = (await result.database.rows(`DESCRIBE SELECT * FROM (${fromOf(result)})`)) as [string, string][];
  return rows.map(([name, type]) => ({ name, type }));
}

async function copy(result: Result, select: string, path: string, format: string): Promise<number> {
  const progress = await result.startProgress({ what: "query", total: 100, unit: "percent" });
  try {
    const sql = `COPY (SELECT ${select} FROM (${fromOf(result)})) TO ${quoteText(path)} (${format}, USE_TMP_FILE false)`;
    const [[count]] = (await result.database.rows(sql, (percent) => progress.update(percent))) as [[string]];
    return Number(count);
  } finally {
    progress.stop();
  }
}

/** Returns a function that formats a batch of the file's JSON lines. A table's head is printed with the first batch. */
function printerOf(
  style: OutputFormat,
  columns: readonly Column[],
  count: number,
): (lines: readonly string[]) => string {
  if (style === "json") return (lines) => lines.map((line) => `${strictJson(line)}\n`).join("");
  // JSON is YAML's flow style, and keeps every digit.
  if (style === "yaml")
    return (lines) => (count === 0 ? "[]\n" : lines.map((line) => `- ${strictJson(line)}\n`).join(""));
  const table = new TextTable(
    columns.map(({ name }) => printable(name)),
    columns.map(({ type }) => NUMERIC.test(type)),
  );
  const head = [table.head];
  return (lines) => {
    const rows = lines.map((line) =>
      (JSON.parse(line) as { cells: (string | null)[] }).cells.map((cell) => printable(cell ?? "null")),
    );
    table.fit(rows);
    return [...head.splice(0), ...rows].map((row) => `${table.line(row)}\n`).join("");
  };
}

/** DuckDB prints NaN and the infinities without quotes, which JSON parsers reject. */
function strictJson(line: string): string {
  if (!/NaN|Infinity/.test(line)) return line;
  return line.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|(-?(?:NaN|Infinity))/g, (all, word?: string) =>
    word ? `"${word}"` : all,
  );
}
