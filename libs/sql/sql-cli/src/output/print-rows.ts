// Prints the rows of a query as they arrive.
import { type Output, plural, printable, type Session, TextTable } from "@moldau/admin-kit";
import { type Json, type JsonObject, printJson } from "@moldau/schema-language";
import { type Query, tokensOf } from "@moldau/sql";
import { parseItem, type QueryResponse } from "../sql-client";
import { LiveTable } from "./live-table";

interface ResultRow {
  readonly values: readonly Json[];
  readonly isTombstone: boolean;
}

interface Column {
  readonly name: string;
  readonly isNumeric: boolean;
}

interface Printer {
  print(rows: readonly ResultRow[]): Promise<void> | void;
  end?(): Promise<void> | void;
  /** Whether it redraws its lines, so that nothing else may be printed before its end. */
  readonly isLive?: boolean;
}

/**
 * Prints a query's result as JSON lines or as a table. On a terminal, a result whose rows are updated by key is redrawn in
 * place.
 */
export async function printRows({ batches, keyColumns }: QueryResponse, query: Query, session: Session): Promise<void> {
  const { output } = session.terminal;
  const printerOf = (columns: readonly Column[]): Printer => {
    if (session.settings().output === "json") return jsonPrinter(columns, output);
    const table = new TextTable(
      columns.map(({ name }) => printable(name)),
      columns.map(({ isNumeric }) => isNumeric),
    );
    return keyColumns && output.isTerminal ? livePrinter(table, keyColumns, output) : tablePrinter(table, output);
  };
  let printer: Printer | undefined;
  let count = 0;
  const warnings: string[] = [];
  const printWarnings = async (): Promise<void> => {
    for (const warning of warnings.splice(0)) await session.terminal.notes.write(`warning: ${printable(warning)}\n`);
  };
  if (query.emit && query.limit === undefined) await session.note("Press Ctrl-C to end the query.");
  try {
    for await (const lines of batches) {
      const rows: ResultRow[] = [];
      try {
        for (const line of lines) {
          const item = parseItem(line);
          const [header, row] = [item.get("header"), item.get("row")] as (JsonObject | undefined)[];
          if (item.has("warning")) warnings.push(item.get("warning") as string);
          if (header) printer = printerOf(columnsOf(header.get("schema") as string));
          if (row) rows.push({ values: row.get("columns") as Json[], isTombstone: row.get("tombstone") === true });
        }
      } finally {
        count += rows.length;
        await printer?.print(rows);
        if (query.emit && !printer?.isLive) await printWarnings();
      }
    }
  } finally {
    await printer?.end?.();
    await printWarnings();
  }
  if (output.isTerminal && !keyColumns) await session.note(`(${plural(count, "row")})`);
}

/** Reads a schema such as "`ID` STRING KEY, `PRICE` DECIMAL(4, 2)". */
export function columnsOf(schema: string): Column[] {
  const columns: Column[] = [];
  const texts = [...tokensOf(schema)].map(({ start, end }) => schema.slice(start, end));
  let depth = 0;
  texts.forEach((text, index) => {
    if (depth === 0 && (index === 0 || texts[index - 1] === ",")) {
      const name = text.replace(/^`|`$/g, "").replaceAll("``", "`");
      columns.push({ name, isNumeric: /^(?:INTEGER|BIGINT|DOUBLE|DECIMAL)$/.test(texts[index + 1] ?? "") });
    }
    if (text === "<" || text === "(") depth++;
    else if (text === ">" || text === ")") depth--;
  });
  return columns;
}

/** One object in each line. A deleted row has its key columns and `"@tombstone": true`. */
function jsonPrinter(columns: readonly Column[], output: Output): Printer {
  const labels = columns.map(({ name }) => `${JSON.stringify(name)}:`);
  const lineOf = ({ values, isTombstone }: ResultRow): string =>
    `{${values.map((value, index) => labels[index] + printJson(value)).join(",")}${isTombstone ? ',"@tombstone":true' : ""}}\n`;
  return { print: (rows) => output.write(rows.map(lineOf).join("")) };
}

/** The header waits for the first rows, which determine the widths. */
function tablePrinter(table: TextTable, output: Output): Printer {
  let head: (readonly string[])[] = [table.head];
  const write = (rows: readonly (readonly string[])[]): Promise<void> => {
    const lines = [...head, ...rows].map((row) => `${table.line(row)}\n`);
    head = [];
    return output.write(lines.join(""));
  };
  return {
    async print(rows) {
      const cells = rows.map(cellsOf);
      table.fit(cells);
      if (cells.length > 0) await write(cells);
    },
    end: () => write([]),
  };
}

function livePrinter(table: TextTable, keyColumns: readonly number[], output: Output): Printer {
  const live = new LiveTable(table, output);
  return {
    print(rows) {
      for (const row of rows) {
        const key = printJson(keyColumns.map((index) => row.values[index]!));
        live.update(key, row.isTombstone ? undefined : cellsOf(row));
      }
    },
    end: () => live.draw(),
    isLive: true,
  };
}

function cellsOf({ values, isTombstone }: ResultRow): string[] {
  return values.map((value) => {
    if (value === null) return isTombstone ? "<TOMBSTONE>" : "null";
    return printable(typeof value === "string" ? value : printJson(value));
  });
}
