// The last step of a view's topology. It turns changes (rows with weights) into the records of the view's topic, and keeps
// the store that pull queries read. A view that is computed again has a `generation`, and deletes the keys that only its
// predecessor wrote.

import { type Row, Types } from "@moldau/rows";
import { customStep, type Header, type KeyValueStore, type Serde, storeIn, Stores } from "@moldau/topology";
import { columnsOf, type Source } from "../../catalog";
import { type Stream, withWindow } from "../../planner/flow";
import { internalSerde } from "../../planner/internal-serde";
import { Compiler } from "../../planner/layout";
import type { Materialization } from "../../planner/persistent-plan";
import type { ViewColumn } from "../logical/nodes";
import { GENERATED_KEY, generatedKey } from "../operators/generated-key";
import { keyingOf } from "../operators/operator";
import { type Changes, type ChangeStream, EMPTY_KEY, type KeyChanges, textStore, type ViewSteps } from "./changes";
import { takeWithheld } from "./withheld";

const STORE = "result";
const WITHHELD = "withheld";

/** The header by which a view that was computed again recognizes its own records. */
function generationMark({ context }: ViewSteps, { topic, view }: Source): Header {
  return { name: "__view", value: context.environment.toBytes(`${view!.generation} ${topic}`, "utf8") };
}

/** The keys that earlier queries have written to the view's topic. Those that the result lacks get tombstones. */
function inheritedKeys(steps: ViewSteps, sink: Source, layout: readonly ViewColumn[], mark: Header): Changes {
  const isOwn = ({ name, value }: Header) =>
    name === mark.name && value?.length === mark.value!.length && value.every((byte, at) => byte === mark.value![at]);
  const presence: Serde<true | null> = { sharesBytes: false, serialize: () => null, deserialize: () => true };
  const records = steps.builder.stream(sink.topic, {
    name: "read-result",
    key: steps.context.serdeOf(sink, "key", columnsOf(sink, "key")),
    value: presence,
  });
  const stream: ChangeStream = customStep(
    records,
    { name: "inherited" },
    ({ forward }) =>
      (key, value, timeMs, headers) => {
        if (key !== null && value !== null && !headers.some(isOwn))
          forward(null, [{ row: key, weight: 1 }], timeMs, []);
      },
  );
  return { layout, branches: [{ stream, isInternal: steps.isSingleTask }] };
}

type Candidate = readonly [count: number, row: Row];

/**
 * `columns` are those of the sink, unless its last one is generated. The new row of a key can arrive before the removal of the old one,
 * from another task, so the store keeps all present rows of a key, and the last one is the result.
 */
export function writeResult(
  steps: ViewSteps,
  changes: Changes,
  columns: readonly ViewColumn[],
  sink: Source,
): Materialization {
  const { context } = steps;
  const isGenerated = sink.columns.length > columns.length;
  const input = isGenerated
    ? steps.run(generatedKey(columns, context), [changes], [...columns, GENERATED_KEY])
    : changes;
  const isKey = (_: unknown, index: number) => sink.columns[index]?.role === "key";
  const keys = [...columns, GENERATED_KEY].filter(isKey);
  const candidateType = Types.struct([
    { name: "COUNT", type: Types.BIGINT },
    { name: "ROW", type: Types.struct(sink.columns) },
  ]);
  const definition = Stores.keyValue({
    name: STORE,
    key: internalSerde(
      keys.map(({ type }) => type),
      context.environment,
      "key",
    ),
    value: internalSerde([Types.array(candidateType)], context.environment),
  });
  const rows = steps.textOf(sink.columns);

  const by = keys.map((key) => key.reference);
  const mark = sink.view?.generation ? generationMark(steps, sink) : undefined;
  const inputs = [input, ...(mark ? [inheritedKeys(steps, sink, keys, mark)] : [])].map((each) => ({
    ...each,
    ...keyingOf(new Compiler(each.layout, context), by),
  }));
  const waiting = steps.isSingleTask ? textStore(WITHHELD) : undefined;

  const results = steps.keyed(
    STORE,
    inputs,
    ({ step, store: untyped }) => {
      const { task, forward } = step;
      const store = untyped as unknown as KeyValueStore<Row, [Candidate[]]>;
      const apply = ({ key, inputs: [ofKey = [], inherited = []] }: KeyChanges): void => {
        const before = store.get(key)?.[0] ?? [];
        const candidates = new Map(before.map((each) => [rows.print(each[1]), each]));
        for (const { row, text, weight } of ofKey)
          candidates.set(text, [(candidates.get(text)?.[0] ?? 0) + weight, row]);
        const after = [...candidates.values()].filter(([count]) => count > 0);
        store.put(key, after.length > 0 ? [after] : null);
        const needsTombstone = after.length === 0 && inherited.length > 0;
        if (after.at(-1) === before.at(-1) && !needsTombstone) return;
        forward(
          key,
          after.at(-1)?.[1].filter((value, index) => !isKey(value, index)) ?? null,
          task.timestampMs,
          mark ? [...task.headers.filter(({ name }) => name !== mark.name), mark] : task.headers,
        );
      };
      if (!waiting) return apply;
      let withheld = takeWithheld(storeIn(task, waiting), { keys: steps.textOf(keys), rows });
      return (each) => {
        for (const earlier of withheld) apply(earlier);
        withheld = [];
        if (each.text !== EMPTY_KEY) apply(each);
      };
    },
    { stores: waiting ? [definition, waiting] : [definition], needsStart: waiting !== undefined },
  ) as unknown as Stream;
  results.to(sink.topic, {
    name: "write",
    key: withWindow(context.serdeOf(sink, "key", columnsOf(sink, "key")), undefined),
    value: context.serdeOf(sink, "value", columnsOf(sink, "value")),
  });
  return {
    store: STORE,
    kind: "keyValue",
    isKeyRouted: !isGenerated,
    hasPlainKeys: false,
    // The row ends with ROWTIME, ROWPARTITION and ROWOFFSET, of which a stored row has only the first.
    rowOf: (_key, stored, timestampMs) => [...(stored as [Candidate[]])[0].at(-1)![1], timestampMs, null, null],
  };
}
