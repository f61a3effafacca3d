/**
 * Decides which columns of a copy (a target table that mirrors a source table) get another type. Types are SQL text, as the
 * target spells them. A *family* is a group of types for the same kind of value, such as all numbers. A type can change after
 * a *migration* of the source, or in a *resync*, with which a user asks for the table to be rebuilt.
 */

/** A column of the copy, and the type that it is to get. */
export interface Retype {
  readonly column: string;
  readonly from: string;
  readonly to: string;
}

export interface ColumnTypes {
  /** The column's present type in the target. */
  readonly present: string;
  /** The type that the column would get in a new copy. */
  readonly wanted: string;
}

const FAMILIES = Object.entries({
  number:
    /^((tiny|small|medium|big)?int(eger)?|decimal|numeric|float|real|double( precision)?)( unsigned)?( zerofill)?$/,
  text: /^(character( varying)?|(var|bp)?char|(tiny|medium|long|ci)?text|enum|set)$/,
  binary: /^((var)?binary|(tiny|medium|long)?blob)$/,
  json: /^jsonb?$/,
  bits: /^bit( varying)?$/,
});

const INTEGER = /^(tiny|small|medium|big)?int(eger)?( unsigned)?$/;

/** The types that a sink chooses for a field whose schema does not name the source's type. */
const GENERIC =
  /^(smallint|integer|(tiny|big)?int|real|float|double( precision)?|numeric|decimal\(65,\d+\)|boolean|tinyint\(1\)|(long)?text|uuid|char\(36\)|json|bytea|longblob|date|time(stamp)?( with time zone)?|(date)?time\(6\)|interval)(\[])?$/;

/**
 * Returns one form for all spellings of a type, without its character set, collation and display width. For example,
 * `INT(11)` becomes `int`, and `DECIMAL(10, 2)` becomes `decimal(10,2)`. Quoted names and the values of an enum keep their case.
 */
export function canonical(type: string): string {
  const list = /^(enum|set)\(.*\)/s.exec(type)?.[0];
  if (list !== undefined || type.includes('"')) return list?.replaceAll("\\'", "''") ?? type;
  return type
    .replace(/^BOOLEAN$/, "tinyint(1)")
    .replace(/ (CHARACTER SET|COLLATE) \w+| without time zone/g, "")
    .toLowerCase()
    .replace(/^(?!tinyint\(1\))(\w*int)\(\d+\)/, "$1")
    .replace(", ", ",");
}

/** Within a family, a column holds a value as it is or not at all, and the sink widens it when that is needed. */
export function isSameFamily(a: string, b: string): boolean {
  return familyOf(a) === familyOf(b);
}

/** Whether the new type holds each value exactly or rejects it. The databases round numbers and times, and cut trailing spaces. */
export function keepsValues(retype: Pick<Retype, "from" | "to">): boolean {
  const [from, to] = [canonical(retype.from), canonical(retype.to)];
  if (from === to || /^((tiny|medium|long)?(text|blob)|character varying|enum\(.*\))$/s.test(to)) return true;
  // A negative scale, as in `numeric(5,-2)`, rounds integers.
  if (INTEGER.test(from)) return INTEGER.test(to) || /^(decimal|numeric|character varying|varchar)\b[^-]*$/.test(to);
  if (/^(real|float)$/.test(from)) return /^double( precision)?$/.test(to);
  const nameOf = (type: string) => type.replace(/\(.*\)/, "");
  // The last parameter is a length, or the number of digits after the point.
  const sizeOf = (type: string) => Number(/(-?\d+)\)/.exec(type)?.[1] ?? Number.NaN);
  return nameOf(from) === nameOf(to) && (to === "numeric" || sizeOf(to) >= sizeOf(from));
}

function familyOf(type: string): string {
  const name = canonical(type).replace(/\(.*\)/s, "");
  const base = name.replace(/\[]$/, "");
  return (FAMILIES.find(([, pattern]) => pattern.test(base))?.[0] ?? base) + name.slice(base.length);
}

/**
 * Whether a migration changes the column's type. `former` is the type that a new copy would have had before the migration. A
 * type that a user has chosen instead stays for as long as it suits the values.
 */
export function followsMigration({ present, wanted, former }: ColumnTypes & { readonly former: string }): boolean {
  if (canonical(wanted) === canonical(former) || canonical(wanted) === canonical(present)) return false;
  if (canonical(present) === canonical(former)) return true;
  return !isSameFamily(former, wanted) && !isSameFamily(present, wanted);
}

/**
 * Whether a resync changes the column's type. It always does if `wanted` is the source's own type (`isExact`). Otherwise it
 * replaces only a generic type of another family, so that a specific one, such as `varchar(20)`, stays.
 */
export function followsResync({ present, wanted, isExact }: ColumnTypes & { readonly isExact: boolean }): boolean {
  if (canonical(wanted) === canonical(present)) return false;
  return isExact || (!isSameFamily(present, wanted) && GENERIC.test(canonical(present)));
}

export function describeRetypes(retypes: readonly Retype[]): string {
  return retypes.map(({ column, from, to }) => `${column} from ${canonical(from)} to ${canonical(to)}`).join(", ");
}
