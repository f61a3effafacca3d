// Runs the operators of a view in a Streams topology, on stores with changelogs. Between its steps, a record is a list of
// changes: rows with a weight, which is negative for a removal. Each stateful step sums the weights of equal rows in memory,
// and passes the net changes of each key to its operator when the task flushes. Changes commute, so the result does not
// depend on the order in which partitions are read.

import type { Row } from "@moldau/rows";
import {
  customStep,
  type Header,
  type KeyValueStore,
  type KStream,
  type Serde,
  Serdes,
  type Step,
  type StoreBuilder,
  storeIn,
  Stores,
  StreamsBuilder,
  withOwnKeyChecks,
} from "@moldau/topology";
import { idOf } from "../../analysis/inputs";
import type { Source } from "../../catalog";
import type { PlanContext } from "../../planner/context";
import { type RowText, rowText } from "../../planner/internal-serde";
import type { Layout } from "../../planner/layout";
import type { Keying, Operator } from "../operators/operator";
import type { Change } from "../state/state";
import { TextState } from "../state/text-state";
import { Backlog, TaskAccount } from "./backlog";

export type ChangeStream = KStream<unknown, readonly Change[]>;

export interface Branch {
  readonly stream: ChangeStream;
  /** Whether the branch has passed a repartition topic, and so has the view's number of partitions. */
  readonly isInternal: boolean;
  /** The ids of the expressions whose hash gives the partition of a row. */
  readonly placedBy?: readonly string[] | undefined;
}

/** The inputs of a UNION ALL stay apart until the next repartition, because tasks that are merged earlier could form a cycle. */
export interface Changes {
  readonly branches: readonly Branch[];
  readonly layout: Layout;
}

type KeyedInput = Changes & Keying;

/** The net change of one row in a batch. `text` identifies the row. */
export interface NetChange {
  readonly row: Row;
  readonly text: string;
  weight: number;
}

export interface KeyChanges {
  readonly key: Row;
  /** The text that identifies the key. It has no line break. */
  readonly text: string;
  /** The changes, for each input of the step. */
  readonly inputs: readonly NetChange[][];
}

export type TextStore = KeyValueStore<string, string>;

interface KeyedTask {
  readonly step: Step;
  readonly store: TextStore;
  emit(row: Row, weight: number): void;
}

type Open = (task: KeyedTask) => (changes: KeyChanges) => void;

interface BatchOptions {
  readonly stores?: readonly StoreBuilder<unknown>[];
  /** Whether the empty key is processed once without changes when its task starts. */
  readonly needsStart?: boolean;
  /** With this interval, the empty key is also processed without changes from then on. */
  readonly tickMs?: number;
  /** Whether the changes of one key may be applied in several parts. */
  readonly splitsKeys?: boolean;
}

/** An estimate of a change, its row and its slot in a map. */
const CHANGE_BYTES = 200;
/** The task limits its caches only between records, but one change can have any number of results. */
const BATCH_BYTES_MAX = 8 << 20;
const FORWARDED_MAX = 1000;
const RECORD_CHARACTERS_MAX = 32 * 1024;
const TICK_MS = 1000;
/** The changes in the first part of a key. The later parts get so many that each fills about one slice. */
const FIRST_PART_CHANGES = 4;
export const EMPTY_KEY = "[]";

export function textStore(name: string): StoreBuilder<TextStore> {
  return Stores.keyValue({ name, key: Serdes.string, value: Serdes.string });
}

const flushesOfTask = (): (() => boolean)[] => [];

/** Yields the changes of a key in parts. The caller applies each before it takes the next, which shows what a change costs. */
function* partsOf(changes: KeyChanges, backlog: Backlog): Iterable<KeyChanges> {
  const { inputs } = changes;
  if (inputs.every(({ length }) => length <= FIRST_PART_CHANGES)) return yield changes;
  for (const [side, all] of inputs.entries()) {
    for (let start = 0, count = FIRST_PART_CHANGES; start < all.length;) {
      const before = backlog.spent;
      yield { ...changes, inputs: inputs.map((_, each) => (each === side ? all.slice(start, start + count) : [])) };
      start += count;
      count = Math.ceil((count * backlog.rowsInSlice) / Math.max(count, backlog.spent - before));
    }
  }
}

/** The topology of a view under construction. Stored views depend on the names of its stores and topics, and so on the order of calls. */
export class ViewSteps {
  readonly builder: StreamsBuilder = withOwnKeyChecks(new StreamsBuilder());
  readonly partitions: number;
  /** Whether all steps run in the task that reads the sources. */
  readonly isSingleTask: boolean;
  readonly context: PlanContext & { readonly account: TaskAccount };
  private count = 0;
  private readonly backlogOfTask = () => new Backlog(this.context.account, this.context);

  constructor(context: PlanContext, { partitions, view }: Source) {
    this.context = { ...context, account: new TaskAccount() };
    this.partitions = partitions;
    this.isSingleTask = view?.followsCommits ?? false;
  }

  nameOf(kind: string): string {
    return `${kind}-${++this.count}`;
  }

  textOf(layout: readonly Pick<Layout[number], "type">[]): RowText {
    return rowText(
      layout.map(({ type }) => type),
      this.context.environment,
    );
  }

  /** Adds the step of an operator. `layout` is that of its result. */
  run(operator: Operator, inputs: readonly Changes[], layout: Layout): Changes {
    const { environment } = this.context;
    const stream = this.keyed(
      this.nameOf(operator.kind),
      inputs.map((input, index) => ({ ...input, ...operator.inputs[index]! })),
      ({ store, emit }) => {
        const process = operator.open({
          state: new TextState(store, environment),
          emit,
          nowMs: () => environment.now(),
        });
        return (changes) => process(changes.key, changes.inputs);
      },
      {
        needsStart: operator.wakes !== undefined,
        splitsKeys: !operator.prefersBatches,
        ...(operator.wakes === "withTime" && { tickMs: TICK_MS }),
      },
    );
    return { layout, branches: [{ stream, isInternal: true, placedBy: operator.placedBy }] };
  }

  /** Adds a step with one store, which receives all changes of a key from all inputs. */
  keyed(name: string, inputs: readonly KeyedInput[], open: Open, options: BatchOptions = {}): ChangeStream {
    const isAlone = inputs.length === 1 && inputs[0]!.branches.length === 1;
    const placed = inputs.map((input) => ({
      ...input,
      branches: input.branches.map((branch) => {
        // With one partition, any internal branch is already in the right task. Otherwise, only a sole input with the same
        // key is.
        const isInPlace =
          this.partitions === 1
            ? branch.isInternal
            : isAlone && JSON.stringify(branch.placedBy) === JSON.stringify(input.by.map(idOf));
        return isInPlace ? branch : this.repartitioned(this.nameOf(`${name}-input`), { ...input, branches: [branch] });
      }),
    }));
    return this.batched(name, placed, open, {
      stores: [textStore(name)],
      ...options,
    });
  }

  /** A record has the changes of one key, each in a line, so that an update within a group stays whole. */
  private repartitioned(name: string, input: KeyedInput): Branch {
    const sending = this.batched(name, [input], ({ step: { forward, task } }) => ({ text: key, inputs: [changes] }) => {
      let lines = "";
      for (const [index, { weight, text }] of changes!.entries()) {
        lines += `${weight} ${text}\n`;
        if (lines.length + (changes![index + 1]?.text.length ?? Infinity) <= RECORD_CHARACTERS_MAX) continue;
        forward(key, lines, task.timestampMs, task.headers);
        lines = "";
      }
    }) as unknown as KStream<string | null, string | null>;
    const { parse } = this.textOf(input.layout);
    const changeOf = (line: string): Change => ({ weight: parseInt(line), row: parse(line.slice(line.indexOf(" "))) });
    const serde: Serde<string | null> = Serdes.string;
    const stream = sending
      .repartition({
        name,
        key: serde,
        value: serde,
        partitions: this.partitions,
        ...(input.by.length === 0 && { partitioner: () => 0 }),
      })
      .mapValues((lines) => lines!.slice(0, -1).split("\n").map(changeOf));
    return { stream: stream as unknown as ChangeStream, isInternal: true };
  }

  /** Adds up the changes of each row until the task flushes its caches, which it does before each commit at the latest. */
  private batched(
    name: string,
    inputs: readonly KeyedInput[],
    open: Open,
    { stores = [], tickMs, needsStart = false, splitsKeys = false }: BatchOptions = {},
  ): ChangeStream {
    const codecs = inputs.map(({ layout, types, keyOf }) => ({
      keyOf,
      printKey: rowText(types, this.context.environment).print,
      print: this.textOf(layout).print,
    }));
    const merged = inputs
      .flatMap(({ branches }, side) => branches.map(({ stream }) => stream.mapValues((changes) => ({ side, changes }))))
      .reduce((all, stream) => all.merge(stream));

    return customStep(merged, { name, stores }, (step) => {
      const { task, forward } = step;
      let pending = inputs.map(() => new Map<string, NetChange>());
      let [bytes, latestMs, isEmptyKeyDue] = [0, 0, needsStart && task.partition === 0];
      let latestHeaders: readonly Header[] = [];
      let results: Change[] = [];
      const forwardResults = (): void => {
        const changes = results;
        results = [];
        if (changes.length > 0) forward(null, changes, latestMs, latestHeaders);
      };
      const emit = (row: Row, weight: number): void => {
        results.push({ row, weight });
        if (results.length >= FORWARDED_MAX) forwardResults();
      };
      const process = open({ step, emit, store: (stores[0] && storeIn(task, stores[0])) as TextStore });

      const backlog = task.shared(this.backlogOfTask);
      const batches = backlog.addStep();
      function* apply(groups: Iterable<KeyChanges>): Iterator<void> {
        for (const group of groups) {
          for (const part of splitsKeys ? partsOf(group, backlog) : [group]) {
            [task.timestampMs, task.headers] = [latestMs, latestHeaders];
            yield process(part);
          }
        }
        forwardResults();
      }

      const flush = (): boolean => {
        if (bytes === 0 && !isEmptyKeyDue) return false;
        const groups = new Map<string, KeyChanges>();
        const groupOf = (key: Row, text: string) =>
          groups.get(text) ?? groups.set(text, { key, text, inputs: inputs.map(() => []) }).get(text)!;
        if (isEmptyKeyDue) groupOf([], EMPTY_KEY);
        for (const [side, { keyOf, printKey }] of codecs.entries()) {
          for (const change of pending[side]!.values()) {
            if (change.weight === 0) continue;
            const key = keyOf(change.row);
            groupOf(key, printKey(key)).inputs[side]!.push(change);
          }
        }
        const changeCount = pending.reduce((sum, { size }) => sum + size, 0);
        task.cache.bytes -= bytes;
        [pending, bytes, isEmptyKeyDue] = [inputs.map(() => new Map<string, NetChange>()), 0, false];
        backlog.add(batches, changeCount, apply(groups.values()));
        return true;
      };

      // Steps are created from the last to the first. Flushing them from the first on hides the halves of an update from later steps.
      const flushes = task.shared(flushesOfTask);
      const flushAll = () => flushes.filter((each) => backlog.isIdle && each()).length > 0;
      flushes.unshift(flush);
      if (flushes.length === 1) {
        step.onFlush(flushAll);
        step.track(backlog);
      }
      if (isEmptyKeyDue && tickMs !== undefined) {
        step.schedule(tickMs, "wallClockTime", () => {
          isEmptyKeyDue = true;
          flushAll();
        });
      }
      if (isEmptyKeyDue) {
        step.track({
          isIdle: true,
          isFull: false,
          get deadlineMs() {
            return isEmptyKeyDue ? 0 : Infinity;
          },
          poll: () => void (isEmptyKeyDue && flushAll()),
          close() {},
        });
      }

      return (_key, value, timestampMs, headers) => {
        const { side, changes } = value as { side: number; changes: readonly Change[] };
        [latestMs, latestHeaders] = [Math.max(latestMs, timestampMs), headers];
        for (const { row, weight } of changes) {
          const text = codecs[side]!.print(row);
          const known = pending[side]!.get(text);
          if (known) {
            known.weight += weight;
            continue;
          }
          pending[side]!.set(text, { row, text, weight });
          bytes += CHANGE_BYTES + 3 * text.length;
          task.cache.bytes += CHANGE_BYTES + 3 * text.length;
        }
        if (bytes > BATCH_BYTES_MAX) flush();
      };
    });
  }
}

export function mapChanges(
  { branches }: Changes,
  layout: Layout,
  map: (changes: readonly Change[]) => readonly Change[],
): Changes {
  return { layout, branches: branches.map((branch) => ({ ...branch, stream: branch.stream.mapValues(map) })) };
}
