// The formats of a query's response. Values are written as text, so BIGINT and DECIMAL keep all their digits.
import { jsonWriter, rowCodec, schemaOfColumns } from "@moldau/row-formats";
import { formatType, type Row, Types } from "@moldau/rows";
import { HttpError } from "@moldau/services-kit";
import type { PreparedQuery, ResultColumn } from "../prepared-query";

export interface ResultFormat {
  readonly contentType: string;
  readonly header: string;
  /** Whether each line needs its own HTTP/2 frame. */
  readonly isFramed?: boolean;
  /** Sent while a push query has no rows, if the format allows white space. */
  readonly heartbeat?: string;
  row(row: Row, isTombstone: boolean): string;
  /** Present if the client has asked for warnings among the rows. */
  warning?(message: string): string;
  /** Ends a complete result. `message` tells why it has ended. */
  end(message: string | undefined): string;
  /** Ends a result that has failed. Absent if the format cannot express that, so the connection is aborted. */
  error?(error: HttpError): string;
}

export const DELIMITED = "application/vnd.ksqlapi.delimited.v1";
const JSON_TYPE = "application/json";
const V1 = "application/vnd.ksql.v1+json";
const PROTOBUF = "application/vnd.ksql.v1+protobuf";
const ACCEPTED = {
  "/query": [JSON_TYPE, V1, DELIMITED, PROTOBUF],
  "/query-stream": [DELIMITED, JSON_TYPE, V1, PROTOBUF],
};

export type QueryPath = keyof typeof ACCEPTED;

/** The first type of `Accept` that the endpoint has. @throws HttpError */
export function negotiate(path: QueryPath, accept = "*/*"): string {
  for (const range of accept.split(",")) {
    const type = range.split(";")[0]!.trim().toLowerCase();
    if (ACCEPTED[path].includes(type)) return type;
    if (type === "*/*" || type === "application/*" || type === "") return ACCEPTED[path][0]!;
  }
  throw new HttpError(406, `${path} responds with one of ${ACCEPTED[path].join(", ")}.`);
}

/**
 * Combines the items of a result with their framing. The items are either those of ksqlDB's older /query API ("v1"), in which a
 * row is `{"row":{"columns":[1,2]}}`, or those of /query-stream ("plain"), in which it is `[1,2]`. They are framed as lines or
 * as one JSON array.
 */
export function resultFormat(
  path: QueryPath,
  contentType: string,
  queryId: string,
  query: PreparedQuery,
): ResultFormat {
  const isV1 = path === "/query" || contentType === V1 || contentType === PROTOBUF;
  const items = isV1 ? v1Items(queryId, query.columns, contentType === PROTOBUF) : plainItems(queryId, query.columns);
  if (contentType === DELIMITED) return { ...asLines(contentType, items), isFramed: !isV1 };
  return isV1 && query.kind === "push" ? asEndlessArray(contentType, items) : asArray(contentType, items);
}

/** Adds warnings as items between the rows of a delimited response. ksqlDB has no such item, so a client must request it. */
export function withWarnings(format: ResultFormat): ResultFormat {
  if (format.contentType !== DELIMITED) return format;
  return { ...format, warning: (warning) => `${JSON.stringify({ warning })}\n` };
}

/** For PRINT, whose rows have one column of text. */
export const TEXT_LINES: ResultFormat = {
  contentType: "text/plain; charset=utf-8",
  header: "",
  row: ([line]) => `${line as string}\n`,
  end: () => "",
};

/** The format for other servers: one object in each line. */
export function objectLines(columns: readonly ResultColumn[]): ResultFormat {
  const write = jsonWriter(Types.struct(columns));
  return { contentType: "application/x-ndjson", header: "", row: (row) => `${write(row)}\n`, end: () => "" };
}

/** The JSON values of a result. Undefined means that the format has no such item. */
interface Items {
  readonly header: string;
  row(row: Row, isTombstone: boolean): string | undefined;
  final(message: string): string | undefined;
  error(error: HttpError): string;
}

/** As in ksqlDB, these formats omit tombstones. */
function plainItems(queryId: string, columns: readonly ResultColumn[]): Items {
  const write = arrayWriter(columns);
  return {
    header: JSON.stringify({
      queryId,
      columnNames: columns.map(({ name }) => name),
      columnTypes: columns.map(({ type }) => formatType(type, quote)),
    }),
    row: (row, isTombstone) => (isTombstone ? undefined : write(row)),
    final: () => undefined,
    error: (error) => JSON.stringify(errorEntity(error)),
  };
}

function v1Items(queryId: string, columns: readonly ResultColumn[], isProtobuf: boolean): Items {
  const schema = columns
    .map(({ name, type, isKey }) => `${quote(name)} ${formatType(type, quote)}${isKey ? " KEY" : ""}`)
    .join(", ");
  const format = { name: "PROTOBUF_NOSR" } as const;
  const protoSchema = isProtobuf ? schemaOfColumns(format, columns)!.schema : undefined;
  const codec = isProtobuf ? rowCodec(format, columns) : undefined;
  const write = arrayWriter(columns);
  const contentOf = (row: Row): string =>
    codec ? `"protobufBytes":"${Buffer.from(codec.write(row)!).toString("base64")}"` : `"columns":${write(row)}`;
  return {
    header: JSON.stringify({ header: { queryId, schema, protoSchema } }),
    row: (row, isTombstone) => `{"row":{${contentOf(row)}${isTombstone ? ',"tombstone":true' : ""}}}`,
    final: (finalMessage) => JSON.stringify({ finalMessage }),
    error: (error) => JSON.stringify({ errorMessage: errorEntity(error) }),
  };
}

/** An error in ksqlDB's form. Its codes have five digits, so the HTTP status 400 becomes 40000. */
export function errorEntity({ code, message }: HttpError): { "@type": string; error_code: number; message: string } {
  return { "@type": "generic_error", error_code: code < 1000 ? 100 * code : code, message };
}

function asLines(contentType: string, items: Items): ResultFormat {
  const line = (item: string | undefined) => (item === undefined ? "" : `${item}\n`);
  return {
    contentType,
    header: line(items.header),
    row: (row, isTombstone) => line(items.row(row, isTombstone)),
    end: (message) => line(message && items.final(message)),
    error: (error) => line(items.error(error)),
  };
}

function asArray(contentType: string, items: Items): ResultFormat {
  const next = (item: string | undefined) => (item === undefined ? "" : `,\n${item}`);
  return {
    contentType,
    header: `[${items.header}`,
    row: (row, isTombstone) => next(items.row(row, isTombstone)),
    end: (message) => `${next(message && items.final(message))}]\n`,
    error: (error) => `${next(items.error(error))}]\n`,
  };
}

/** Each item ends its own line, so that a client that reads lines does not wait for the next row. */
function asEndlessArray(contentType: string, items: Items): ResultFormat {
  return {
    contentType,
    header: `[${items.header},\n`,
    heartbeat: "\n",
    row: (row, isTombstone) => `${items.row(row, isTombstone)},\n`,
    end: (message) => `${items.final(message!)}]\n`,
    error: (error) => `${items.error(error)}]\n`,
  };
}

function arrayWriter(columns: readonly ResultColumn[]): (row: Row) => string {
  const writers = columns.map(({ type }) => jsonWriter(type, { isoTimes: true }));
  return (row) => `[${writers.map((write, index) => write(row[index]!)).join(",")}]`;
}

function quote(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}
