// CREATE TYPE and the columns of other queries let a short statement name a type of exponential size.
import type { DataType } from "@moldau/rows";
import { type Span, SqlError } from "@moldau/sql-catalog";
import { NESTING_MAX } from "./cursor";

const PARTS_MAX = 100_000;

interface Size {
  /** Types and fields. A long name counts as several. */
  readonly parts: number;
  readonly depth: number;
}

/** Types share their members, so each one is measured once. */
const sizes = new WeakMap<DataType, Size>();

/** @throws SqlError */
export function checkTypeSize(type: DataType, at: Span): void {
  checkRowSize([{ type }], at);
}

/** The limit applies to all columns together. @throws SqlError */
export function checkRowSize(columns: readonly { readonly type: DataType }[], at: Span): void {
  const { parts, depth } = totalOf(columns);
  if (parts > PARTS_MAX) throw new SqlError(`The types have more than ${PARTS_MAX} fields and elements.`, at);
  if (depth > NESTING_MAX) throw new SqlError(`A type nests more than ${NESTING_MAX} levels.`, at);
}

function totalOf(members: readonly { readonly name?: string; readonly type: DataType }[]): Size {
  let [parts, depth] = [0, 0];
  for (const { name = "", type } of members) {
    const size = sizeOf(type);
    parts += size.parts + (name.length >> 5);
    depth = Math.max(depth, size.depth);
  }
  return { parts, depth };
}

function sizeOf(type: DataType): Size {
  if (!sizes.has(type)) {
    const { parts, depth } = totalOf(membersOf(type));
    sizes.set(type, { parts: parts + 1, depth: depth + 1 });
  }
  return sizes.get(type)!;
}

function membersOf(type: DataType): readonly { readonly type: DataType }[] {
  if (type.kind === "STRUCT") return type.fields;
  if (type.kind === "ARRAY") return [{ type: type.element }];
  return type.kind === "MAP" ? [{ type: type.key }, { type: type.value }] : [];
}
