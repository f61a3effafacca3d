// The rows of SELECT and PRINT.
import { RESULT_ROWS_MAX, type ResultColumn } from "@moldau/console-api";
import { isObject, type Json, type JsonObject, parseJson, printJson } from "@moldau/schema-language";
import type { ServiceClient } from "../service-client";
import type { EventStream } from "./event-stream";

const DELIMITED = "application/vnd.ksqlapi.delimited.v1";
const CELL_LENGTH_MAX = 2_000;
const NESTING = new Map(Object.entries({ "<": 1, "(": 1, ">": -1, ")": -1 }));
/** A quoted name, a string, a word, or any other character. */
const TOKEN = /`(?:[^`]|``)*`|'[^']*'|[\w@]+|\S/g;

export interface ScriptRun {
  sql: ServiceClient;
  events: EventStream;
  signal: AbortSignal;
}

interface Query {
  body: object;
  isPush: boolean;
  warn(this: void, text: string): void;
}

/** Resolves when the query has finished, or when a pull query has more rows than the page shows. */
export async function streamQuery({ body, isPush, warn }: Query, { sql, events, signal }: ScriptRun): Promise<void> {
  const response = await sql.open("/query", {
    body,
    accept: DELIMITED,
    headers: { "moldau-inline-warnings": "true" },
    signal,
  });
  const headers = response.headers as Partial<Record<string, string>>;
  const { "moldau-warning": warning, "moldau-key-columns": keys } = headers;
  if (warning !== undefined) warn(warning);
  // A push query with key columns is shown as a table whose rows are updated. Without them, its rows are appended.
  const keyColumns = isPush && keys !== undefined ? (JSON.parse(keys) as number[]) : undefined;
  const isText = headers["content-type"]?.startsWith("text/plain") === true;
  if (isText) events.send({ type: "columns", kind: "stream", columns: [{ name: "Record" }] });
  let count = 0;
  for await (const lines of sql.linesOf(response, signal)) {
    for (const line of lines) {
      if (isText) {
        events.addRow({ id: `${count++}`, cells: [cellOf(line)] });
        continue;
      }
      const item = parseJson(line, { exactDecimals: true }) as JsonObject;
      const [header, row, error] = [item.get("header"), item.get("row"), item.get("errorMessage")];
      if (isObject(error)) throw new Error(error.get("message") as string);
      if (item.has("warning")) warn(item.get("warning") as string);
      if (isObject(header)) {
        const keyless = isPush ? "stream" : "list";
        const kind = keyColumns ? "table" : keyless;
        events.send({ type: "columns", kind, columns: columnsOf(header.get("schema") as string) });
      }
      if (!isObject(row)) continue;
      if (!isPush && count === RESULT_ROWS_MAX) {
        const text = `The result has more than ${RESULT_ROWS_MAX} rows. Narrow the query, or print all rows with moldau sql.`;
        return events.send({ type: "warning", text });
      }
      const values = row.get("columns") as Json[];
      const id = keyColumns ? printJson(keyColumns.map((index) => values[index]!)) : `${count++}`;
      events.addRow({ id, cells: values.map(cellOf), ...(row.get("tombstone") === true && { isDeleted: true }) });
    }
  }
}

function cellOf(value: Json): string | null {
  if (value === null) return null;
  const text = typeof value === "string" ? value : printJson(value);
  return text.length > CELL_LENGTH_MAX ? `${text.slice(0, CELL_LENGTH_MAX)}…` : text;
}

/** Reads a schema such as "`ID` STRING KEY, `PRICE` DECIMAL(4, 2)". */
function columnsOf(schema: string): ResultColumn[] {
  const columns: Required<ResultColumn>[] = [];
  let depth = 0;
  let typeStart: number | undefined;
  for (const { 0: token, index } of schema.matchAll(TOKEN)) {
    const end = index + token.length;
    if (typeStart === undefined) {
      columns.push({ name: token.startsWith("`") ? token.slice(1, -1).replaceAll("``", "`") : token, type: "" });
      typeStart = end;
    } else if (token === "," && depth === 0) {
      typeStart = undefined;
    } else {
      depth += NESTING.get(token) ?? 0;
      columns.at(-1)!.type = schema.slice(typeStart, end).trim();
    }
  }
  return columns;
}
