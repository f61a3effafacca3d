// The steps of the joins of a stream. Their names are Java's. Source: KStreamImplJoin, KStreamImpl.doStreamTableJoin.
import { integerAtLeast, TopologyError } from "../errors";
import { type Joiner, type KeyValueFunction, passThrough } from "../operators/stateless";
import { joinWindow, streamJoin } from "../operators/stream-join";
import { streamTableJoin } from "../operators/stream-table-join";
import type { JoinType } from "../operators/table-join";
import type { TableView } from "../operators/table-store";
import { missingGrace } from "../operators/windows";
import type { AnySerde } from "../serdes/serde";
import { checkedName, internalStore, windowStore } from "../stores/definitions";
import { addStep, BYTES, copartition, type Flow, repartition, requireSerde, requireSerdes } from "./flow";
import type { Joined, Named, StreamJoined } from "./options";
import type { TableFlow } from "./table-flow";

/**
 * Adds a windowed join of two streams. Each side has a step that stores its records, and one that searches the other side's
 * store. A left or outer join also has a store for unmatched records, which are emitted when their window closes.
 */
export function joinStreams(
  thisInput: Flow,
  otherInput: Flow,
  type: JoinType,
  joiner: Joiner,
  options: StreamJoined<unknown, unknown, unknown>,
): Flow {
  const { graph } = thisInput;
  const name = checkedName(options?.name, "A join of two streams");
  const { window: windows, storage, logging, internalNames: names = {} } = options;
  if (windows?.kind !== "join") throw new TopologyError(`Join ${name} needs the option window: JoinWindows.of(…).`);
  const key = requireSerde(options.key ?? thisInput.key ?? otherInput.key, name, "key");
  const value = requireSerde(options.value ?? thisInput.value, name, "value");
  const otherValue = requireSerde(options.otherValue ?? otherInput.value, name, "otherValue");
  const partitioned = (flow: Flow, topic: string, value: AnySerde) =>
    flow.needsRepartition ? repartition(flow, topic, { key, value }) : flow;
  const left = partitioned(thisInput, names.thisRepartition ?? `${name}-left`, value);
  const right = partitioned(otherInput, names.otherRepartition ?? `${name}-right`, otherValue);

  const thisName = `${name}${type === "outer" ? "-outer" : ""}-this-join`;
  const otherName = `${name}${type === "inner" ? "" : "-outer"}-other-join`;
  // Java generates five names here, and the numbers of later steps must match.
  graph.skipNames(5);
  const sizeMs = windows.beforeMs + windows.afterMs;
  const shape = {
    sizeMs,
    retentionMs: sizeMs + windows.graceMs,
    retainsDuplicates: true,
    isIndexed: false,
    isForJoin: true,
  };
  const leftStore = windowStore({ name: names.thisStore ?? `${thisName}-store`, key, value, storage, logging }, shape);
  const rightStore = windowStore(
    { name: names.otherStore ?? `${otherName}-store`, key, value: otherValue, storage, logging },
    shape,
  );
  const outerName = names.outerStore ?? `${name}-${type}-shared-join-store`;
  const unmatched =
    type === "inner" || options.emitsUnmatchedAtOnce
      ? undefined
      : internalStore({ name: outerName, storage, logging, ...BYTES }, "unmatched");
  if (unmatched && windows.hasDefaultGrace) throw missingGrace(`Join ${name} emits its unmatched records`);
  const operators = streamJoin({
    windows,
    joiner,
    left: leftStore,
    right: rightStore,
    unmatched,
    keepsUnmatchedLeft: type !== "inner",
    keepsUnmatchedRight: type === "outer",
  });

  const inputs = [
    graph.add({
      name: `${name}-this-windowed`,
      parents: [left.node],
      operator: joinWindow(leftStore),
      stores: [leftStore],
    }),
    graph.add({
      name: `${name}-other-windowed`,
      parents: [right.node],
      operator: joinWindow(rightStore),
      stores: [rightStore],
    }),
  ];
  const waitMs = Math.max(0, windows.afterMs, type === "outer" ? windows.beforeMs : 0) + windows.graceMs;
  const sides = [thisName, otherName].map((sideName, i) =>
    graph.add({
      name: sideName,
      parents: [inputs[i]!],
      operator: operators[i]!,
      stores: [i === 0 ? rightStore : leftStore, ...(unmatched ? [unmatched] : [])],
      time: {
        graceMs: windows.graceMs,
        hasDefaultGrace: windows.hasDefaultGrace,
        holdsResults: unmatched !== undefined,
        heldFromMs: (timeMs) => timeMs - waitMs,
        joinsStreams: true,
      },
    }),
  );
  const node = graph.add({ name: `${name}-merge`, parents: sides, operator: passThrough });
  if (type !== "inner") graph.keepNullKeys(node);
  return { graph, node, key, topics: copartition(graph, left, right), needsRepartition: false };
}

/**
 * Adds a join of a stream with a table. With `graceMs`, records first wait in a buffer, so that a versioned table can catch
 * up.
 */
export function joinTable(
  input: Flow,
  table: TableFlow,
  isLeft: boolean,
  joiner: Joiner,
  options: Joined<unknown, unknown>,
): Flow {
  const { graph } = input;
  const { graceMs } = options;
  const key = options.key ?? input.key ?? table.key;
  const serdes = { key, value: options.value };
  const stream = input.needsRepartition
    ? repartition(input, checkedName(options.repartitionName ?? options.name, "A join after a change of keys"), serdes)
    : input;
  if (graceMs !== undefined) checkedName(options.name, "A join with graceMs");
  const name = graph.name(isLeft ? "KSTREAM-LEFTJOIN" : "KSTREAM-JOIN", options.name);
  const view = table.view();
  if (graceMs !== undefined && !table.isVersioned) {
    throw new TopologyError(
      `Join ${name} has graceMs, so its table must be versioned. Give the table historyRetentionMs.`,
    );
  }
  const buffer =
    graceMs === undefined
      ? undefined
      : {
          graceMs: integerAtLeast(0, "graceMs", graceMs),
          store: internalStore({ name: `${name}-Buffer`, ...requireSerdes(name, serdes, stream) }, "joinBuffer"),
        };
  const stores = buffer ? [buffer.store, ...view.stores] : view.stores;
  const heldFromMs = buffer && ((timeMs: number) => timeMs - buffer.graceMs);
  const time = { graceMs, heldFromMs, holdsResults: buffer !== undefined, looksUp: true };
  const node = addStep(
    stream,
    name,
    streamTableJoin({ table: view, joiner, isLeft, isVersioned: table.isVersioned, buffer }),
    { stores, time },
  );
  if (isLeft) graph.keepNullKeys(node);
  return { graph, node, key, topics: copartition(graph, stream, table), needsRepartition: false };
}

export function joinGlobalTable(
  input: Flow,
  table: TableView,
  functions: { readonly keyOf: KeyValueFunction; readonly joiner: Joiner; readonly isLeft: boolean },
  options: Named,
): Flow {
  const name = input.graph.name("KSTREAM-LEFTJOIN", options.name);
  const node = addStep(input, name, streamTableJoin({ table, ...functions }), { stores: table.stores });
  if (functions.isLeft) input.graph.keepNullKeys(node);
  return { ...input, node, value: undefined };
}
