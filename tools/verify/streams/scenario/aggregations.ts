// The aggregations of a scenario, like java/Aggregations.java.
import {
  type KGroupedStream,
  type KTable,
  Serdes,
  SessionWindows,
  SlidingWindows,
  TimeWindows,
  type Windowed,
} from "@moldau/streams";
import { combine, combineOrNull, key, type Text } from "./functions";
import type { AggregateOperation, Aggregation, Step, Store, Windows } from "./scenario";
import { optionalName, type StepOf, storeOf, type Stream, type Table, TEXT, timeLimitOf } from "./step-options";

type Group = KGroupedStream<string, Text>;
type AggregateStep = StepOf<AggregateOperation>;

const initial = (): Text => "0";
const merger = (_key: string, a: Text, b: Text): Text => combine(a, "~", b);

function partsOf(step: Step & { store: Store }) {
  const store = { ...storeOf(step, step.store), stepName: optionalName(step) };
  // The types of some reducers exclude null, which the scenario returns on purpose.
  const reducer = (operator: string) => (aggregate: Text, value: Text) =>
    combineOrNull(step.id, aggregate, operator, value)!;
  const aggregator =
    (operator: string) =>
    (_key: string, value: Text, aggregate: Text): Text =>
      reducer(operator)(aggregate, value);
  return { store, counts: { ...store, value: Serdes.long }, reducer, aggregator };
}

export function groupsOf(step: AggregateStep, inputs: readonly Stream[]): Group[] {
  return inputs.map((input, index) => {
    const grouped = { name: step.named || inputs.length > 1 ? `group${step.id}-${index}` : undefined, ...TEXT };
    return step.regroup ? input.groupBy((k, v) => key(step.id, k, v)!, grouped) : input.groupByKey(grouped);
  });
}

function cogroupOf(step: AggregateStep, [first, ...rest]: readonly Group[]) {
  const { aggregator } = partsOf(step);
  return rest.reduce((cogroup, group) => cogroup.cogroup(group, aggregator("*")), first!.cogroup(aggregator("+")));
}

const asText = (counts: KTable<string, number>): Table =>
  counts.mapValues((count): Text => String(count), { value: TEXT.value });

export function plainAggregate(step: AggregateStep, groups: readonly Group[]): Table {
  const { store, counts, reducer, aggregator } = partsOf(step);
  switch (step.kind) {
    case "count":
      return asText(groups[0]!.count(counts));
    case "reduce":
      return groups[0]!.reduce(reducer("+"), store) as Table;
    case "aggregate":
      return groups[0]!.aggregate(initial, aggregator("+"), store);
    case "cogroup":
      return cogroupOf(step, groups).aggregate(initial, store);
  }
}

export function tableAggregate(step: Step & { kind: Aggregation; store: Store }, table: Table): Table {
  const { store, counts, reducer, aggregator } = partsOf(step);
  const name = step.named ? `group${step.id}` : undefined;
  const group = table.groupBy((k, v) => [key(step.id, k, v)!, v], { name, ...TEXT });
  switch (step.kind) {
    case "count":
      return asText(group.count(counts));
    case "reduce":
      return group.reduce(reducer("+"), reducer("-"), store) as Table;
    case "aggregate":
      return group.aggregate(initial, aggregator("+"), aggregator("-"), store);
  }
}

export function windowedAggregate(step: AggregateStep, windows: Windows, groups: readonly Group[]): Stream {
  let table = windowedTable(step, windows, groups) as KTable<Windowed<string>, Text | number>;
  if (step.suppress?.timeLimitMs !== undefined) table = table.suppress(timeLimitOf(step, step.suppress));
  else if (step.suppress)
    table = table.suppress({ name: `suppress${step.id}`, untilWindowCloses: true }) as typeof table;
  const stream = table.toStream().mapValues((value) => (value === null ? null : String(value)));
  const keySerde =
    windows.type === "session" ? Serdes.sessionWindowed(TEXT.key) : Serdes.timeWindowed(TEXT.key, windows.sizeMs);
  stream.to(`windows-${step.id}`, { key: keySerde, value: TEXT.value });
  return stream.map((k, v) => [k.key, v === null ? null : combine(v, "@", String(k.window.endMs % 100_000))]);
}

function windowedTable(step: AggregateStep, windows: Windows, groups: readonly Group[]) {
  const { store, counts, reducer, aggregator } = partsOf(step);
  const { sizeMs, graceMs } = windows;
  const options = { emit: step.emitFinal ? "onWindowClose" : "onWindowUpdate" } as const;
  if (windows.type === "session") {
    const sessions = SessionWindows.of({ inactivityGapMs: sizeMs, graceMs });
    if (step.kind === "cogroup") return cogroupOf(step, groups).windowedBy(sessions).aggregate(initial, merger, store);
    const windowed = groups[0]!.windowedBy(sessions, options);
    if (step.kind === "aggregate") return windowed.aggregate(initial, aggregator("+"), merger, store);
    return step.kind === "count" ? windowed.count(counts) : windowed.reduce(reducer("+"), store);
  }
  const timed =
    windows.type === "time"
      ? TimeWindows.of({ sizeMs, advanceMs: windows.advanceMs, graceMs })
      : SlidingWindows.of({ timeDifferenceMs: sizeMs, graceMs });
  if (step.kind === "cogroup") return cogroupOf(step, groups).windowedBy(timed).aggregate(initial, store);
  const windowed = groups[0]!.windowedBy(timed, options);
  if (step.kind === "aggregate") return windowed.aggregate(initial, aggregator("+"), store);
  return step.kind === "count" ? windowed.count(counts) : windowed.reduce(reducer("+"), store);
}
