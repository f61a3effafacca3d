/**
 * A snapshot reads a table in the order of its primary key, and continues after the last key that it has read. This module
 * turns such a key into texts for the offset (`format`), and those back into SQL literals that compare as the column does
 * (`literal`). ENUM and SET columns sort by their numbers, not by their text, so those numbers stand for them.
 */
import { crc32 } from "node:zlib";
import { ConfigError, type Struct } from "@moldau/connect";
import { type Instant, isoTimestamp } from "@moldau/connectors-change-capture";
import { formatMicros } from "@moldau/rows";
import {
  type ColumnDefinition,
  type Kind,
  kindOf,
  type LocalDateTime,
  type RawRow,
  type RawValue,
  type TableDefinition,
} from "../columns/definition";
import { formatDate, formatDateTime } from "../columns/format-times";
import { quoteBytes, quoteName, quoteText } from "../server/sql";

/** A row that was selected in the order of its key also has the numbers of the key's ENUMs and SETs, by the index of the column. */
export type SelectedRow = RawRow & { readonly memberNumbers?: readonly string[] };

interface KeyType {
  format(this: void, value: RawValue, column: ColumnDefinition): string;
  /** Returns a literal that compares with other literals as the column's values do. */
  literal(text: string, column: ColumnDefinition): string;
}

function numberOf(text: string, form: RegExp): string {
  if (form.test(text)) return text;
  throw new ConfigError("The offset's snapshot_key has text in place of a number. Correct or delete the offset.");
}

const number: KeyType = {
  format: (value) => String(value as number | bigint | string),
  literal: (text) => numberOf(text, /^-?\d+(\.\d+)?$/),
};
const cast = (type: string) => (text: string) => `CAST(${quoteText(text)} AS ${type})`;

const keyTypes: Partial<Record<Kind, KeyType>> = {
  integer: number,
  year: number,
  decimal: number,
  // With an exponent, the server reads a double, and a FLOAT is selected with all digits of the double that equals it.
  float: {
    format: number.format,
    literal: (text) => numberOf(text, /^-?\d+(\.\d+)?(e[+-]\d+)?$/).replace(/^[^e]*$/, "$&e0"),
  },
  bit: { ...number, format: (value) => String(BigInt(`0x0${(value as Buffer).toString("hex")}`)) },
  // ENUM and SET sort by their numbers, and 0 is the empty text, which replaces an invalid value. If a text is unclear, the
  // result is the least number that it can have.
  enum: { ...number, format: (value, { members }) => String(value ? members!.indexOf(value as string) + 1 : 0) },
  set: {
    ...number,
    format(value, { members }) {
      const bits = (value as string).split(",").map((member) => (member ? members!.indexOf(member) : -1));
      return String(bits.reduce((sum, bit) => (bit < 0 ? sum : sum | (1n << BigInt(bit))), 0n));
    },
  },
  text: {
    format: (value) => value as string,
    literal: (text, { charset = "", collation = "" }) =>
      `CONVERT(${quoteText(text)} USING ${quoteName(charset)}) COLLATE ${quoteName(collation)}`,
  },
  binary: {
    format: (value) => (value as Buffer).toString("hex"),
    literal: (hex) => quoteBytes(Buffer.from(hex, "hex")),
  },
  address: { format: (value) => value as string, literal: (text, { type }) => cast(type)(text) },
  date: { format: (value) => formatDate(value as LocalDateTime), literal: cast("DATE") },
  datetime: { format: (value) => formatDateTime(value as LocalDateTime), literal: cast("DATETIME(6)") },
  timestamp: {
    format: (value) =>
      isoTimestamp(value as Instant)
        .replace(/[TZ]/g, " ")
        .trim(),
    literal: cast("DATETIME(6)"),
  },
  time: { format: (value) => formatMicros(value as number), literal: cast("TIME(6)") },
};

/** The values of a SET with more members are too many to list in a condition. */
const LISTED_SET_MEMBERS_MAX = 10;

function orderOf(column: ColumnDefinition): string {
  if (column.members) return `${kindOf(column)} ${crc32(JSON.stringify(column.members))}`;
  return column.collation ?? kindOf(column);
}

function isLargeSet(column: ColumnDefinition): boolean {
  return kindOf(column) === "set" && column.members!.length > LISTED_SET_MEMBERS_MAX;
}

/** SQL for the number of an ENUM or a SET. Without the cast, the 64th member would be its sign. */
export function memberNumberOf(column: ColumnDefinition): string {
  return `CAST(${quoteName(column.name)} AS UNSIGNED)`;
}

function operandOf(column: ColumnDefinition): string {
  return isLargeSet(column) ? memberNumberOf(column) : quoteName(column.name);
}

/** The server uses the index of an ENUM or a SET only to find equal values. */
function isGreater(column: ColumnDefinition, literal: string): string {
  const { members } = column;
  if (members === undefined || isLargeSet(column)) return `${operandOf(column)} > ${literal}`;
  const length = kindOf(column) === "set" ? 2 ** members.length - 1 : members.length;
  const later = Array.from({ length }, (_, index) => index + 1).slice(Number(literal));
  return later.length > 0 ? `${operandOf(column)} IN (${later.join(", ")})` : "FALSE";
}

function keyTextOf(column: ColumnDefinition, value: Struct[string]): string | undefined {
  const kind = kindOf(column);
  if (kind === "text" && typeof value === "string") return value;
  if (kind === "binary" && value instanceof Uint8Array) return Buffer.from(value).toString("hex");
  const isInteger = kind === "integer" && (typeof value === "number" || typeof value === "bigint");
  return isInteger && !(column.unsigned && value < 0) ? String(value) : undefined;
}

export class KeyOrder {
  /** Undefined if the table has no primary key, or one with a type that cannot mark a place in it, such as a geometry. */
  static of(table: TableDefinition): KeyOrder | undefined {
    const indexes = table.primaryKey.map((name) => table.columns.findIndex((column) => column.name === name));
    const columns = indexes.map((index) => table.columns[index]!);
    const isUsable = columns.length > 0 && columns.every((column) => keyTypes[kindOf(column)] !== undefined);
    return isUsable ? new KeyOrder(columns, indexes) : undefined;
  }

  private constructor(
    readonly columns: readonly ColumnDefinition[],
    private readonly indexes: readonly number[],
  ) {}

  /** A text that changes whenever the order of the rows does. */
  get description(): string {
    return this.columns.map((column) => `${column.name} ${orderOf(column)}`).join(", ");
  }

  /**
   * Whether the key of a row from the binlog can seem less than it is. An empty member looks like an invalid value, and the catalog
   * shows `?` for a character of four bytes.
   */
  get hasUnclearMembers(): boolean {
    return this.columns.some(({ members }) => members?.some((member) => member === "" || member.includes("?")));
  }

  /** The conditions for checksums compare keys as text or bytes, which sort differently for these types. */
  get allowsChecksums(): boolean {
    return this.columns.every((column) => column.members === undefined && kindOf(column) !== "bit");
  }

  /** The same order for the rows of another definition of the table. Undefined if that lacks a column of the key. */
  within({ columns, primaryKey }: TableDefinition): KeyOrder | undefined {
    const indexes = this.columns.map((key) =>
      columns.findIndex((column) => column.name === key.name && kindOf(column) === kindOf(key)),
    );
    const isSameKey = !indexes.includes(-1) && this.columns.every(({ name }) => primaryKey.includes(name));
    return isSameKey ? new KeyOrder(this.columns, indexes) : undefined;
  }

  keyOf(row: SelectedRow): string[] {
    return this.columns.map((column, at) => {
      const index = this.indexes[at]!;
      return row.memberNumbers?.[index] ?? keyTypes[kindOf(column)]!.format(row[index]!, column);
    });
  }

  /** The condition for the rows after a key. A comparison of row constructors would not use the index in MariaDB. */
  after(key: readonly string[]): string {
    const literals = this.literals(key);
    const equalities = this.columns.map((column, at) => `${operandOf(column)} = ${literals[at]}`);
    const alternatives = this.columns.map((column, at) => [
      ...equalities.slice(0, at),
      isGreater(column, literals[at]!),
    ]);
    return alternatives.map((parts) => `(${parts.join(" AND ")})`).join(" OR ");
  }

  /** The condition for the rows with these keys of records. Undefined unless those have the columns' own values. */
  among(keys: readonly Struct[]): string | undefined {
    const texts = keys.map((key) => this.columns.map((column) => keyTextOf(column, key[column.name])));
    if (keys.length === 0 || texts.some((key) => key.includes(undefined))) return undefined;
    const rows = texts.map((key) => this.literals(key as string[]));
    if (this.columns.length === 1) return `${quoteName(this.columns[0]!.name)} IN (${rows.join(", ")})`;
    const pairsOf = (row: string[]) => row.map((literal, at) => `${quoteName(this.columns[at]!.name)} = ${literal}`);
    return rows.map((row) => `(${pairsOf(row).join(" AND ")})`).join(" OR ");
  }

  /** The key as a row constructor. */
  row(key: readonly string[]): string {
    return `(${this.literals(key).join(", ")})`;
  }

  private literals(key: readonly string[]): string[] {
    return this.columns.map((column, at) => keyTypes[kindOf(column)]!.literal(key[at] ?? "", column));
  }
}
