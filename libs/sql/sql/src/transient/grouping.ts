// GROUP BY, WINDOW and aggregates over an input that ends. Unlike in a stream, NULL forms a group, no row is late, and aggregates
// without GROUP BY return one row even if there is no input.
import type { Row, Value } from "@moldau/rows";
import { layoutOfGroups } from "../planner/aggregate-steps";
import type { Compiler, Layout } from "../planner/layout";
import type { AggregateNode } from "../planner/logical/nodes";
import type { Window } from "../syntax";
import { canonicalText } from "../values/compare";
import { checkPadding } from "../values/database-types";
import { type Accumulator, pullAggregate } from "./accumulators";
import { bytesOfValue, copyValue, type Memory } from "./memory";

export interface Grouping {
  /** The layout of the rows of groups. */
  readonly layout: Layout;
  start(memory: Memory): { add(this: void, row: Row): void; rows(): Iterable<Row> };
}

/** `timeIndex` is the position of ROWTIME, and `report` logs a ValueError. @throws SqlError */
export function planGrouping(
  node: AggregateNode,
  compiler: Compiler,
  timeIndex: number,
  report: (error: unknown) => null,
): Grouping {
  const { groupBy, calls, window } = node;
  const keys = groupBy.map((key) => compiler.groupKey(key));
  for (const [index, { type }] of keys.entries()) checkPadding(type, groupBy[index]!.at);
  const keyOf = compiler.row(keys);
  const aggregates = calls.map((call) => pullAggregate(call, compiler.scope(call)));
  const addTo = (groups: readonly Group[], row: Row): void => {
    for (const [index, aggregate] of aggregates.entries()) {
      try {
        const args = aggregate.argumentsOf(row);
        if (args) for (const { accumulators } of groups) accumulators[index]!.add(args);
      } catch (error) {
        report(error);
      }
    }
  };
  const resultOf = (accumulator: Accumulator): Value => {
    try {
      return accumulator.result();
    } catch (error) {
      return report(error);
    }
  };
  return {
    layout: layoutOfGroups(node, [...keys, ...aggregates]),
    start(memory) {
      const constructors = aggregates.map((aggregate) => aggregate.start(memory));
      const table = new GroupTable(window, () => constructors.map((create) => create()), memory, report);
      if (keys.length === 0 && !window) table.groupsOf([], 0);
      return {
        add: (row) => addTo(table.groupsOf(keyOf(row), row[timeIndex] as number), row),
        *rows() {
          for (const { key, accumulators, startMs, endMs } of table.groups())
            yield [...key, ...accumulators.map(resultOf), startMs, endMs];
        },
      };
    },
  };
}

interface Group {
  readonly key: Row;
  readonly accumulators: readonly Accumulator[];
  startMs: number;
  endMs: number;
}

/** An estimate of a group and of each of its accumulators, without their values. */
const OBJECT_BYTES = 64;

class GroupTable {
  /** The groups, by key and window. The entry of a key with sessions has all of them, in the order of time. */
  private readonly entries = new Map<string, Group[]>();

  constructor(
    private readonly window: Window | undefined,
    private readonly createAccumulators: () => Accumulator[],
    private readonly memory: Memory,
    private readonly report: (error: unknown) => void,
  ) {}

  *groups(): Iterable<Group> {
    for (const groups of this.entries.values()) yield* groups;
  }

  /** The groups that a row belongs to. The bounds of windows are those of Kafka Streams. */
  groupsOf(key: Row, timeMs: number): readonly Group[] {
    const { window } = this;
    const identity = canonicalText(key);
    if (window === undefined) return [this.fixed(identity, key, 0, 0)];
    if (window.kind === "SESSION") return [this.session(this.entryOf(identity), key, timeMs, window.gap.ms)];
    const [sizeMs, advanceMs] = [window.size.ms, (window.kind === "HOPPING" ? window.advance : window.size).ms];
    const groups: Group[] = [];
    const firstMs = Math.floor(Math.max(0, timeMs - sizeMs + advanceMs) / advanceMs) * advanceMs;
    for (let startMs = firstMs; startMs <= Math.max(0, timeMs); startMs += advanceMs) {
      groups.push(this.fixed(`${identity}${startMs}`, key, startMs, startMs + sizeMs));
    }
    return groups;
  }

  private fixed(identity: string, key: Row, startMs: number, endMs: number): Group {
    return (this.entryOf(identity)[0] ??= this.create(key, startMs, endMs));
  }

  /** Sessions are more than the gap apart, so a row extends one, joins two, or starts a new one. */
  private session(sessions: Group[], key: Row, timeMs: number, gapMs: number): Group {
    const index = sessions.findLastIndex(({ endMs }) => endMs + gapMs < timeMs) + 1;
    const isReached = (group: Group | undefined): group is Group =>
      group !== undefined && group.startMs - gapMs <= timeMs;
    if (!isReached(sessions[index])) sessions.splice(index, 0, this.create(key, timeMs, timeMs));
    const [session, next] = [sessions[index]!, sessions[index + 1]];
    session.startMs = Math.min(session.startMs, timeMs);
    session.endMs = Math.max(session.endMs, timeMs);
    if (!isReached(next)) return session;
    sessions.splice(index + 1, 1);
    session.endMs = next.endMs;
    this.memory.charge(-bytesOf(next));
    for (const [position, accumulator] of session.accumulators.entries()) {
      try {
        accumulator.merge(next.accumulators[position]!);
      } catch (error) {
        this.report(error);
      }
    }
    return session;
  }

  private entryOf(identity: string): Group[] {
    let entry = this.entries.get(identity);
    if (entry === undefined) {
      this.memory.charge(bytesOfValue(identity));
      this.entries.set(identity, (entry = []));
    }
    return entry;
  }

  private create(key: Row, startMs: number, endMs: number): Group {
    const group = { key: copyValue(key), accumulators: this.createAccumulators(), startMs, endMs };
    this.memory.charge(bytesOf(group));
    return group;
  }
}

function bytesOf({ key, accumulators }: Group): number {
  return bytesOfValue(key) + OBJECT_BYTES * (1 + accumulators.length);
}
