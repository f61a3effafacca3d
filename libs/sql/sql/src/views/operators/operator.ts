// The interface of a view's stateful operators, and what they share. An operator turns the changes of its inputs into
// changes of its result. A change is a row with a weight: the number of copies that are added, or removed if it is negative.
// Changes commute, except that a row is added before it is removed, and an update adds the new row first. The same operators
// run in an in-process graph of views and in a Streams topology.

import type { DataType, Row, Value } from "@moldau/rows";
import { idOf } from "../../analysis/inputs";
import type { Compiler, Layout } from "../../planner/layout";
import type { Expression } from "../../syntax";
import type { Bag, Change, Entry, OperatorState } from "../state/state";

export type Emit = (row: Row, weight: number) => void;

export interface OperatorTask {
  readonly state: OperatorState;
  readonly emit: Emit;
  nowMs(this: void): number;
}

/** Applies some changes of one key. There is a list for each input. */
export type Process = (key: Row, inputs: readonly (readonly Change[])[]) => void;

/** How the rows of an input are assigned to keys. */
export interface Keying {
  readonly by: readonly Expression[];
  readonly types: readonly DataType[];
  keyOf(this: void, row: Row): Row;
}

/** An operator with state. */
export interface Operator {
  /** The names of stores and topics begin with it. */
  readonly kind: string;
  readonly inputs: readonly Keying[];
  /** The ids of the result's expressions that equal the key. */
  readonly placedBy: readonly string[] | undefined;
  /** Whether the empty key is processed without changes: once at the start, or also whenever time has passed. */
  readonly wakes?: "atStart" | "withTime" | undefined;
  /** Whether a list of changes costs much less than its changes one by one. */
  readonly prefersBatches: boolean;
  open(task: OperatorTask): Process;
}

export const typesOf = (layout: readonly Pick<Layout[number], "type">[]) => layout.map(({ type }) => type);

export function keyingOf(compiler: Compiler, by: readonly Expression[]): Keying {
  const parts = by.map((expression) => compiler.value(expression));
  const types = typesOf(parts);
  if (!types.some(({ kind }) => kind === "DOUBLE")) return { by, types, keyOf: projection(compiler, by, parts) };
  // SQL treats 0 and -0 as one key.
  const keyOf = compiler.row(parts.map(({ evaluate }) => ({ evaluate: (row) => withoutSign(evaluate(row)) })));
  return { by, types, keyOf };
}

function withoutSign(value: Value): Value {
  return value === 0 ? 0 : value;
}

/** Evaluates expressions into a new row. A choice of columns cannot fail or grow, so it needs no budget. */
export function projection(
  compiler: Compiler,
  expressions: readonly Expression[],
  compiled = expressions.map((expression) => compiler.value(expression)),
): (row: Row) => Row {
  const indexes = new Map(compiler.layout.map(({ id }, index) => [id, index]));
  const positions = expressions.flatMap((each) => (each.kind === "column" ? (indexes.get(idOf(each)) ?? []) : []));
  if (new Set(positions).size < expressions.length) return compiler.row(compiled);
  const isUnchanged = positions.length === compiler.layout.length && positions.every((from, to) => from === to);
  return isUnchanged ? (row) => row : picker(positions);
}

export function picker(positions: readonly number[]): (row: Row) => Row {
  return (row) => {
    const picked = new Array<Value>(positions.length);
    for (let index = 0; index < positions.length; index++) picked[index] = row[positions[index]!] ?? null;
    return picked;
  };
}

/** Concatenates two rows. Unlike a spread, it reserves no further elements, which would stay in memory with the row. */
export function joined(left: Row, right: Row): Value[] {
  const row = new Array<Value>(left.length + right.length);
  for (let index = 0; index < left.length; index++) row[index] = left[index]!;
  for (let index = 0; index < right.length; index++) row[left.length + index] = right[index]!;
  return row;
}

const COPIES_MAX = 250_000;
const CHARACTERS_MAX = 32 << 20;

export interface Copy {
  readonly text: string;
  readonly entry: Entry;
}

/** Each copy of each row of a key, sorted by text. `subject` names the rows if they are too many for memory. */
export function copiesOf(bag: Bag, key: Row, subject: string): Copy[] {
  const copies: Copy[] = [];
  let characters = 0;
  bag.scan(key, (entry) => {
    const copy = { text: bag.textOf(entry), entry };
    characters += copy.text.length;
    if (copies.length + entry.count > COPIES_MAX || characters > CHARACTERS_MAX)
      throw new Error(
        `${subject} has more than ${COPIES_MAX} rows or ${CHARACTERS_MAX >> 20} MiB. Create the view again with smaller groups, or aggregate the rows first.`,
      );
    for (let count = 0; count < entry.count; count++) copies.push(copy);
  });
  return copies.sort((a, b) => (a.text < b.text ? -1 : Number(a.text > b.text)));
}
