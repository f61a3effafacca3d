// The steps of a query before its select list: sources, joins, WHERE, PARTITION BY, table functions, GROUP BY and HAVING.
import type { Row } from "@moldau/rows";
import type { Analysis } from "../analysis/analyze";
import { columnsIn, idOf, type Input, onlyInputOf } from "../analysis/inputs";
import { checkKeyType } from "../catalog";
import type { Call, Expression } from "../syntax";
import { aggregate, windowsPerRecord } from "./aggregate-steps";
import { FanOut } from "./fan-out";
import { filterRows, type Flow, mapRows, type Planning, type StreamFlow } from "./flow";
import { join } from "./join-steps";
import { expansion } from "./projection";
import { readSource, toTable } from "./read-source";
import { type Key, keyRowOf } from "./record-rows";

/** `results` are the expressions that the caller will evaluate on the rows. */
export function querySteps(planning: Planning, analysis: Analysis, results: readonly Expression[]): Flow {
  const { partitionBy, tableFunctions, groupBy, having } = analysis;
  const fanOut = new FanOut(windowsPerRecord(analysis.query.window));
  const later = [...results, ...(partitionBy ?? []), ...(groupBy ?? []), having];
  let flow = joinedSources(planning, analysis, later, fanOut);
  if (partitionBy) flow = rekey(planning, flow as StreamFlow, partitionBy);
  if (tableFunctions.length > 0) flow = expanded(planning, flow as StreamFlow, tableFunctions, fanOut);
  return groupBy ? filter(planning, aggregate(planning, flow, analysis), having) : flow;
}

function expanded(planning: Planning, flow: StreamFlow, calls: readonly Call[], fanOut: FanOut): StreamFlow {
  const compiler = planning.compiler(flow);
  const { layout, expand } = expansion(compiler, calls, fanOut.rowsMax);
  planning.steps.push(`Expand ${calls.map(idOf).join(", ")}`);
  // The later steps run within `forward`, so all rows of a record share one budget.
  const stream = flow.stream.processValues<Row | null>((step) => ({
    process: compiler.budget.perCall(({ value: row }: { readonly value: Row | null }) => {
      const rows = row ? expand(row) : [];
      if (flow.isCounted) fanOut.add(rows.length);
      // A step reports its own failure, and `forward` returns.
      for (const value of rows) if (!compiler.budget.isExhausted) step.forward({ value });
    }),
  }));
  return { ...flow, layout, stream };
}

function filter<F extends Flow>(planning: Planning, flow: F, condition: Expression | undefined): F {
  if (!condition) return flow;
  planning.steps.push(`Filter by ${idOf(condition)}`);
  return filterRows(flow, planning.compiler(flow).predicate(condition));
}

function joinedSources(
  planning: Planning,
  analysis: Analysis,
  later: readonly (Expression | undefined)[],
  fanOut: FanOut,
): Flow {
  const { inputs, joins, where, groupBy } = analysis;
  const { steps, syntheticKey } = joins;
  const idsIn = (expressions: readonly (Expression | undefined)[]) => new Set(columnsIn(expressions).map(idOf));
  const conditionsAfter = (count: number) => steps.slice(count).flatMap(({ left, right }) => [left, right]);
  const everything = idsIn([...later, where, ...conditionsAfter(0)]);
  const conditions = placeConditions(analysis);
  const read = (input: Input) => filter(planning, readSource(planning, input, everything), conditions.get(input));

  const first = read(inputs[0]!);
  let flow: Flow = first;
  if (steps.length === 0 && inputs[0]!.source.kind === "TABLE") {
    flow = toTable(planning, first, planning.isPersistent || where || groupBy ? "source-1" : undefined);
  }
  const filters = inputs
    .flatMap((input) => conditions.get(input) ?? [])
    .map(idOf)
    .join(" AND ");
  for (const [index, step] of steps.entries()) {
    const needed = idsIn([...later, conditions.get(undefined), ...conditionsAfter(index + 1)]);
    flow = join(planning, flow, read(step.input), { step, number: index + 1, needed, fanOut, filters });
  }
  if (syntheticKey) {
    const slot = { id: idOf(syntheticKey), type: flow.keying.types[0]! };
    flow = { ...flow, keying: { ...flow.keying, ids: [[slot.id, ...flow.keying.ids[0]!]] } };
    if (everything.has(slot.id))
      flow = mapRows(flow, [...flow.layout, slot], (row, key) => [...row, keyRowOf(key)?.[0] ?? null]);
  }
  return filter(planning, flow, conditions.get(undefined));
}

/** Moves the parts of WHERE that concern one stream before the joins, where that gives the same result. The rest has the key undefined. */
function placeConditions({ where, inputs, joins: { steps } }: Analysis): Map<Input | undefined, Expression> {
  const placed = new Map<Input | undefined, Expression>();
  if (!where) return placed;
  const canMove = (input: Input) =>
    steps.length > 0 &&
    input.source.kind === "STREAM" &&
    steps.every(({ kind, method }) => kind === "INNER" || (method === "streamTable" && input === inputs[0]));
  const parts = new Map<Input | undefined, Expression[]>();
  for (const part of where.kind === "logical" && where.operator === "AND" ? where.operands : [where]) {
    const input = onlyInputOf(part, inputs);
    const place = input && canMove(input) ? input : undefined;
    if (!parts.get(place)?.push(part)) parts.set(place, [part]);
  }
  for (const [place, operands] of parts) {
    placed.set(
      place,
      operands.length === 1 ? operands[0]! : { kind: "logical", operator: "AND", operands, at: where.at },
    );
  }
  return placed;
}

/** Only changes keys: the sink's topic does the partitioning. */
function rekey(planning: Planning, flow: StreamFlow, partitionBy: readonly Expression[]): StreamFlow {
  const { layout, keying } = flow;
  const isKey = (expression: Expression, index: number) => keying.ids[index]!.includes(idOf(expression));
  if (partitionBy.length > 0 && partitionBy.length === keying.ids.length && partitionBy.every(isKey)) return flow;
  const compiler = planning.compiler(flow);
  const keys = partitionBy.map((expression) => compiler.value(expression));
  for (const [index, key] of keys.entries()) checkKeyType(key, partitionBy[index]!.at);
  const keyOf = compiler.row(keys);
  // A record without a value still has the parts of the new key that follow from its old key.
  const keyIndexOf = (id: string) => keying.ids.findIndex((ids) => ids.includes(id));
  const keyIndexes = layout.map(({ id }) => keyIndexOf(id));
  const usesOnlyKey = (expression: Expression) =>
    columnsIn([expression]).every((column) => keyIndexOf(idOf(column)) >= 0);
  const keyOfKey = compiler.row(
    keys.map((key, index) => (usesOnlyKey(partitionBy[index]!) ? key : { evaluate: () => null })),
  );
  const select = (key: Key, row: Row | null): Key =>
    row ? keyOf(row) : keyOfKey(keyIndexes.map((index) => keyRowOf(key)?.[index] ?? null));
  planning.steps.push(`Key by ${partitionBy.map(idOf).join(", ") || "NULL"}`);
  return {
    ...flow,
    stream: flow.stream.selectKey(keys.length === 0 ? () => null : select),
    keying: planning.internalKeying(keys.map(({ type }, index) => ({ id: idOf(partitionBy[index]!), type }))),
  };
}
