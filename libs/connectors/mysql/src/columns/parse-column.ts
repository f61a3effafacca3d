import type { Flavor } from "../config";
import { type ColumnDefinition, kindOf } from "./definition";

/** A row of information_schema.COLUMNS. */
export interface CatalogColumn {
  readonly name: string;
  /** Such as `decimal(10,2) unsigned` or `enum('a','b')`. */
  readonly type: string;
  readonly nullable: string;
  readonly default: string | null;
  readonly charset: string | null;
  readonly collation: string | null;
  readonly extra: string;
}

const QUOTED = /'(?:[^'\\]|''|\\.)*'/gs;
const ESCAPES: Readonly<Record<string, string>> = { "0": "\0", n: "\n", r: "\r", Z: "\x1a" };

export function parseColumn(row: CatalogColumn, flavor: Flavor): ColumnDefinition {
  const [, type = "", args = "", attributes = ""] = /^(\w+)(?:\((.*)\))?(.*)$/s.exec(row.type) ?? [];
  const members = type === "enum" || type === "set" ? (args.match(QUOTED) ?? []).map(unquote) : undefined;
  const [length, scale] = members || args === "" ? [] : args.split(",").map(Number);
  const column: ColumnDefinition = {
    name: row.name,
    type,
    unsigned: attributes.includes("unsigned"),
    zerofill: attributes.includes("zerofill"),
    length,
    scale,
    members,
    charset: row.charset ?? undefined,
    collation: row.collation ?? undefined,
    nullable: row.nullable === "YES",
    autoIncremented: row.extra.includes("auto_increment"),
    generated: /(VIRTUAL|STORED) GENERATED/.test(row.extra),
  };
  // MariaDB's binlog shows a vector as the binary string that it is stored in.
  if (type === "vector" && flavor === "mariadb") return { ...column, type: "varbinary", length: 4 * length! };
  if (row.default === null) return column;
  if ((type === "datetime" || type === "timestamp") && /^current_timestamp(\(\d?\))?$/i.test(row.default)) {
    return { ...column, defaultsToNow: true };
  }
  return row.extra.includes("DEFAULT_GENERATED")
    ? column
    : { ...column, default: constantOf(row.default, column, flavor) };
}

/** MySQL shows a constant as its value, and MariaDB as a literal. Undefined for NULL and for an expression. */
function constantOf(text: string, column: ColumnDefinition, flavor: Flavor): Buffer | undefined {
  const kind = kindOf(column);
  if (kind === "bit") {
    const bits = /^b'([01]+)'$/.exec(text)?.[1];
    const digits = 2 * Math.ceil((column.length ?? 1) / 8);
    return bits === undefined ? undefined : Buffer.from(BigInt(`0b${bits}`).toString(16).padStart(digits, "0"), "hex");
  }
  const hex = kind === "binary" ? (flavor === "mysql" ? /^0x(\w*)$/ : /^x'(\w*)'$/).exec(text)?.[1] : undefined;
  if (hex !== undefined) {
    const bytes = Buffer.from(hex, "hex");
    return column.type === "binary" ? Buffer.concat([bytes], column.length) : bytes;
  }
  if (flavor === "mysql" || /^-?[\d.]+(e[+-]?\d+)?$/i.test(text)) return Buffer.from(text);
  return text.match(QUOTED)?.[0] === text ? Buffer.from(unquote(text)) : undefined;
}

function unquote(literal: string): string {
  return literal
    .slice(1, -1)
    .replace(/''|\\(.)/gs, (_, escaped?: string) => (escaped === undefined ? "'" : (ESCAPES[escaped] ?? escaped)));
}
