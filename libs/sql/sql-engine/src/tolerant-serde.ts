// A column that a query does not use cannot cost it a row.
import { type Field, type Row, Types, ValueError } from "@moldau/rows";
import type { Source } from "@moldau/sql";
import { isPromise } from "@moldau/topology";
import { formatOfRole, type Role, type RowSerde } from "./row-serde";

/** A serde without columns would not notice an invalid record, so it looks for a field that no record has. */
const ABSENT: Field = { name: "__MOLDAU_NO_FIELD", type: Types.STRING };

export interface TolerantOptions {
  readonly source: Source;
  readonly role: Role;
  readonly columns: readonly Field[];
  /** The names of the columns that the query uses. By default, it uses all. */
  readonly used: ReadonlySet<string> | undefined;
}

/** If a record does not fit the columns, it is read again without the unused ones, which are then NULL. */
export function tolerantSerde(
  { source, role, columns, used }: TolerantOptions,
  serdeOf: (columns: readonly Field[]) => RowSerde,
): RowSerde {
  const strict = serdeOf(columns);
  // The key of a table and the column of a timestamp are always used.
  const isUsed = ({ name }: Field) =>
    used === undefined ||
    used.has(name) ||
    name === source.timestamp?.column ||
    (role === "key" && source.kind === "TABLE");
  if (columns.every(isUsed)) return strict;

  const { name, unwrapped } = formatOfRole(source, role);
  const chosen = columns.filter(isUsed);
  const isOneValue = name === "KAFKA" || (unwrapped === true && columns.length === 1);
  // DELIMITED finds columns by their positions, and any text is a STRING.
  const reduced =
    name === "DELIMITED"
      ? columns.map((column) => (isUsed(column) ? column : { ...column, type: Types.STRING }))
      : [...chosen, ABSENT];
  const indexes = columns.map((column) => (isUsed(column) ? reduced.indexOf(column) : -1));
  const widen = (row: Row | null) => row && indexes.map((index) => row[index] ?? null);
  let lenient: RowSerde | undefined;
  const retry = (error: unknown, ...args: Parameters<RowSerde["deserialize"]>) => {
    if (!(error instanceof ValueError)) throw error;
    const row = isOneValue ? [] : (lenient ??= serdeOf(reduced)).deserialize(...args);
    return isPromise(row) ? row.then(widen) : widen(row);
  };
  const serde: RowSerde = {
    sharesBytes: false,
    serialize: (row, context) => strict.serialize(row, context),
    deserialize(bytes, context) {
      try {
        const row = strict.deserialize(bytes, context);
        return isPromise(row) ? row.catch((error: unknown) => retry(error, bytes, context)) : row;
      } catch (error) {
        return retry(error, bytes, context);
      }
    },
  };
  return strict.prepare ? { ...serde, prepare: async (context) => (await strict.prepare!(context)) && serde } : serde;
}
