// Defines the DuckDB view of a topic for `moldau query`. The topic has been decoded into a file (the spool), which DuckDB
// streams for each scan, so no table has to fit in memory. Each line is a record, with these members:
//   p partition, o offset, t timestamp, h headers, k key, v value if it is an object, w any other value, x set for a tombstone
// A member's wire type is the type with which it is read from the JSON, before it is cast to the column's type.
import { type ColumnType, columnTypeOf, isStruct, type Warn } from "../columns/column-types";
import type { TopicPlan } from "../options";
import type { PartDecoder } from "../records/part-decoder";
import type { Spool } from "../records/spool-topic";
import { quoteName, quoteText } from "./database";

/** The last value of a header, as text. */
export const HEADER_MACRO = `CREATE MACRO header(headers, name) AS
  list_transform(list_filter(headers, lambda h: h.key = name), lambda h: coalesce(TRY(decode(h.value)), h.value::VARCHAR))[-1]`;

const OBJECT_BYTES_MIN = 2 * 1024 * 1024;
/** The end of the year 9999. A later timestamp is a producer's mistake, and must not fail the query. */
const TIMESTAMP_MS_MAX = 253_402_300_799_999;

interface Column {
  readonly name: string;
  readonly expression: string;
}

/** The columns that one member of the spooled lines yields. */
interface Member {
  readonly wire: string;
  readonly columns: readonly Column[];
}

/**
 * Returns a statement such as:
 *   CREATE VIEW "orders" AS SELECT v."total" AS "total", …, p AS "_partition", … FROM read_json('0.jsonl', columns = {…})
 */
export function viewOf({ topic, isLatest }: TopicPlan, spool: Spool, warn: Warn): string {
  const key = bareMember("k", "_key", spool.key, warn);
  const objects = objectMember(spool.value, warn);
  const hasOthers = spool.value.isRaw || spool.value.shapes.others.kinds.size > 0 || objects === undefined;
  const others = hasOthers ? bareMember("w", "value", spool.value, warn) : undefined;
  const metadata = [
    ...key.columns,
    { name: "_partition", expression: "p" },
    { name: "_offset", expression: "o" },
    {
      name: "_timestamp",
      expression: `make_timestamptz(CASE WHEN t BETWEEN 0 AND ${TIMESTAMP_MS_MAX} THEN t * 1000 END)`,
    },
    { name: "_headers", expression: "coalesce(h, [])::STRUCT(key VARCHAR, value BLOB)[]" },
    { name: "_tombstone", expression: "x IS NOT NULL" },
  ];
  const fields = withUniqueNames([...(objects?.columns ?? []), ...(others?.columns ?? [])], metadata, warn);
  const wires = {
    ...{ p: "INTEGER", o: "BIGINT", t: "BIGINT", h: "STRUCT(key VARCHAR, value VARCHAR)[]", x: "BOOLEAN" },
    ...{ k: key.wire, v: objects?.wire ?? "JSON", w: others?.wire ?? "JSON" },
  };
  const members = Object.entries(wires).map(([name, type]) => `${name}: ${quoteText(type)}`);
  // A character of a line has at most three bytes. The path is a pattern, in which brackets make a wildcard literal.
  const lines = `read_json(${quoteText(spool.path.replace(/[*?[]/g, "[$&]"))}, format = 'newline_delimited', hive_partitioning = false,
    columns = {${members.join(", ")}}, maximum_object_size = ${Math.max(OBJECT_BYTES_MIN, 3 * spool.lineLengthMax)})`;
  const select = [...fields, ...metadata].map(({ name, expression }) => `${expression} AS ${quoteName(name)}`);
  return `CREATE VIEW ${quoteName(topic)} AS SELECT ${select.join(", ")} FROM ${isLatest ? latestOf(lines, identityOf(key.columns[0]!.expression, spool)) : lines}`;
}

/** Returns an expression that identifies a key. It removes the whitespace of JSON keys, which differs between producers. */
export function identityOf(key: string, { key: { format, shapes } }: Spool): string {
  if (format !== "raw" || !shapes.isText) return key;
  const compact = String.raw`regexp_replace(${key}, '("(?:[^"\\]|\\.)*")|\s+', '\1', 'g')`;
  return `CASE WHEN (${key})[1] IN ('{', '[') AND json_valid(${key}) THEN ${compact} ELSE ${key} END`;
}

/**
 * Selects the latest record of each key. Within a partition the offset decides, as in compaction. Between partitions the timestamp
 * decides: a key can be in several after their number has changed.
 */
function latestOf(lines: string, identity: string): string {
  const perPartition = `SELECT ${identity} AS identity, p, max(o) AS o, arg_max(t, o) AS t FROM ${lines} GROUP BY 1, 2`;
  const winners = `SELECT p, o FROM (${perPartition}) QUALIFY row_number() OVER (PARTITION BY identity ORDER BY t DESC, p DESC) = 1`;
  return `${lines} SEMI JOIN (${winners}) USING (p, o) WHERE x IS NULL`;
}

function cast(expression: string, { sql, wire, parse }: ColumnType): string {
  return sql === wire ? expression : `CAST(${parse?.(expression) ?? expression} AS ${sql})`;
}

/** Makes one column of a key, or of the values that are not objects. */
function bareMember(member: string, name: string, decoder: PartDecoder, warn: Warn): Member {
  if (decoder.isRaw) {
    const isText = decoder.format !== "binary" && decoder.shapes.isText;
    return { wire: "VARCHAR", columns: [{ name, expression: isText ? `decode(${member}::BLOB)` : `${member}::BLOB` }] };
  }
  const type = columnTypeOf(decoder.shapes.others, [name], warn);
  return { wire: type.wire, columns: [{ name, expression: cast(member, type) }] };
}

/** Makes a column of each field of the values that are objects, or one column if they are maps. */
function objectMember({ shapes: { objects } }: PartDecoder, warn: Warn): Member | undefined {
  if (objects.entry) {
    const type = columnTypeOf(objects, ["value"], warn);
    return { wire: type.wire, columns: [{ name: "value", expression: cast("v", type) }] };
  }
  if (objects.fields.size === 0) return undefined;
  const fields = Array.from(objects.fields, ([name, shape]) => ({ name, type: columnTypeOf(shape, [name], warn) }));
  if (isStruct(objects)) {
    return {
      wire: columnTypeOf(objects, [], () => undefined).wire,
      columns: fields.map(({ name, type }) => ({ name, expression: cast(`v.${quoteName(name)}`, type) })),
    };
  }
  const columns = fields.map(({ name, type }) => {
    const json = `v[${quoteText(name).replaceAll("\0", "' || chr(0) || '")}]`;
    // The strict form rejects an absent field. The type comes from all values, so each of them fits.
    return { name, expression: cast(`json_transform(${json}, ${quoteText(JSON.stringify(type.wire))})`, type) };
  });
  return { wire: "MAP(VARCHAR, JSON)", columns };
}

/** DuckDB ignores the case of names, and has no empty ones. */
function withUniqueNames(columns: readonly Column[], reserved: readonly Column[], warn: Warn): Column[] {
  const taken = new Set(reserved.map(({ name }) => name));
  const own = new Set(columns.map(({ name }) => name.toLowerCase()));
  return columns.map((column) => {
    const base = column.name.replaceAll("\0", "");
    let name = base;
    const isOfOtherColumn = () => name !== column.name && own.has(name.toLowerCase());
    const isFree = () => name !== "" && !taken.has(name.toLowerCase()) && !isOfOtherColumn();
    for (let number = 1; !isFree(); number++) name = `${base}_${number}`;
    taken.add(name.toLowerCase());
    if (name !== column.name) warn([column.name], `is the column ${name}, because its own name is not available`);
    return { ...column, name };
  });
}
