// The DSL's interfaces. They are in one file because they refer to each other.
import type { AsyncCall, AsyncOptions } from "../operators/async";
import type { FixedKeyProcessorContext, Processor, ProcessorSupplier } from "../operators/processor";
import type { TopicNameExtractor } from "../operators/sink";
import type { SessionWindows, SlidingWindows, TimeWindows } from "../operators/windows";
import type { Windowed } from "../serdes/windowed";
import type {
  Aggregated,
  DerivedTableOptions,
  EmitOptions,
  ForeignKeyJoined,
  Grouped,
  Joined,
  Materialized,
  Named,
  ProcessOptions,
  Produced,
  Repartitioned,
  SerdeFor,
  StreamJoined,
  ToTableOptions,
  UntilTimeLimit,
  UntilWindowCloses,
  Widened,
} from "./options";

declare const keyType: unique symbol;

/** Makes the key types of two sides of a join agree exactly, apart from null. */
export interface Keyed<K> {
  readonly [keyType]?: (key: NonNullable<K>) => NonNullable<K>;
}

/**
 * This type equals `Keyed`, under a name that explains the compiler's error. That error may show only a method's last
 * overload, which must use it.
 */
interface SameKeyTypeOnBothSides<K> {
  readonly [keyType]?: (key: NonNullable<K>) => NonNullable<K>;
}

/** A value that is present. Steps that drop nulls and tombstones pass it to their functions. */
export type Present<T> = NonNullable<T>;

/** Null, if `T` includes it. */
export type NullOf<T> = Extract<T, null>;

/** Combines the values of two sides of a join. */
export type ValueJoiner<K, V, VO, R> = (value: V, otherValue: VO, key: K) => R;

/** Adds a value to an aggregate, or subtracts it. It may change the aggregate in place, and returns the result. */
export type Aggregator<K, V, A> = (key: K, value: V, aggregate: A) => A;

/** Combines the aggregates of two sessions. */
export type Merger<K, A> = (key: K, aggregate: A, otherAggregate: A) => A;

/**
 * A stream of records. Each method adds a step to the topology and returns its output; a stream may be the input of several steps.
 * After a step that may change keys, the next join or aggregation first sends the records through a repartition topic.
 */
export interface KStream<K, V> extends Keyed<K> {
  /** Keeps the records that the predicate accepts. A predicate such as `(_key, value) => value !== null` narrows the type. */
  filter<R extends V>(predicate: (key: K, value: V) => value is R, options?: Named): KStream<K, R>;
  filter(predicate: (key: K, value: V) => boolean, options?: Named): KStream<K, V>;
  filterNot(predicate: (key: K, value: V) => boolean, options?: Named): KStream<K, V>;
  map<KR, VR>(mapper: (key: K, value: V) => readonly [KR, VR], options?: Named): KStream<KR, VR>;
  mapValues<R>(mapper: (value: V, key: K) => R, options?: Named): KStream<K, R>;
  flatMap<KR, VR>(mapper: (key: K, value: V) => Iterable<readonly [KR, VR]>, options?: Named): KStream<KR, VR>;
  flatMapValues<R>(mapper: (value: V, key: K) => Iterable<R>, options?: Named): KStream<K, R>;
  selectKey<KR>(selector: (key: K, value: V) => KR, options?: Named): KStream<KR, V>;
  /** Calls a function for each record. After a failure, it may be called again for the same record. */
  peek(action: (key: K, value: V) => void, options?: Named): KStream<K, V>;
  foreach(action: (key: K, value: V) => void, options?: Named): void;

  /**
   * Maps values with an asynchronous function. Calls overlap, but results are forwarded in the order of the input, and a commit waits
   * for them. The results are therefore written exactly once, although a call may be repeated after a failure.
   */
  mapValuesAsync<R>(
    mapper: (value: V, key: K, call: AsyncCall) => PromiseLike<R>,
    options?: AsyncOptions,
  ): KStream<K, R>;
  mapAsync<KR, VR>(
    mapper: (key: K, value: V, call: AsyncCall) => PromiseLike<readonly [KR, VR]>,
    options?: AsyncOptions,
  ): KStream<KR, VR>;
  flatMapValuesAsync<R>(
    mapper: (value: V, key: K, call: AsyncCall) => PromiseLike<Iterable<R>>,
    options?: AsyncOptions,
  ): KStream<K, R>;
  flatMapAsync<KR, VR>(
    mapper: (key: K, value: V, call: AsyncCall) => PromiseLike<Iterable<readonly [KR, VR]>>,
    options?: AsyncOptions,
  ): KStream<KR, VR>;
  filterAsync(
    predicate: (key: K, value: V, call: AsyncCall) => PromiseLike<boolean>,
    options?: AsyncOptions,
  ): KStream<K, V>;
  foreachAsync(action: (key: K, value: V, call: AsyncCall) => PromiseLike<unknown>, options?: AsyncOptions): void;

  /** The records of both streams. It has a serde only where both streams have the same one. */
  merge<VO = V>(other: KStream<K, VO>, options?: Named): KStream<K, V | VO>;
  /** Starts a list of branches. Each record goes to the first branch that accepts it. */
  split(options?: Named): BranchedKStream<K, V, never>;
  /** Sends the records through an internal topic. Records without a key are dropped, unless a left or outer join follows. */
  repartition(options: Repartitioned<K, V>): KStream<K, V>;
  to(topic: string | TopicNameExtractor<K, V>, options?: Produced<K, V>): void;
  /** The latest value of each key. A null value deletes its key. */
  toTable(options?: ToTableOptions<K, V>): KTable<Present<K>, V>;

  /** Groups by the current key. Records without a key are dropped. */
  groupByKey(options?: Grouped<K, V>): KGroupedStream<Present<K>, V>;
  /** Groups by a new key, through a repartition topic. A null key drops its record, and an undefined one fails it. */
  groupBy<KR>(
    selector: (key: K, value: V) => KR,
    options: Grouped<KR, V> & { readonly key: SerdeFor<KR> },
  ): KGroupedStream<Present<KR>, V>;

  /** Joins each record with the table's current value for its key, or with the value at its time if the table is versioned. */
  join<VO, R>(
    table: SameKeyTypeOnBothSides<K> & KTable<Present<K>, VO>,
    joiner: ValueJoiner<Present<K>, Present<V>, NoInfer<Present<VO>>, R>,
    options?: Joined<K, V>,
  ): KStream<Present<K>, R>;
  /** This overload is for keys that are a union of literals, and a table with all keys of their type. */
  join<VO, R>(
    table: SameKeyTypeOnBothSides<Widened<K>> & KTable<Widened<K>, VO>,
    joiner: ValueJoiner<Present<K>, Present<V>, NoInfer<Present<VO>>, R>,
    options?: Joined<K, V>,
  ): KStream<Present<K>, R>;
  /** Joins each record with a global table, by any key and without repartitioning. */
  join<KO, VO, R>(
    table: GlobalKTable<KO, VO>,
    keySelector: (key: K, value: Present<V>) => NoInfer<KO> | null,
    joiner: ValueJoiner<K, Present<V>, NoInfer<VO>, R>,
    options?: Named,
  ): KStream<K, R>;
  /** Joins the records of two streams that have the same key and are close in time. Null keys and values are dropped. */
  join<VO, R>(
    other: SameKeyTypeOnBothSides<K> & (KStream<Present<K>, VO> | KStream<K | null, VO>),
    joiner: ValueJoiner<Present<K>, Present<V>, NoInfer<Present<VO>>, R>,
    options: StreamJoined<K, V, VO>,
  ): KStream<Present<K>, R>;

  leftJoin<VO, R>(
    table: SameKeyTypeOnBothSides<K> & KTable<Present<K>, VO>,
    joiner: ValueJoiner<K, Present<V>, NoInfer<VO | null>, R>,
    options?: Joined<K, V>,
  ): KStream<K, R>;
  /** This overload is for keys that are a union of literals, and a table with all keys of their type. */
  leftJoin<VO, R>(
    table: SameKeyTypeOnBothSides<Widened<K>> & KTable<Widened<K>, VO>,
    joiner: ValueJoiner<K, Present<V>, NoInfer<VO | null>, R>,
    options?: Joined<K, V>,
  ): KStream<K, R>;
  leftJoin<KO, VO, R>(
    table: GlobalKTable<KO, VO>,
    keySelector: (key: K, value: Present<V>) => NoInfer<KO> | null,
    joiner: ValueJoiner<K, Present<V>, NoInfer<VO | null>, R>,
    options?: Named,
  ): KStream<K, R>;
  /** Works like `join`. A record that finds no partner is joined with null, after its window has closed. */
  leftJoin<VO, R>(
    other: SameKeyTypeOnBothSides<K> & (KStream<Present<K>, VO> | KStream<K | null, VO>),
    joiner: ValueJoiner<K, Present<V>, NoInfer<VO | null>, R>,
    options: StreamJoined<K, V, VO>,
  ): KStream<K, R>;

  /** Works like `leftJoin`, for the records of both streams. */
  outerJoin<KO extends K | null, VO, R>(
    other: SameKeyTypeOnBothSides<K> & KStream<KO, VO>,
    joiner: ValueJoiner<K | KO, V | null, NoInfer<VO | null>, R>,
    options: StreamJoined<K, V, VO>,
  ): KStream<K | KO, R>;

  /** Adds a processor, which may use stores and punctuators. The types of its output are those of the serdes in the options. */
  process<KR = K, VR = V>(supplier: ProcessorSupplier<K, V, KR, VR>, options?: ProcessOptions<KR, VR>): KStream<KR, VR>;
  /** Adds a processor that keeps keys, so that no repartition topic is needed after it. */
  processValues<R = V>(
    supplier: (context: FixedKeyProcessorContext<R>) => Processor<K, V>,
    options?: Omit<ProcessOptions<K, R>, "key">,
  ): KStream<K, R>;
}

/** The branches of a stream so far. `N` is their names. */
export interface BranchedKStream<K, V, N extends string> {
  branch<Name extends string>(name: Name, predicate: (key: K, value: V) => boolean): BranchedKStream<K, V, N | Name>;
  /** Ends the list with a branch for all other records, and returns the branches by name. */
  defaultBranch<Name extends string>(name: Name): Record<N | Name, KStream<K, V>>;
  /** Ends the list. Records that no branch accepts are dropped. */
  noDefaultBranch(): Record<N, KStream<K, V>>;
}

/**
 * The latest value of each key. `V` includes null if keys can be deleted. The functions of a table's steps never get a deleted value;
 * `toStream` shows deletions as tombstones.
 */
export interface KTable<K, V> extends Keyed<K> {
  /** The name under which the table can be queried, if it has a store. */
  readonly queryableStoreName: string | undefined;
  /** Deletes the keys whose values the predicate rejects. */
  filter(predicate: (key: K, value: Present<V>) => boolean, options?: DerivedTableOptions<K, V>): KTable<K, V | null>;
  filterNot(
    predicate: (key: K, value: Present<V>) => boolean,
    options?: DerivedTableOptions<K, V>,
  ): KTable<K, V | null>;
  /** The mapper may be called more than once for a value. A null result deletes the key. */
  mapValues<R>(mapper: (value: Present<V>, key: K) => R, options?: DerivedTableOptions<K, R>): KTable<K, R | NullOf<V>>;
  /** The table's updates. A cache combines the updates of a key between two commits. */
  toStream(options?: Named): KStream<K, V>;
  /** Holds updates back. */
  suppress(options: K extends Windowed<unknown> ? UntilWindowCloses : never): KTable<K, Present<V>>;
  suppress(options: UntilTimeLimit): KTable<K, V>;
  /** Groups the rows by a new key, through a repartition topic. The selector returns that key and the value to aggregate. */
  groupBy<KR, VR>(
    selector: (key: K, value: Present<V>) => readonly [KR, VR],
    options: Required<Omit<Grouped<KR, VR>, "name">> & Pick<Grouped<KR, VR>, "name">,
  ): KGroupedTable<Present<KR>, Present<VR>>;

  /** Has a row for each key that both tables have. */
  join<VO, R>(
    other: SameKeyTypeOnBothSides<K> & KTable<K, VO>,
    joiner: ValueJoiner<K, Present<V>, NoInfer<Present<VO>>, R>,
    options?: DerivedTableOptions<K, R>,
  ): KTable<K, R | null>;
  /** Joins each row with the row of the other table that its foreign key names. The tables need not be co-partitioned. */
  join<KO, VO, R>(
    other: KTable<KO, VO>,
    foreignKey: (value: Present<V>, key: K) => NoInfer<KO> | null | undefined,
    joiner: ValueJoiner<K, Present<V>, NoInfer<Present<VO>>, R>,
    options: ForeignKeyJoined<K, R>,
  ): KTable<K, R | null>;
  /** Has a row for each key of this table. */
  leftJoin<VO, R>(
    other: SameKeyTypeOnBothSides<K> & KTable<K, VO>,
    joiner: ValueJoiner<K, Present<V>, NoInfer<VO | null>, R>,
    options?: DerivedTableOptions<K, R>,
  ): KTable<K, R | NullOf<V>>;
  leftJoin<KO, VO, R>(
    other: KTable<KO, VO>,
    foreignKey: (value: Present<V>, key: K) => NoInfer<KO> | null | undefined,
    joiner: ValueJoiner<K, Present<V>, NoInfer<VO | null>, R>,
    options: ForeignKeyJoined<K, R>,
  ): KTable<K, R | NullOf<V>>;
  /** Has a row for each key of either table. */
  outerJoin<VO, R>(
    other: SameKeyTypeOnBothSides<K> & KTable<K, VO>,
    joiner: ValueJoiner<K, V | null, NoInfer<VO | null>, R>,
    options?: DerivedTableOptions<K, R>,
  ): KTable<K, R | NullOf<V | VO>>;
}

declare const valueType: unique symbol;

/** A table of which every instance has a full copy. Its updates are applied as they arrive, without regard to their timestamps. */
export interface GlobalKTable<K, V> extends Keyed<K> {
  readonly queryableStoreName: string;
  readonly [valueType]?: V;
}

/** A stream whose records are grouped by key. Without windows, null values are dropped, and a null result deletes the aggregate. */
export interface KGroupedStream<K, V> extends Keyed<K> {
  /** The store's values are written with `Serdes.long` by default. */
  count(store: Materialized<K, number>): KTable<K, number>;
  reduce(
    reducer: (aggregate: Present<V>, value: Present<V>) => Present<V>,
    store: Materialized<K, V>,
  ): KTable<K, Present<V>>;
  aggregate<A>(initializer: () => A, aggregator: Aggregator<K, Present<V>, A>, store: Aggregated<K, A>): KTable<K, A>;
  windowedBy(windows: TimeWindows | SlidingWindows, options?: EmitOptions): TimeWindowedKStream<K, V>;
  windowedBy(windows: SessionWindows, options?: EmitOptions): SessionWindowedKStream<K, V>;
  /** Starts an aggregation of several streams into one table. */
  cogroup<A>(aggregator: Aggregator<K, V, A>): CogroupedKStream<K, A>;
}

/** A grouped stream in tumbling, hopping or sliding windows. As in Java, only sliding windows drop null values. */
export interface TimeWindowedKStream<K, V> {
  count(store: Materialized<K, number>): KTable<Windowed<K>, number>;
  reduce(reducer: (aggregate: Present<V>, value: V) => V, store: Materialized<K, V>): KTable<Windowed<K>, V>;
  aggregate<A>(initializer: () => A, aggregator: Aggregator<K, V, A>, store: Aggregated<K, A>): KTable<Windowed<K>, A>;
}

/** A grouped stream in session windows. When a session grows, its old window is deleted. */
export interface SessionWindowedKStream<K, V> {
  count(store: Materialized<K, number>): KTable<Windowed<K>, number | null>;
  reduce(reducer: (aggregate: Present<V>, value: V) => V, store: Materialized<K, V>): KTable<Windowed<K>, V | null>;
  aggregate<A>(
    initializer: () => A,
    aggregator: Aggregator<K, V, A>,
    merger: Merger<K, A>,
    store: Aggregated<K, A>,
  ): KTable<Windowed<K>, A | null>;
}

/** Several grouped streams with one aggregate (KIP-150). */
export interface CogroupedKStream<K, A> {
  cogroup<V>(grouped: KGroupedStream<K, V>, aggregator: Aggregator<K, V, A>): CogroupedKStream<K, A>;
  aggregate(initializer: () => A, store: Aggregated<K, A>): KTable<K, A>;
  windowedBy(windows: TimeWindows | SlidingWindows): {
    aggregate(initializer: () => A, store: Aggregated<K, A>): KTable<Windowed<K>, A>;
  };
  windowedBy(windows: SessionWindows): {
    aggregate(initializer: () => A, merger: Merger<K, A>, store: Aggregated<K, A>): KTable<Windowed<K>, A | null>;
  };
}

/** The rows of a table, grouped by a new key. An update subtracts the row's old value, and then adds its new one. */
export interface KGroupedTable<K, V> {
  count(store: Materialized<K, number>): KTable<K, number>;
  reduce(
    adder: (aggregate: V, value: V) => V,
    subtractor: (aggregate: V, value: V) => V,
    store: Materialized<K, V>,
  ): KTable<K, V>;
  aggregate<A>(
    initializer: () => A,
    adder: Aggregator<K, V, A>,
    subtractor: Aggregator<K, V, A>,
    store: Aggregated<K, A>,
  ): KTable<K, A>;
}
