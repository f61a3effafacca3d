// The serde that reads the keys or values of a source with a CHANGE_FORMAT as rows. It cannot write them.
import { columnReader, ConnectDecoder, type ConnectRow, indexOfField, sqlTypeOf } from "@moldau/row-formats";
import { type Field, type Row, ValueError } from "@moldau/rows";
import { absentColumns, type Source, SqlError } from "@moldau/sql";
import { isPromise, type Serde } from "@moldau/topology";
import { type RegistryPort, subjectOf } from "./ports";
import { OtherKey } from "./replaced-keys";

/** Debezium's placeholder for a large value that an update has left unchanged, and that the database has therefore not logged. */
const UNAVAILABLE = "__debezium_unavailable_value";

/** Returns a decoder for the keys or values that Connect's converters have written to the topic. */
export function decoderOf(
  { topic, changeFormat }: Pick<Source, "topic" | "changeFormat">,
  role: "key" | "value",
  registry: RegistryPort | undefined,
  columns?: readonly Field[],
): ConnectDecoder {
  return new ConnectDecoder({
    columns,
    hasEvents: role === "value" && changeFormat!.name === "DEBEZIUM",
    async schemaOf(id) {
      if (!registry) throw new ValueError("the record names a schema, but no schema registry is configured");
      return registry.schema(id, subjectOf(topic, role));
    },
  });
}

/** Returns a function that lists the columns for which a record has no field. */
function absenceFinder(columns: readonly Field[]): (decoded: ConnectRow, values: Row) => readonly string[] {
  const names = columns.map(({ name }) => name);
  const byType = new WeakMap<object, readonly string[]>();
  return ({ type, row }, values) => {
    if (!type) {
      const members = Object.keys(row!).map((name) => name.toUpperCase());
      return names.filter((name, index) => values[index] === null && !members.includes(name.toUpperCase()));
    }
    let absent = byType.get(type);
    if (!absent) byType.set(type, (absent = names.filter((name) => indexOfField(type.fields, name) < 0)));
    return absent;
  };
}

/** The names of the columns that have another type in the record of a decoded row than when they were inferred. */
export const retypedColumns = new WeakMap<Row, readonly string[]>();

export function eventTypeOf({ type }: Field): string {
  return JSON.stringify(sqlTypeOf(type));
}

/** Returns a function that lists the columns for which a record has a field of another type. */
function retypingFinder(source: Source, columns: readonly Field[]): (decoded: ConnectRow) => readonly string[] {
  const watched = source.columns.filter(
    ({ name, eventType }) => eventType && columns.some((each) => each.name === name),
  );
  const byType = new WeakMap<object, readonly string[]>();
  const retypedIn = ({ fields }: { readonly fields: readonly Field[] }) =>
    watched.flatMap(({ name, eventType }) => {
      const field = fields[indexOfField(fields, name)];
      return field && eventTypeOf(field) !== eventType ? name : [];
    });
  return ({ type }) => (type ? (byType.get(type) ?? byType.set(type, retypedIn(type)).get(type)!) : []);
}

/** Returns a field of the key that is not declared. Ignoring it would merge the rows that differ only in that field. */
function addedColumnIn({ type, row }: ConnectRow, columns: readonly Field[]): string | undefined {
  if ((type?.fields ?? Object.keys(row!)).length <= columns.length) return undefined;
  const names = type?.fields.map(({ name }) => name) ?? Object.keys(row!);
  return names.find((name) => indexOfField(columns, name) < 0);
}

/** Returns the serde of `columns`. It remembers in `absentColumns` which NULLs stand for a field that the record lacks. */
export function changeSerde(
  source: Source,
  role: "key" | "value",
  columns: readonly Field[],
  registry: RegistryPort | undefined,
  warn?: (message: string, details: { column: string }) => void,
): Serde<Row | null> {
  const decoder = decoderOf(source, role, registry, columns);
  const read = columnReader(columns, source.changeFormat!);
  const absentIn = absenceFinder(columns);
  const retypedIn = retypingFinder(source, columns);
  const { keySinceMs } = source.changeFormat!;
  // In the topic of a capture, a key that does not fit the columns means that the table's primary key has changed. `OtherKey`
  // lets the caller tell that from a corrupt record.
  const readKey = (decoded: ConnectRow): Row | null => {
    try {
      const row = read(decoded);
      const [absent] = row?.includes(null) ? absentIn(decoded, row) : [];
      if (absent !== undefined) throw new ValueError(`the key lacks the column ${absent}`);
      const added = row ? addedColumnIn(decoded, columns) : undefined;
      if (added !== undefined) throw new ValueError(`the key has the additional column ${added.toUpperCase()}`);
      return row;
    } catch (error) {
      throw error instanceof ValueError ? new OtherKey(error.message, keySinceMs!) : error;
    }
  };
  const rowOf = (decoded: ConnectRow): Row | null => {
    const row = role === "key" && keySinceMs !== undefined ? readKey(decoded) : read(decoded);
    if (role === "key" && row?.every((value) => value === null))
      throw new ValueError(
        "the key has none of the key columns; the primary key of the database's table may have changed",
      );
    const absent = role === "value" && row?.includes(null) ? absentIn(decoded, row) : [];
    const retyped = row ? retypedIn(decoded) : [];
    if (retyped.length > 0) retypedColumns.set(row!, retyped);
    if (absent.length + retyped.length > 0) absentColumns.set(row!, [...absent, ...retyped]);
    const unavailable = row?.includes(UNAVAILABLE) ? columns[row.indexOf(UNAVAILABLE)] : undefined;
    if (unavailable)
      warn?.(
        `An event in topic ${source.topic} has a placeholder instead of ${unavailable.name}. Set REPLICA IDENTITY FULL on the table.`,
        { column: unavailable.name },
      );
    return row;
  };
  return {
    sharesBytes: false,
    serialize() {
      throw new SqlError(`Topic ${source.topic} has a CHANGE_FORMAT, which SQL only reads.`);
    },
    deserialize(bytes, context) {
      if (role === "key" && columns.length === 0) return null;
      const decoded = decoder.decode(bytes!, context);
      return isPromise(decoded) ? decoded.then(rowOf) : rowOf(decoded);
    },
  };
}
