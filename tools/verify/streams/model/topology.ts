// The pipelines of a plan as a real topology. Its serializer reuses one buffer, and its aggregators change their argument.
import { setTimeout as delay } from "node:timers/promises";
import {
  JoinWindows,
  type KStream,
  type KTable,
  type Serde,
  Serdes,
  SessionWindows,
  SlidingWindows,
  Stores,
  StreamsBuilder,
  TimeWindows,
  type Topology,
  type Windowed,
} from "@moldau/streams";
import type { ComposedStep, Input, Pipeline, Plan, Route, Row } from "./plan";

export type Value = Pick<Row, "id" | "group" | "kind">;
type Ids = number[];
type Rows = KStream<string, Value>;

export const GLOBAL_INPUT = "g";
/** The output of the upstream topology. */
export const HOP = "hop";
/** The `max.message.bytes` of the output of a copy. */
export const COPY_BYTES_MAX = 100_000;

const scratch = Buffer.alloc(2 * COPY_BYTES_MAX);

function json<T>(): Serde<T> {
  return {
    serialize: (value) => scratch.subarray(0, scratch.write(JSON.stringify(value))),
    deserialize: (bytes) => JSON.parse(Buffer.from(bytes!).toString()) as T,
  };
}

const key = Serdes.string;
const ofIds = { key, value: json<Ids>() };
const ofRows = { key, value: json<Value>() };
const none = (): Ids => [];
const pair = (row: Value | null, other: Value | null): Ids => [row?.id ?? [], other?.id ?? []].flat();

function add(_key: string, { id }: Value, ids: Ids): Ids {
  ids.push(id);
  return ids;
}

function withWindowInKey(table: KTable<Windowed<string>, Ids | null>): KStream<string, Ids | null> {
  return table.toStream().selectKey(({ key, window }) => `${key}@${window.startMs}-${window.endMs}`);
}

class Pipelines {
  readonly builder = new StreamsBuilder();
  private readonly sources = new Map<string, unknown>();

  constructor(
    private readonly plan: Plan,
    private readonly inputSerde: () => Serde<Value>,
  ) {}

  resultsOf(pipeline: Pipeline): KStream<string, Ids | null> {
    const { windowMs, graceMs } = this.plan;
    const { name } = pipeline;
    const store = { name, ...ofIds };
    const rows = (): Rows => this.routed(pipeline, "a", pipeline.route);
    const table = (topic: Input) => this.source(topic).toTable({ name: `${name}-${topic}` });
    switch (pipeline.kind) {
      case "composed":
        return pipeline.steps.reduce(
          (items, step, index) => this.apply(items, step, index),
          rows().mapValues(({ id }) => [id]),
        );
      case "copy":
        return rows().mapValues(({ id, kind }) =>
          kind === "large" ? Array<number>(COPY_BYTES_MAX / 10).fill(1e9) : [id],
        );
      case "aggregate":
        return rows().groupByKey(ofRows).aggregate(none, add, store).toStream();
      case "processor": {
        const lists = Stores.keyValue(store);
        return rows()
          .repartition({ name, ...ofRows })
          .processValues<Ids>(
            (context) => ({
              process({ key, value }) {
                const ids = add(key, value, context.getStore(lists).get(key) ?? []);
                context.getStore(lists).put(key, ids);
                context.forward({ value: ids });
              },
            }),
            { stores: [lists] },
          );
      }
      case "window":
        return withWindowInKey(this.windowed(rows(), pipeline));
      case "rollup":
        return withWindowInKey(
          this.windowed(this.routed(pipeline, "a", "regrouped"), {
            name: `${name}-parts`,
            shape: "tumbling",
            emit: "onClose",
          })
            .toStream()
            .groupBy((): string => "all", ofIds)
            .windowedBy(TimeWindows.of({ sizeMs: 2 * windowMs, graceMs: 0 }))
            .aggregate(none, (_key, part, ids) => [...ids, ...part!], store),
        );
      case "streamJoin": {
        const options = {
          name,
          window: JoinWindows.of({ timeDifferenceMs: windowMs, ...this.grace(pipeline.type !== "join") }),
          ...ofRows,
          otherValue: ofRows.value,
        };
        const [left, right] = [rows(), this.routed(pipeline, "b", pipeline.otherRoute)];
        if (pipeline.type === "outerJoin") return left.outerJoin(right, pair, options);
        return pipeline.type === "join" ? left.join(right, pair, options) : left.leftJoin(right, pair, options);
      }
      case "selfJoin": {
        const shared = this.routed(pipeline, "a", "direct");
        const window = JoinWindows.of({ beforeMs: windowMs, afterMs: windowMs, ...this.grace(false) });
        return shared
          .selectKey((_key, { group }) => group)
          .join(shared, pair, { name, window, ...ofRows, otherValue: ofRows.value });
      }
      case "twoLookups": {
        // The history is shorter than a backlog.
        const versions = this.source("t").toTable({ name: `${name}-t`, key, historyRetentionMs: 4 * graceMs + 1000 });
        const found = { key, value: json<Value & { ids: Ids }>() };
        return this.routed(pipeline, "a", "direct")
          .leftJoin(versions, (row, other) => ({ ...row, ids: pair(row, other) }), { name, ...ofRows, graceMs })
          .selectKey((_key, { group }) => group)
          .leftJoin(versions, ({ ids }, other) => [...ids, ...pair(null, other)], {
            name: `${name}-again`,
            ...found,
            graceMs,
          });
      }
      case "lookup": {
        const { isVersioned, repartitionsTable } = pipeline;
        // A table without versions has no place for a row from the future.
        const updates = this.source("t").filter((_key, value) => isVersioned || value?.kind !== "future");
        const versions = (repartitionsTable ? updates.selectKey((key) => key) : updates).toTable({
          name: `${name}-t`,
          key,
          historyRetentionMs: isVersioned ? 3_600_000 : undefined,
        });
        return rows().leftJoin(versions, pair, { name, ...ofRows, graceMs: isVersioned ? graceMs : undefined });
      }
      case "globalJoin": {
        const all = this.once(GLOBAL_INPUT, () =>
          this.builder.globalTable(GLOBAL_INPUT, { name: "all", key, value: this.inputSerde() }),
        );
        return rows().leftJoin(all, (_key, { group }) => group, pair);
      }
      case "tableGroups":
        return table("t")
          .groupBy((_key, value) => [value.group, value], ofRows)
          .aggregate(none, add, (_key, { id }, ids) => ids.toSpliced(ids.indexOf(id), 1), store)
          .toStream();
      case "tableJoin":
        return table("t").leftJoin(table("u"), pair).toStream();
      case "foreignKeyJoin": {
        const [left, right] = [table("t"), table("u")];
        const groupOf = ({ group }: Value): string => group;
        const updates = (
          pipeline.filters ? left.join(right, groupOf, pair, { name }) : left.leftJoin(right, groupOf, pair, { name })
        ).toStream();
        // Which intermediate updates there are depends on timing, but none may be late.
        if (pipeline.route !== "direct") {
          const windows = TimeWindows.of({ sizeMs: windowMs, graceMs });
          updates
            .groupByKey(ofIds)
            .windowedBy(windows)
            .count({ name: `${name}-updates` });
        }
        return updates;
      }
    }
  }

  private apply(items: KStream<string, Ids>, step: ComposedStep, index: number): KStream<string, Ids> {
    const { windowMs, graceMs, keys } = this.plan;
    const store = { name: `step${index}`, ...ofIds };
    const concat = (x: Ids, y: Ids): Ids => [...x, ...y];
    const append = (ids: Ids, other: Value | null): Ids => ids.concat(other?.id ?? []);
    const unwindowed = (table: KTable<Windowed<string>, Ids | null>) =>
      table.toStream().map(({ key }, ids) => [key, ids!]);
    const tumbling = TimeWindows.of({ sizeMs: windowMs, graceMs });
    const onClose = { emit: "onWindowClose" } as const;
    switch (step) {
      case "filter":
        return items.filter((_key, ids) => Math.min(...ids) % 20 < 7);
      case "rekey":
        return items.selectKey((_key, ids) => keys[(Math.min(...ids) + index) % keys.length]!).repartition(store);
      case "async":
        return items.mapValuesAsync((ids) => delay(ids[0]! % 7, ids));
      case "process":
        return items.processValues<Ids>((context) => ({ process: (record) => context.forward(record) }));
      case "branches":
        return items.filter((_key, ids) => ids[0]! % 2 === 0).merge(items.filter((_key, ids) => ids[0]! % 2 === 1));
      case "versions": {
        const versions = this.source("t").toTable({ name: `versions${index}`, key, historyRetentionMs: 3_600_000 });
        return items.leftJoin(versions, append, { ...store, graceMs });
      }
      case "finalWindow":
        return unwindowed(items.groupByKey(ofIds).windowedBy(tumbling, onClose).reduce(concat, store));
      case "suppressedWindow":
        return unwindowed(
          items
            .groupByKey(ofIds)
            .windowedBy(tumbling)
            .reduce(concat, store)
            .suppress({ name: `final${index}`, untilWindowCloses: true }),
        );
      case "finalSession": {
        const sessions = SessionWindows.of({ inactivityGapMs: windowMs, graceMs });
        return unwindowed(items.groupByKey(ofIds).windowedBy(sessions, onClose).reduce(concat, store));
      }
      case "unmatched": {
        const window = JoinWindows.of({ timeDifferenceMs: windowMs, graceMs });
        return items.leftJoin(this.source("b"), append, { ...store, window, otherValue: ofRows.value });
      }
    }
  }

  private grace(isRequired: boolean): { graceMs?: number } {
    return isRequired || !this.plan.omitsGrace ? { graceMs: this.plan.graceMs } : {};
  }

  private once<T>(topic: string, create: () => T): T {
    if (!this.sources.has(topic)) this.sources.set(topic, create());
    return this.sources.get(topic) as T;
  }

  private source(topic: Input): Rows {
    return this.once(topic, () => this.builder.stream(topic, { key, value: this.inputSerde() }));
  }

  private routed({ name, filters, isAsync }: Pipeline, topic: Input, route: Route): Rows {
    let rows = route === "chained" ? this.once(HOP, () => this.builder.stream(HOP, ofRows)) : this.source(topic);
    if (filters) rows = rows.filter((_key, { id }) => id % 3 !== 0);
    if (isAsync) rows = rows.mapValuesAsync((value) => delay(value.id % 7, value));
    if (route === "twice")
      rows = rows.selectKey((_key, { id }) => `x${id % 4}`).repartition({ name: `${name}-${topic}`, ...ofRows });
    return route === "direct" || route === "chained" ? rows : rows.selectKey((_key, { group }) => group);
  }

  private windowed(
    rows: Rows,
    { name, shape, emit }: Pick<Extract<Pipeline, { kind: "window" }>, "name" | "shape" | "emit">,
  ): KTable<Windowed<string>, Ids | null> {
    const { windowMs: sizeMs } = this.plan;
    const grace = this.grace(emit !== "updates");
    const groups = rows.groupByKey(ofRows);
    const options = { emit: emit === "onClose" ? "onWindowClose" : "onWindowUpdate" } as const;
    const store = { name, ...ofIds };
    const fixed =
      shape === "sliding"
        ? SlidingWindows.of({ timeDifferenceMs: sizeMs, ...grace })
        : TimeWindows.of({ sizeMs, advanceMs: shape === "hopping" ? sizeMs / 2 : sizeMs, ...grace });
    const table: KTable<Windowed<string>, Ids | null> = shape === "session"
      ? groups
          .windowedBy(SessionWindows.of({ inactivityGapMs: sizeMs, ...grace }), options)
          .aggregate(none, add, (_key, x, y) => [...x, ...y], store)
      : groups.windowedBy(fixed, options).aggregate(none, add, store);
    return emit === "suppressed" ? table.suppress({ name: `${name}-final`, untilWindowCloses: true }) : table;
  }
}

export function upstreamTopologyOf(value: Serde<Value>): Topology {
  const builder = new StreamsBuilder();
  builder
    .stream("a", { key, value })
    .selectKey((_key, { group }) => group)
    .to(HOP, ofRows);
  return builder.build();
}

/** Each later version begins with one more stream, which renumbers all tasks. */
export function topologyOf(plan: Plan, version: number, inputSerde: () => Serde<Value>): Topology {
  const pipelines = new Pipelines(plan, inputSerde);
  for (let added = version; added > 0; added--) pipelines.builder.stream(`added${added}`).foreach(() => {});
  for (const pipeline of plan.pipelines) pipelines.resultsOf(pipeline).to(pipeline.name, ofIds);
  return pipelines.builder.build();
}
