// Finds the columns and struct fields of a source that a query reads, so that an invalid value in another field does not
// make the query skip the row. Each use of a column gives a path: `items[1]->price` reads `["PRICE"]` of ITEMS. The column's
// type is then narrowed to the fields on its paths.

import { type DataType, type Field, Types } from "@moldau/rows";
import { spellingOf } from "../expressions/scope";
import { childrenOf, type Expression } from "../syntax";
import type { Analysis } from "./analyze";
import { idOf, type Input } from "./inputs";

/** The columns that a query reads, by name. Their types lack the struct fields that it does not read. */
export type UsedColumns = ReadonlyMap<string, DataType>;

/**
 * The field names that lead to a value, outermost first. Arrays and maps add no name. An empty path reads the whole value,
 * and a final null reads none of its fields, as IS NULL does.
 */
type Path = readonly (string | null)[];

export function usedColumnsIn(analysis: Analysis, input: Input): UsedColumns {
  const { selected, orderBy, where, groupBy = [], partitionBy = [], having, joins } = analysis;
  const paths = new Map<string, Path[]>(input.fields.map(({ name }) => [idOf(input.reference(name)), []]));
  const visit = (node: Expression, path: Path): void => {
    if (node.kind === "column") paths.get(idOf(node))?.push(path);
    for (const [index, child] of childrenOf(node).entries()) visit(child, index === 0 ? pathOfOperand(node, path) : []);
  };
  const results = [...selected, ...orderBy].map(({ expression }) => expression);
  const conditions = joins.steps.flatMap(({ left, right }) => [left, right]);
  for (const node of [...results, ...conditions, where, ...groupBy, ...partitionBy, having]) if (node) visit(node, []);
  return new Map(
    input.fields.flatMap(({ name, type }) => {
      const own = paths.get(idOf(input.reference(name)))!;
      return own.length === 0 ? [] : [[name, narrowed(type, own)] as const];
    }),
  );
}

/** What a node reads of its first operand, if `path` is read of its result. */
function pathOfOperand(node: Expression, path: Path): Path {
  const called = node.kind === "call" ? node.name.text.toUpperCase() : undefined;
  if (node.kind === "field") return [node.name.text, ...path];
  if (node.kind === "subscript" || called === "EXPLODE") return path;
  return node.kind === "isNull" || called === "ARRAY_LENGTH" ? [null] : [];
}

function narrowed(type: DataType, paths: readonly Path[]): DataType {
  if (paths.some((path) => path.length === 0)) return type;
  if (type.kind === "ARRAY") return Types.array(narrowed(type.element, paths));
  if (type.kind === "MAP") return Types.map(type.key, narrowed(type.value, paths));
  if (type.kind !== "STRUCT") return type;
  const names = new Set(type.fields.map(({ name }) => name));
  const firsts = paths.map(([first]) => first && spellingOf(first, (name) => names.has(name)));
  return Types.struct(
    type.fields.flatMap(({ name, type: inner }): Field[] => {
      const rests = paths.filter((_, index) => firsts[index] === name).map((path) => path.slice(1));
      return rests.length === 0 ? [] : [{ name, type: narrowed(inner, rests) }];
    }),
  );
}

/** The fields of a struct, also if it is inside arrays and maps. */
export function fieldsWithin(type: DataType | undefined): readonly Field[] {
  if (type?.kind === "ARRAY") return fieldsWithin(type.element);
  if (type?.kind === "MAP") return fieldsWithin(type.value);
  return type?.kind === "STRUCT" ? type.fields : [];
}
