// Builds the topology of a scenario, like java/Topologies.java.
import { type GlobalKTable, JoinWindows, StreamsBuilder, type Topology } from "@moldau/streams";
import { groupsOf, plainAggregate, tableAggregate, windowedAggregate } from "./aggregations";
import { combineOrNull, key, test, type Text, values } from "./functions";
import { processValues, processWithStore } from "./processors";
import type { Scenario, Step } from "./scenario";
import { nameOf, optionalName, storeOf, type Stream, type Table, TEXT, timeLimitOf } from "./step-options";

interface Built {
  readonly builder: StreamsBuilder;
  readonly streams: Map<number, Stream>;
  readonly tables: Map<number, Table>;
  readonly globalTables: Map<number, GlobalKTable<string, string>>;
}

export function buildTopology({ steps }: Scenario): Topology {
  const built: Built = {
    builder: new StreamsBuilder(),
    streams: new Map(),
    tables: new Map(),
    globalTables: new Map(),
  };
  for (const step of steps) {
    const { id } = step;
    if (step.op === "globalTable") {
      built.globalTables.set(id, built.builder.globalTable(`in-${id}`, { name: `store${id}`, ...TEXT }));
      continue;
    }
    const table = tableOf(step, built);
    if (table) built.tables.set(id, table);
    else built.streams.set(id, streamOf(step, built));
    (table?.toStream() ?? built.streams.get(id)!).to(`out-${id}`, TEXT);
  }
  return built.builder.build();
}

function streamOf(step: Step, { builder, streams, tables, globalTables }: Built): Stream {
  const { id, inputs } = step;
  const [first = -1, second = -1] = inputs;
  const input = streams.get(first)!;
  const named = { name: optionalName(step) };
  const joiner = (a: Text, b: Text): Text => combineOrNull(id, a, "&", b);
  const newKey = (k: Text, v: Text): string => key(id, k, v)!;
  switch (step.op) {
    case "stream":
      return builder.stream(`in-${id}`, { ...named, ...TEXT });
    case "filter":
      return input.filter((k, v) => test(id, k, v), named);
    case "filterNot":
      return input.filterNot((k, v) => !test(id, k, v), named);
    case "map":
      return input.map((k, v) => [newKey(k, v), combineOrNull(id, k, ":", v)], named);
    case "selectKey":
      return input.selectKey(newKey, named);
    case "mapValues":
      return input.mapValues((v, k) => combineOrNull(id, k, ":", v), named);
    case "flatMap":
      return input.flatMap<string, Text>((k, v) => values(id, k, v).map((each) => [newKey(k, each), each]), named);
    case "flatMapValues":
      return input.flatMapValues<Text>((v, k) => values(id, k, v), named);
    case "peek":
      return input.peek(() => undefined, named);
    case "split": {
      const { a, rest } = input
        .split({ name: nameOf(step) })
        .branch("a", (k, v) => test(id, k, v))
        .defaultBranch("rest");
      rest.to(`rest-${id}`, TEXT);
      return a;
    }
    case "repartition":
      return input.repartition({ name: nameOf(step), ...TEXT });
    case "merge":
      return input.merge(streams.get(second)!, named);
    case "toStream":
      return tables.get(first)!.toStream(named);
    case "process":
      return processWithStore(step, input);
    case "processValues":
      return processValues(step, input);
    case "aggregate":
      return windowedAggregate(
        step,
        step.windows!,
        groupsOf(
          step,
          inputs.map((each) => streams.get(each)!),
        ),
      );
    case "streamJoin": {
      const { beforeMs, afterMs, graceMs } = step;
      const window = JoinWindows.of({ beforeMs, afterMs, graceMs });
      const options = { name: nameOf(step), window, otherValue: TEXT.value, ...TEXT };
      const other = streams.get(second)!;
      if (step.type === "outer") return input.outerJoin(other, joiner, options);
      return step.type === "inner" ? input.join(other, joiner, options) : input.leftJoin(other, joiner, options);
    }
    case "streamTableJoin": {
      const [table, options] = [tables.get(second)!, { name: nameOf(step), graceMs: step.graceMs, ...TEXT }];
      return step.type === "inner" ? input.join(table, joiner, options) : input.leftJoin(table, joiner, options);
    }
    case "globalJoin": {
      const table = globalTables.get(second)!;
      return step.type === "inner"
        ? input.join(table, newKey, joiner, named)
        : input.leftJoin(table, newKey, joiner, named);
    }
    default:
      throw new TypeError(`${step.op} does not yield a stream`);
  }
}

/** Undefined if the step yields a stream. */
function tableOf(step: Step, { builder, streams, tables }: Built): Table | undefined {
  const { id, inputs } = step;
  const [input, other] = inputs.map((each) => tables.get(each)) as [Table, Table];
  const store = "store" in step && step.store ? storeOf(step, step.store) : undefined;
  const derived = { name: optionalName(step), value: TEXT.value, store };
  const joiner = (a: Text, b: Text): Text => combineOrNull(id, a, "&", b);
  switch (step.op) {
    case "table":
      return builder.table(`in-${id}`, { ...store, stepName: optionalName(step) });
    case "toTable":
      return streams.get(inputs[0]!)!.toTable({ ...store, stepName: nameOf(step) });
    case "aggregate":
      return step.windows
        ? undefined
        : plainAggregate(
            step,
            groupsOf(
              step,
              inputs.map((each) => streams.get(each)!),
            ),
          );
    case "tableAggregate":
      return tableAggregate(step, input);
    case "suppress":
      return input.suppress(timeLimitOf(step, step.suppress));
    case "tableFilter":
      return input.filter((k, v) => test(id, k, v), derived);
    case "tableFilterNot":
      return input.filterNot((k, v) => !test(id, k, v), derived);
    case "tableMapValues":
      return input.mapValues((v, k) => combineOrNull(id, k, ":", v), derived);
    case "tableJoin":
      if (step.type === "outer") return input.outerJoin(other, joiner, derived);
      return step.type === "inner" ? input.join(other, joiner, derived) : input.leftJoin(other, joiner, derived);
    case "foreignKeyJoin": {
      const [foreignKey, options] = [(v: Text, k: Text) => key(id, k, v), { ...derived, name: nameOf(step) }];
      return step.type === "inner"
        ? input.join(other, foreignKey, joiner, options)
        : input.leftJoin(other, foreignKey, joiner, options);
    }
    default:
      return undefined;
  }
}
