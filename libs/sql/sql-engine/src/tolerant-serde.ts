// A serde that does not skip a record because of an invalid value in a column or field that the query does not use. It first
// reads all columns. If that fails, it reads only the used ones, and the record fails only if those are invalid. Of the columns
// that are stored for later use, it then salvages every valid field.
import { type DataType, type Field, type Row, Types, typesEqual, ValueError } from "@moldau/rows";
import { fieldsWithin, type Source, type UsedColumns } from "@moldau/sql";
import { isPromise } from "@moldau/topology";
import { numbered, partsOf, withPart } from "./partial-types";
import { formatOfRole, type Role, type RowSerde } from "./row-serde";

/** A serde without columns would not notice an invalid record, so it looks for a field that no record has. */
const ABSENT: Field = { name: "__MOLDAU_NO_FIELD", type: Types.STRING };

export interface TolerantOptions {
  readonly source: Source;
  readonly role: Role;
  readonly columns: readonly Field[];
  /** By default, the query uses everything. */
  readonly used: UsedColumns | undefined;
  /** Set if the row is stored for later use. Only its invalid fields are then NULL, and this function receives the error. */
  readonly onPartial?: ((error: ValueError) => void) | undefined;
}

type Read = RowSerde["deserialize"];
type Result = ReturnType<Read>;

/** Calls `next` with the result, synchronously unless the result is a promise. */
function after(result: Result, next: (row: Row | null) => Result): Result {
  return isPromise(result) ? result.then(next) : next(result);
}

/** Adds a part of a record to the row that has been read so far. */
type Extend = (known: Row | null, ...args: Parameters<Read>) => Result;

/** Reads as much of a type as is valid, by halving the parts that fail. */
function validPartsOf(type: DataType, readerOf: (part: DataType) => Extend): Extend {
  const read = readerOf(type);
  let smaller: Extend[] | undefined;
  return (known, ...args) => {
    const divide = (error: unknown): Result => {
      if (!(error instanceof ValueError)) throw error;
      smaller ??= partsOf(type).map((part) => validPartsOf(part, readerOf));
      return smaller.reduce<Result>((result, extend) => after(result, (row) => extend(row, ...args)), known);
    };
    try {
      const row = read(known, ...args);
      return isPromise(row) ? row.catch(divide) : row;
    } catch (error) {
      return divide(error);
    }
  };
}

/** If a record does not fit the columns, it is read again without the unused columns and fields, which may then be NULL. */
export function tolerantSerde(
  { source, role, columns, used, onPartial }: TolerantOptions,
  serdeOf: (columns: readonly Field[]) => RowSerde,
): RowSerde {
  const strict = serdeOf(columns);
  // The key of a table and the column of a timestamp are always used.
  if (used === undefined || (role === "key" && source.kind === "TABLE")) return strict;
  const whole = Types.struct(columns);
  const required = Types.struct(
    columns.flatMap((column) => {
      const type = column.name === source.timestamp?.column ? column.type : used.get(column.name);
      return type ? [{ name: column.name, type }] : [];
    }),
  );
  if (typesEqual(whole, required)) return strict;

  const { name, unwrapped } = source.changeFormat ? { name: "JSON", unwrapped: false } : formatOfRole(source, role);
  const isOneValue = name === "KAFKA" || (unwrapped === true && columns.length === 1);
  // Returns a function that reads only the given part of the columns, and merges it into the row.
  const readerOf = (part: DataType): Extend => {
    const fields = fieldsWithin(part);
    if (isOneValue && fields.length === 0) return () => columns.map(() => null);
    // DELIMITED finds columns by their positions, and any text is a STRING.
    const read = Types.struct(
      name === "DELIMITED"
        ? columns.map((column) => fields.find((field) => field.name === column.name) ?? ABSENT)
        : [...fields, ...(isOneValue ? [] : [ABSENT])],
    );
    const serde = serdeOf(fieldsWithin(name === "PROTOBUF_NOSR" ? numbered(read, whole) : read));
    return (known, ...args) =>
      after(serde.deserialize(...args), (row) => withPart(whole, known, read, row) as Row | null);
  };
  // A join stores a used column with all its fields, which a replaced query may read.
  const salvaged = onPartial
    ? columns
    : columns.filter((column) => !typesEqual(column.type, used.get(column.name) ?? column.type));
  let readRequired: Extend | undefined;
  let readSalvaged: Extend | undefined;
  const retry = (error: unknown, ...args: Parameters<Read>) => {
    if (!(error instanceof ValueError)) throw error;
    return after((readRequired ??= readerOf(required))(null, ...args), (row) => {
      if (row === null || salvaged.length === 0) return row;
      onPartial?.(error);
      return (readSalvaged ??= validPartsOf(Types.struct(salvaged), readerOf))(row, ...args);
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
