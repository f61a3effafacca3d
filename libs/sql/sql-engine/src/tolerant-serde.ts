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
  /** Set if the row is stored for later use. Only its invalid columns are then NULL, and this function receives the error. */
  readonly onPartial?: ((error: ValueError) => void) | undefined;
}

type Read = RowSerde["deserialize"];
type Result = ReturnType<Read>;

function after(result: Result, next: (row: Row | null) => Result): Result {
  return isPromise(result) ? result.then(next) : next(result);
}

function orNull(read: Read): Read {
  const ignore = (error: unknown): null => {
    if (error instanceof ValueError) return null;
    throw error;
  };
  return (...args) => {
    try {
      const row = read(...args);
      return isPromise(row) ? row.catch(ignore) : row;
    } catch (error) {
      return ignore(error);
    }
  };
}

/** If a record does not fit the columns, it is read again without the unused ones, which are then NULL. */
export function tolerantSerde(
  { source, role, columns, used, onPartial }: TolerantOptions,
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
  const isOneValue = name === "KAFKA" || (unwrapped === true && columns.length === 1);
  const readerOf = (isRead: (column: Field) => boolean): Read => {
    // DELIMITED finds columns by their positions, and any text is a STRING.
    const reduced =
      name === "DELIMITED"
        ? columns.map((column) => (isRead(column) ? column : { ...column, type: Types.STRING }))
        : [...columns.filter(isRead), ABSENT];
    const indexes = columns.map((column) => (isRead(column) ? reduced.indexOf(column) : -1));
    const serde = isOneValue ? undefined : serdeOf(reduced);
    return (...args) =>
      after(serde ? serde.deserialize(...args) : [], (row) => row && indexes.map((index) => row[index] ?? null));
  };
  let readUsed: Read | undefined;
  let readEach: Read[] | undefined;
  const retry = (error: unknown, ...args: Parameters<Read>) => {
    if (!(error instanceof ValueError)) throw error;
    return after((readUsed ??= readerOf(isUsed))(...args), (row) => {
      if (row === null || onPartial === undefined) return row;
      onPartial(error);
      readEach ??= columns.map((column) => orNull(readerOf((other) => other === column)));
      return readEach.reduce<Result>(
        (result, read, index) =>
          after(result, (known) => after(read(...args), (one) => known!.with(index, one?.[index] ?? null))),
        row,
      );
    });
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
