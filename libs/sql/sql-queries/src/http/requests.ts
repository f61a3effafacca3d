// The bodies of requests. /query and /query-stream have different names for the same fields, and each accepts both.
import { HttpError, parseJson, validateInput } from "@moldau/services-kit";
import {
  parseStatement,
  splitScript,
  type SqlError,
  STATEMENT_LENGTH_MAX,
  type Statement,
  substituteVariables,
} from "@moldau/sql";
import { nullish, type Static, stringMap, Type } from "@moldau/validation";
import { needsStandardDialect } from "../standard/over-views";

/** JSON can take six bytes for one character of a statement. */
export const BODY_LIMITS = { bodyBytesMax: 6 * STATEMENT_LENGTH_MAX, heldBytesMax: 32 * 1024 * 1024 };

const Settings = nullish(stringMap(Type.Unknown()));
const QueryBody = Type.Object({
  ksql: nullish(Type.String()),
  sql: nullish(Type.String()),
  streamsProperties: Settings,
  properties: Settings,
  sessionVariables: Settings,
  commandSequenceNumber: nullish(Type.Integer()),
});
const CloseBody = Type.Object({ queryId: Type.String() });
const TableRowsBody = Type.Object({
  sql: Type.String(),
  partition: Type.Integer({ minimum: 0 }),
  dialect: Type.Optional(Type.String()),
  pin: Type.Optional(Type.String()),
  plainMeanings: Type.Optional(Type.Array(Type.String())),
});
const PinnedViewsBody = Type.Object({ views: Type.Array(Type.String(), { minItems: 1, maxItems: 1000 }) });

export interface StatementRequest {
  readonly sql: string;
  /** The parsed statement, or the parser's error if the text may still be a valid query in the standard dialect. */
  readonly statement: Statement | SqlError;
  readonly properties: Readonly<Record<string, string>>;
  readonly commandSequenceNumber: number | undefined;
}

export function parseQueryRequest(bytes: Buffer): StatementRequest {
  const body = validateInput(QueryBody, parseJson(bytes));
  const [first, second] = splitScript(body.sql ?? body.ksql ?? "");
  if (first === undefined || second !== undefined) throw new HttpError(400, "The request must have exactly one query.");
  const variables = new Map(Object.entries(textsOf(body.sessionVariables)));
  const sql = substituteVariables(first.text, variables, first.firstLine);
  return {
    sql,
    statement: statementOf(sql, first.firstLine),
    properties: textsOf({ ...body.streamsProperties, ...body.properties }),
    commandSequenceNumber: body.commandSequenceNumber ?? undefined,
  };
}

function statementOf(sql: string, firstLine: number): Statement | SqlError {
  try {
    return parseStatement(sql, firstLine);
  } catch (error) {
    if (needsStandardDialect(error)) return error;
    throw error;
  }
}

export function parseCloseRequest(bytes: Buffer): string {
  return validateInput(CloseBody, parseJson(bytes)).queryId;
}

export function parseTableRowsRequest(bytes: Buffer): Static<typeof TableRowsBody> {
  return validateInput(TableRowsBody, parseJson(bytes));
}

export function parsePinnedViewsRequest(bytes: Buffer): string[] {
  return validateInput(PinnedViewsBody, parseJson(bytes)).views;
}

function textsOf(settings: Readonly<Record<string, unknown>> | null | undefined): Record<string, string> {
  const entries = Object.entries(settings ?? {}).filter(([, value]) => value !== null);
  return Object.fromEntries(
    entries.map(([name, value]) => [name, typeof value === "string" ? value : JSON.stringify(value)]),
  );
}
