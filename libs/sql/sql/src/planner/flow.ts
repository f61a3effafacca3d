// The planner builds a topology step by step. A flow is the output of the steps so far: a KStream or KTable, with the layout
// of its rows (the expression at each index) and its keying (the types and serialization of its keys). Each step takes a
// flow and returns a new one. `Planning` holds what the steps share.

import { type DataType, formatType, type Row } from "@moldau/rows";
import { type KStream, type KTable, type Serde, Serdes, StreamsBuilder, withOwnKeyChecks } from "@moldau/topology";
import type { Analysis } from "../analysis/analyze";
import { columnsOf, keyEncodingOf, type KeyWindow, type Source } from "../catalog";
import type { PlanContext } from "./context";
import type { FanOut } from "./fan-out";
import { internalSerde } from "./internal-serde";
import { Compiler, type Layout, type Slot } from "./layout";
import type { Key } from "./record-rows";

/** A null row is a tombstone. */
export type Stream = KStream<Key, Row | null>;
export type Table = KTable<Key, Row | null>;

export interface Keying {
  readonly types: readonly DataType[];
  readonly window: KeyWindow | undefined;
  /** For stores and repartition topics, without the window. */
  readonly serde: Serde<Row | null>;
  /** Identifies the byte format of `serde`. */
  readonly encoding: string;
}

interface Records {
  readonly layout: Layout;
  readonly keying: Keying;
}

export interface StreamFlow extends Records {
  readonly stream: Stream;
  readonly table?: undefined;
  /** Whether an earlier step already counts the rows that each input record produces, which `FanOut` limits. */
  readonly isCounted?: boolean | undefined;
}

export interface TableFlow extends Records {
  /** Adds the steps after the last store, which a revised query replaces. Call it once. */
  readonly table: () => Table;
  /** The last store before this point, with its table, and how its values become rows of this flow. */
  readonly stored:
    | { readonly store: string; readonly table: Table; rowOf(key: Key, value: Row): Row | null }
    | undefined;
}

export type Flow = StreamFlow | TableFlow;

/** Data that outlives a restart: a store, or the records in a repartition topic. */
export interface StateDescription {
  readonly name: string;
  /**
   * What must stay the same for the data to remain valid. Each key is a phrase for error messages, such as "the GROUP BY
   * clause".
   */
  readonly aspects: Readonly<Record<string, string>>;
  /** What each stored row holds. */
  readonly slots: Layout;
  /** Slots and the fields of structs may be added at the end, and are null in earlier rows. */
  readonly isExtensible?: boolean;
  /** How long windows are open and kept. Neither may grow: closed windows would reopen without their data. */
  readonly durationsMs?: Readonly<Record<"GRACE PERIOD" | "RETENTION", number>> | undefined;
}

/** A topology under construction. */
export class Planning {
  readonly builder = withOwnKeyChecks(new StreamsBuilder());
  readonly state: StateDescription[] = [];
  readonly uncheckedColumns = new Set<string>();

  constructor(
    readonly context: PlanContext,
    readonly analysis: Analysis,
    readonly fanOut: FanOut,
    readonly cachesTables = true,
  ) {}

  compiler({ layout }: Pick<Flow, "layout">): Compiler {
    return new Compiler(layout, this.context);
  }

  serde(layout: Layout): Serde<Row | null> {
    return internalSerde(
      layout.map(({ type }) => type),
      this.context.environment,
    );
  }

  /** The keys of a repartition topic that nothing else has to match. */
  internalKeying(types: readonly DataType[]): Keying {
    return internalKeying(types, this.context);
  }

  /** Records a store or repartition topic, so that CREATE OR REPLACE can check whether its data stays valid. */
  addState(
    name: string,
    { layout, keying }: Records,
    aspects: StateDescription["aspects"],
    options: Pick<StateDescription, "isExtensible" | "durationsMs"> = {},
  ): void {
    const key = JSON.stringify([keying.types.map((type) => formatType(type)), keying.encoding]);
    this.state.push({
      name,
      aspects: { ...aspects, "the format of its key": key },
      slots: layout,
      ...options,
    });
  }
}

function internalKeying(types: readonly DataType[], { environment }: PlanContext): Keying {
  return { types, window: undefined, serde: internalSerde(types, environment, "key"), encoding: "internal" };
}

/** A key with a schema id is stored in the internal format, because the id depends on its producer. */
export function keyingOf(source: Source, context: PlanContext): Keying {
  const keys = columnsOf(source, "key");
  const [types, encoding, { window }] = [keys.map(({ type }) => type), keyEncodingOf(source), source];
  if (encoding === undefined) return { ...internalKeying(types, context), window };
  return { types, window, serde: context.serdeOf(source, "key", keys), encoding };
}

export function describeSlot({ id, type }: Slot): string {
  return `${id} (${formatType(type)})`;
}

export function withWindow(serde: Serde<Row | null>, window: KeyWindow | undefined): Serde<Key> {
  if (!window) return serde as Serde<Key>;
  return (
    window.type === "SESSION" ? Serdes.sessionWindowed(serde) : Serdes.timeWindowed(serde, window.sizeMs)
  ) as Serde<Key>;
}

export function keySerdeOf({ serde, window }: Keying): Serde<Key> {
  return withWindow(serde, window);
}

/** Transforms each row that is not a tombstone. */
export function mapRows<F extends Flow>(flow: F, layout: Layout, map: (row: Row, key: Key) => Row): F {
  if (!flow.table) return { ...flow, layout, stream: flow.stream.mapValues((row, key) => row && map(row, key)) };
  return {
    ...flow,
    layout,
    table: () => flow.table().mapValues((row, key) => map(row!, key)),
    stored: followedBy(flow, map),
  };
}

/** A table deletes the key of a row that no longer matches. A stream drops such rows, and its tombstones. */
export function filterRows<F extends Flow>(flow: F, matches: (row: Row) => boolean): F {
  const predicate = (_key: Key, row: Row | null) => row !== null && matches(row);
  if (!flow.table) return { ...flow, stream: flow.stream.filter(predicate) };
  return {
    ...flow,
    table: () => flow.table().filter(predicate),
    stored: followedBy(flow, (row) => (matches(row) ? row : null)),
  };
}

function followedBy({ stored }: TableFlow, next: (row: Row, key: Key) => Row | null): TableFlow["stored"] {
  if (!stored) return undefined;
  return {
    ...stored,
    rowOf(key, value) {
      const row = stored.rowOf(key, value);
      return row && next(row, key);
    },
  };
}

export function storedTable(table: Table, store: string): Pick<TableFlow, "table" | "stored"> {
  return { table: () => table, stored: { store, table, rowOf: (_key, value) => value } };
}

export function streamOf(flow: Flow): Stream {
  return flow.table ? flow.table().toStream() : flow.stream;
}
