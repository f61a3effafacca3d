// Joins are evaluated from left to right: each one joins the result so far with one more source.
import type { KeyWindow } from "../catalog";
import { type ColumnReference, type Expression, type Join, quoteName, SqlError } from "../syntax";
import { idOf, type Input, NameGenerator, onlyInputOf, qualify } from "./inputs";

export interface JoinStep extends Pick<Join, "kind" | "within" | "at"> {
  readonly method: "streams" | "streamTable" | "tables" | "foreignKey";
  readonly input: Input;
  readonly left: Expression;
  readonly right: Expression;
  /** Whether the records of a side already have its expression as their key. */
  readonly isLeftKeyed: boolean;
  readonly isRightKeyed: boolean;
}

/** The expressions that stand for one key column. The first one that is selected gives the column its name. */
export type KeyColumn = readonly Expression[];

export interface Joins {
  readonly steps: readonly JoinStep[];
  readonly keys: readonly KeyColumn[];
  /** The name of a key that equals no column, as after a FULL JOIN. */
  readonly syntheticKey: ColumnReference | undefined;
}

/**
 * Chooses the method of each join, and determines the key of the result. `inputs[0]` is the source of FROM, and each join
 * adds the next input. A result whose key equals no column gets a generated key column, ROWKEY.
 */
export function analyzeJoins(joins: readonly Join[], inputs: readonly Input[]): Joins {
  const steps: JoinStep[] = [];
  let keys: readonly KeyColumn[] = inputs[0]!.keys.map((key) => [key]);
  for (const [index, join] of joins.entries()) {
    const input = inputs[index + 1]!;
    const { left, right } = sidesOf(join, inputs.slice(0, index + 2));
    const isLeftKeyed = isOnlyKey(left, keys);
    const isRightKeyed = isOnlyKey(
      right,
      input.keys.map((key) => [key]),
    );
    const sides = { ...join, input, left, right, isLeftKeyed, isRightKeyed };
    const step = { ...sides, method: methodOf(sides, inputs[0]!, steps) };
    checkWindows(step, inputs[0]!);
    steps.push(step);
    if (step.method === "foreignKey") continue;
    // The result is keyed by the join condition, so both of its sides stand for the key. After a FULL JOIN, either may be
    // NULL.
    keys = [join.kind === "FULL" ? [] : [...(isLeftKeyed ? keys[0]! : [left]), right]];
  }
  keys = keys.map((key) => key.filter(({ kind }) => kind === "column"));
  if (keys[0]?.length !== 0) return { steps, keys, syntheticKey: undefined };
  const syntheticKey = {
    kind: "column",
    name: new NameGenerator(inputs).like("ROWKEY"),
    at: joins.at(-1)!.at,
  } as const;
  return { steps, keys: [[syntheticKey]], syntheticKey };
}

/** Whether the expression stands for the key of an outer join, but is NULL in a row without a partner. */
export function isOptionalKey(expression: Expression, { steps }: Joins): boolean {
  if (expression.kind !== "column") return false;
  const joined = steps.map(({ input }) => input);
  const index = joined.findIndex((input) => idOf(input.reference(expression.name)) === idOf(expression));
  const isCompared = steps.some(({ left, right }) => [left, right].map(idOf).includes(idOf(expression)));
  return isCompared && (steps[index]?.kind === "LEFT" || steps.slice(index + 1).some(({ kind }) => kind === "RIGHT"));
}

function isOnlyKey(expression: Expression, keys: readonly KeyColumn[]): boolean {
  return keys.length === 1 && keys[0]!.some((key) => idOf(key) === idOf(expression));
}

/** Splits the condition into the expression of the newly joined source, which is the last input, and that of an earlier source. */
function sidesOf({ on }: Join, inputs: readonly Input[]): { left: Expression; right: Expression } {
  const condition = qualify(on, inputs);
  if (condition.kind !== "comparison" || condition.operator !== "=") {
    throw new SqlError("A join condition is one comparison with '='. Move other conditions to WHERE.", on.at);
  }
  const [isFirstRight, isSecondRight] = [condition.left, condition.right].map((side) => {
    const owner = onlyInputOf(side, inputs);
    if (!owner)
      throw new SqlError("Each side of a join condition must use the columns of exactly one source.", side.at);
    return owner === inputs.at(-1);
  });
  if (isFirstRight === isSecondRight) {
    throw new SqlError(`The condition must compare ${quoteName(inputs.at(-1)!.alias)} with an earlier source.`, on.at);
  }
  return isSecondRight ? condition : { left: condition.right, right: condition.left };
}

/** Chooses how a join is computed, from the kinds of its sides and their keys. Rejects the combinations that are not supported. */
function methodOf(join: Omit<JoinStep, "method">, first: Input, earlier: readonly JoinStep[]): JoinStep["method"] {
  const { kind, within, input, left, right, at } = join;
  if (input.source.kind === "STREAM") {
    if (first.source.kind === "TABLE")
      throw new SqlError("A table cannot be joined with a stream. Put the stream first.", at);
    if (!within) throw new SqlError("A join of two streams needs a WITHIN clause.", at);
    return "streams";
  }
  if (within) throw new SqlError("WITHIN applies only to a join of two streams.", within.at);
  if (!join.isRightKeyed) {
    const keys = input.keys.map(idOf);
    const remedy = keys.length === 1 ? `Join on ${keys[0]}.` : "That key must be a single column, such as a STRUCT.";
    throw new SqlError(`A table can only be joined on its primary key. ${remedy}`, right.at);
  }
  const isOneSided = kind === "INNER" || kind === "LEFT";
  if (first.source.kind === "STREAM") {
    if (!isOneSided) throw new SqlError("A join of a stream with a table is an INNER or a LEFT JOIN.", at);
    return "streamTable";
  }
  if (join.isLeftKeyed) return "tables";
  // After a FULL JOIN, the key of either side is the key of the result, or null.
  const keyedSides = earlier.flatMap((step) => (step.method === "tables" ? [step.left, step.right] : []));
  if (isOnlyKey(left, [keyedSides])) return "tables";
  if (earlier.length > 0) throw new SqlError("Only the first join of a query can be on a foreign key.", left.at);
  if (!isOneSided) throw new SqlError("A join on a foreign key is an INNER or a LEFT JOIN.", at);
  return "foreignKey";
}

/** A window is part of the key, so windowed sources join only on their keys. */
function checkWindows({ input, isLeftKeyed, isRightKeyed, at }: JoinStep, first: Input): void {
  const [left, right] = [first.source.window, input.source.window];
  if (!left && !right) return;
  const [a, b] = [left, right].map(describeWindow);
  if (a !== b) {
    throw new SqlError(
      `The keys of the sources cannot match: ${quoteName(first.alias)} has ${a}, and ${quoteName(input.alias)} has ${b}.`,
      at,
    );
  }
  if (!isLeftKeyed || !isRightKeyed) throw new SqlError("Windowed sources can only be joined on their keys.", at);
}

function describeWindow(window: KeyWindow | undefined): string {
  if (!window) return "no windows";
  return window.type === "SESSION" ? "session windows" : `windows of ${window.sizeMs} ms`;
}
