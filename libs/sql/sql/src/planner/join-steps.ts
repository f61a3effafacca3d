// The steps of joins. The Nth join names its stores and topics `join-N…`, and the store of the Nth source is `source-N`.
import { formatType, type Row, typesEqual } from "@moldau/rows";
import { JoinWindows, type KTable } from "@moldau/topology";
import { idOf } from "../analysis/inputs";
import type { JoinStep } from "../analysis/joins";
import { checkKeyType } from "../catalog";
import { type Expression, quoteName, SqlError } from "../syntax";
import type { FanOut } from "./fan-out";
import {
  type Flow,
  type Keying,
  keySerdeOf,
  mapRows,
  type Planning,
  repartition,
  storedIn,
  type Stream,
  type StreamFlow,
  streamOf,
  type Table,
  type TableFlow,
} from "./flow";
import { type Layout, narrowing } from "./layout";
import { toTable } from "./read-source";
import type { Key } from "./record-rows";

/** ksqlDB keeps windows without a GRACE PERIOD open until a day after their start. */
export const DEFAULT_LIFETIME_MS = 24 * 60 * 60 * 1000;

type Joiner = (left: Row | null, right: Row | null) => Row;

export interface JoinPlan {
  readonly step: JoinStep;
  /** From 1. */
  readonly number: number;
  /** The ids of the columns that later steps use. */
  readonly needed: ReadonlySet<string>;
  readonly fanOut: FanOut;
  /** The parts of WHERE that streams have passed before they reach a store. */
  readonly filters: string;
}

/** A source that is a table arrives as a stream, because it may need a repartition topic before its store. */
export function join(planning: Planning, left: Flow, right: StreamFlow, plan: JoinPlan): Flow {
  const { step } = plan;
  const [leftKey, rightKey] = [planning.compiler(left).value(step.left), planning.compiler(right).value(step.right)];
  if (!typesEqual(leftKey.type, rightKey.type)) {
    const types = `${formatType(leftKey.type)} and ${formatType(rightKey.type)}`;
    throw new SqlError(
      `The sides of a join condition must have the same type, but are ${types}. Use CAST.`,
      step.left.at,
    );
  }
  checkKeyType(leftKey, step.left.at);
  if (step.method === "foreignKey") return joinByForeignKey(planning, left as StreamFlow, right, plan);

  const keying = sharedKeying(planning, left, right, step, [{ id: idOf(step.left), type: leftKey.type }]);
  const align = (flow: Flow, side: "left" | "right") => aligned(planning, flow, keying, side, plan);
  const [first, second] = [align(left, "left"), align(right, "right")];
  const leftIds = step.isLeftKeyed ? left.keying.ids[0]! : [idOf(step.left)];
  const ids = { INNER: [...leftIds, idOf(step.right)], LEFT: leftIds, RIGHT: [idOf(step.right)], FULL: [] }[step.kind];
  const result = { ...keying, ids: [ids] };
  if (step.method === "streams") return joinStreams(planning, first as StreamFlow, second as StreamFlow, result, plan);
  const table = asTable(planning, second, `source-${plan.number + 1}`);
  if (step.method === "streamTable") return joinStreamWithTable(planning, first as StreamFlow, table, result, plan);
  return joinTables(
    planning,
    asTable(planning, first, plan.number === 1 ? "source-1" : `join-${plan.number}-left`),
    table,
    result,
    plan,
  );
}

function asTable(planning: Planning, flow: Flow, store: string): TableFlow {
  return flow.table ? flow : toTable(planning, flow, store);
}

/** The partitioning of a side that can stay where it is, preferably the table's. */
function sharedKeying(planning: Planning, left: Flow, right: Flow, step: JoinStep, key: Layout): Keying {
  const [first, second] = [step.isLeftKeyed && left.keying, step.isRightKeyed && right.keying];
  if (first && second && first.partitions !== undefined && first.partitions !== second.partitions) {
    throw new SqlError(
      `Sources that are joined on their keys need the same number of partitions, but ${quoteName(step.input.alias)} has ` +
        `${second.partitions} instead of ${first.partitions}. Copy one of them WITH (PARTITIONS = …).`,
      step.at,
    );
  }
  const candidates = step.method === "streamTable" ? [second, first] : [first, second];
  const kept = candidates.find((keying) => keying && keying.encoding !== undefined);
  return { ...(kept || planning.internalKeying(key)), window: left.keying.window };
}

/** Gives one side the key and the partitions of the join. A stream also loses the columns that nothing needs any more. */
function aligned(
  planning: Planning,
  flow: Flow,
  keying: Keying,
  side: "left" | "right",
  { step, number, needed }: JoinPlan,
): Flow {
  const expression = step[side];
  const isKeyed = side === "left" ? step.isLeftKeyed : step.isRightKeyed;
  const isStream = step.method === "streams" || (step.method === "streamTable" && side === "left");
  const { layout, narrow } = isStream
    ? narrowing(flow.layout, needed)
    : { layout: flow.layout, narrow: (row: Row) => row };
  if (isKeyed && flow.keying.encoding === keying.encoding) {
    return step.method === "streams" ? mapRows(flow, layout, narrow) : flow;
  }
  const keyOf = isKeyed ? (key: Key) => key : keySelector(planning, flow, expression, !isStream);
  const stream: Stream = streamOf(flow).map((key, row) => [keyOf(key, row), row && narrow(row)]);
  return repartition(planning, { stream, layout, keying }, `join-${number}-${side}`, idOf(expression));
}

/** A table is repartitioned only after a FULL JOIN, by a column that is its key or null, so its tombstones keep their key. */
function keySelector(
  planning: Planning,
  flow: Flow,
  expression: Expression,
  isTable: boolean,
): (key: Key, row: Row | null) => Key {
  const { evaluate } = planning.compiler(flow).value(expression);
  return (key, row) => {
    if (row === null) return isTable ? key : null;
    const value = evaluate(row);
    return value === null ? null : [value];
  };
}

/** Joined rows hold the needed slots of both sides. */
function joinerOf(left: Layout, right: Layout, needed: ReadonlySet<string>): { layout: Layout; joiner: Joiner } {
  const [first, second] = [left, right].map((layout) =>
    [...layout.keys()].filter((index) => needed.has(layout[index]!.id)),
  ) as [number[], number[]];
  return {
    layout: [...first.map((index) => left[index]!), ...second.map((index) => right[index]!)],
    joiner(a, b) {
      const row = new Array<Row[number]>(first.length + second.length);
      for (let i = 0; i < first.length; i++) row[i] = a && a[first[i]!]!;
      for (let i = 0; i < second.length; i++) row[first.length + i] = b && b[second[i]!]!;
      return row;
    },
  };
}

function describe(planning: Planning, { kind, left, right }: JoinStep, what: string): Record<string, string> {
  const condition = `${idOf(left)} = ${idOf(right)}`;
  planning.steps.push(`${kind} JOIN ${what} on ${condition}`);
  return { "the join condition": condition, "the type of the join": kind };
}

function joinStreams(
  planning: Planning,
  left: StreamFlow,
  right: StreamFlow,
  keying: Keying,
  plan: JoinPlan,
): StreamFlow {
  const { step, number, needed, fanOut, filters } = plan;
  const { before, after, grace } = step.within!;
  const graceMs = grace?.ms ?? Math.max(0, DEFAULT_LIFETIME_MS - before.ms - after.ms);
  const name = `join-${number}`;
  const aspects = {
    ...describe(planning, step, "of streams"),
    "the WITHIN clause": `${before.ms} ${after.ms} ${grace?.ms}`,
    "the conditions of WHERE that concern one stream": filters,
  };
  planning.addState(`${name}-left`, { layout: left.layout, keying }, aspects);
  planning.addState(`${name}-right`, { layout: right.layout, keying }, aspects);
  const { layout, joiner: combine } = joinerOf(left.layout, right.layout, needed);
  const joiner: Joiner = (a, b) => {
    if (a && b) fanOut.add(1);
    return combine(a, b);
  };
  const isSwapped = step.kind === "RIGHT";
  const [first, second] = isSwapped ? [right, left] : [left, right];
  const [beforeMs, afterMs] = isSwapped ? [after.ms, before.ms] : [before.ms, after.ms];
  const method = ({ INNER: "join", LEFT: "leftJoin", RIGHT: "leftJoin", FULL: "outerJoin" } as const)[step.kind];
  const stream = fanOut
    .counted(first)
    .stream[method as "outerJoin"](fanOut.counted(second).stream, isSwapped ? (b, a) => joiner(a, b) : joiner, {
      name,
      window: JoinWindows.of({ beforeMs, afterMs, graceMs }),
      emitsUnmatchedAtOnce: grace === undefined,
      key: keySerdeOf(keying),
      value: planning.serde(first.layout),
      otherValue: planning.serde(second.layout),
    }) as Stream;
  return { stream, layout, keying, isCounted: true };
}

function joinStreamWithTable(
  planning: Planning,
  left: StreamFlow,
  right: TableFlow,
  keying: Keying,
  plan: JoinPlan,
): StreamFlow {
  describe(planning, plan.step, "with a table");
  const { layout, joiner } = joinerOf(left.layout, right.layout, plan.needed);
  const method = plan.step.kind === "LEFT" ? "leftJoin" : "join";
  return {
    stream: left.stream[method as "leftJoin"](right.table as KTable<NonNullable<Key>, Row>, joiner, {
      name: `join-${plan.number}`,
    }) as Stream,
    isCounted: left.isCounted,
    layout,
    keying,
  };
}

/** The result of a join of tables has a store, which holds every column so that a replaced query can use other ones. */
function tableResult(
  planning: Planning,
  left: TableFlow,
  right: TableFlow,
  keying: Keying,
  { step, number }: JoinPlan,
) {
  const all = new Set([...left.layout, ...right.layout].map(({ id }) => id));
  const { layout, joiner } = joinerOf(left.layout, right.layout, all);
  const name = `join-${number}`;
  // A cache would drop the tombstone that ksqlDB writes when a left row without a partner is deleted.
  const caching = step.method !== "foreignKey";
  const store = { name: `${name}-result`, key: keySerdeOf(keying), value: planning.serde(layout), caching };
  planning.addState(store.name, { layout, keying }, describe(planning, step, "of tables"));
  return { joiner, options: { name, store }, result: { layout, keying, stored: storedIn(store.name) } };
}

function joinTables(planning: Planning, left: TableFlow, right: TableFlow, keying: Keying, plan: JoinPlan): TableFlow {
  const { joiner, options, result } = tableResult(planning, left, right, keying, plan);
  const { kind } = plan.step;
  if (kind === "RIGHT")
    return { ...result, table: right.table.leftJoin(left.table, (b, a) => joiner(a, b), options) as Table };
  const method = ({ INNER: "join", LEFT: "leftJoin", FULL: "outerJoin" } as const)[kind];
  return { ...result, table: left.table[method as "outerJoin"](right.table, joiner, options) as Table };
}

function joinByForeignKey(planning: Planning, first: StreamFlow, second: StreamFlow, plan: JoinPlan): TableFlow {
  // Subscriptions and responses are routed by the bytes of keys.
  const routable = (flow: StreamFlow, side: string) => {
    if (flow.keying.encoding !== undefined) return flow;
    const keying = { ...flow.keying, encoding: "internal", partitions: undefined };
    return repartition(planning, { ...flow, keying }, `join-1-${side}`, keying.ids.join(", "));
  };
  const left = toTable(planning, routable(first, "left"), "source-1");
  const right = toTable(planning, routable(second, "right"), "source-2");
  const { joiner, options, result } = tableResult(planning, left, right, left.keying, plan);
  const keyOf = keySelector(planning, left, plan.step.left, false);
  const method = plan.step.kind === "LEFT" ? "leftJoin" : "join";
  return {
    ...result,
    table: left.table[method as "leftJoin"](right.table, (row) => keyOf(null, row), joiner, options) as Table,
  };
}
