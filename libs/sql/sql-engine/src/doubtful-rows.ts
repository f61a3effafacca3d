// Warnings about records that are read without an error, but probably not as the author of the declaration has meant: a
// timestamp in the wrong unit, or a JSON object of which no field matches a column.
import { indexOfField } from "@moldau/row-formats";
import { containsType, type DataType, type Field, isEnvelope, type Row, type Value } from "@moldau/rows";
import { abbreviate, columnsOf, type Source } from "@moldau/sql";

type Check = (row: Row, bytes: Uint8Array) => void;

/** Returns a check that warns of such rows, or undefined if none is needed. `columns` are the columns that the query reads. */
export function doubtsOf(
  source: Source,
  role: "key" | "value",
  columns: readonly Field[],
  warn: (message: string) => void,
): Check | undefined {
  const checkTimes = timeCheck({ kind: "STRUCT", fields: columns }, [], (path, unit) =>
    warn(
      `${abbreviate(path.join("->"))} seems to be in ${unit} in topic ${source.topic}, but a TIMESTAMP is read as milliseconds. ` +
        `Declare it as ${unit === "seconds" ? "BIGINT and convert it with FROM_UNIXTIME" : "TIMESTAMP(6)"} or, for a connector's topic, use CHANGE_FORMAT.`,
    ),
  );
  const { name, unwrapped } = role === "key" ? source.keyFormat : source.valueFormat;
  const declared = columnsOf(source, role);
  const bare = declared[0]!.type;
  const bareFields = bare.kind === "STRUCT" ? bare.fields : [];
  const fields = unwrapped ? bareFields : declared;
  if (name !== "JSON" || source.isInferred || fields.length === 0) return checkTimes;
  // One record that matches shows that the declaration is right.
  let hasMatched = false;
  return (row, bytes) => {
    checkTimes?.(row);
    if (hasMatched) return;
    const json = parsed(bytes);
    const names = Object.keys(json);
    hasMatched = names.some((each) => indexOfField(fields, each) >= 0);
    if (hasMatched || names.length === 0) return;
    warn(`No field of a ${role} in topic ${source.topic} matches a column, so all are NULL. ${remedyFor(json)}`);
  };
}

function parsed(bytes: Uint8Array): object {
  try {
    return JSON.parse(Buffer.from(bytes).toString()) as object;
  } catch {
    return {};
  }
}

function remedyFor(json: object): string {
  if (isEnvelope(json))
    return "Connect has wrapped it in schema and payload: use CHANGE_FORMAT='debezium' for change events, or else 'connect'.";
  return "op" in json && "after" in json
    ? "It is a change event: use CHANGE_FORMAT='debezium'."
    : "PRINT shows the fields of the records.";
}

/**
 * Guesses the real unit of an implausible time. A time beyond the year 11,000 suggests microseconds. A time in early 1970
 * suggests seconds if it then falls between 2001 and 2096.
 */
function otherUnitOf(timeMs: number): string | undefined {
  if (Math.abs(timeMs) > 3e14 && Math.abs(timeMs) < 8e15) return "microseconds";
  return timeMs > 1e9 && timeMs < 4e9 ? "seconds" : undefined;
}

/** Returns a check of every TIMESTAMP within a value of this type, or undefined if the type has none. */
function timeCheck(
  type: DataType,
  path: readonly string[],
  report: (path: readonly string[], unit: string) => void,
): ((value: Value) => void) | undefined {
  if (!containsType(type, ({ kind }) => kind === "TIMESTAMP")) return undefined;
  if (type.kind === "STRUCT") {
    const checks = type.fields.map((field) => timeCheck(field.type, [...path, field.name], report));
    return (row) => (row as Row | null)?.forEach((value, index) => checks[index]?.(value));
  }
  if (type.kind === "ARRAY" || type.kind === "MAP") {
    const check = timeCheck(type.kind === "ARRAY" ? type.element : type.value, path, report);
    return check && ((values) => (values as Row | null)?.forEach(check));
  }
  return (timeMs) => {
    const unit = timeMs === null ? undefined : otherUnitOf(timeMs as number);
    if (unit) report(path, unit);
  };
}
