import type {
  ReadOnlyKeyValueStore,
  ReadOnlySessionStore,
  ReadOnlyVersionedStore,
  ReadOnlyWindowStore,
  StoreBuilder,
  StoreView,
} from "@moldau/topology";
import type { StoreSnapshot, StreamsMetric, StreamsState, TopologyStatus } from "./api/status";
import { metricsOf } from "./metrics";
import {
  compositeView,
  findStore,
  type KeyQueryMetadata,
  locateKey,
  locatePartitions,
  snapshotOf,
  type StoreQueryOptions,
} from "./queries/local-stores";
import { createQueryHandler, type QueryHandler, type QueryHandlerOptions } from "./queries/query-handler";
import type { HostedTopology } from "./runtime/hosted-topology";

/** A store's name, or its builder, from which the types of its keys and values follow. */
export type StoreName<S> = string | StoreBuilder<S>;

/**
 * A topology on this instance. Queries see the writes of the open transaction, as in Kafka Streams, and throw a `StreamsRuntimeError`
 * with the code STORE_UNAVAILABLE while a local partition of the store is being restored.
 */
export class RunningTopology {
  readonly #topology: HostedTopology;
  readonly #applicationServer: string | undefined;

  /** Use `KafkaStreams` or `StreamsRuntime.add`. */
  constructor(topology: object, applicationServer: string | undefined) {
    this.#topology = topology as HostedTopology;
    this.#applicationServer = applicationServer;
  }

  get state(): StreamsState {
    return this.#topology.state;
  }

  /** The error of a serde while this instance waits for the end of its outage. */
  get outage(): Error | undefined {
    return this.#topology.outages.current;
  }

  /** Resolves when the state is RUNNING for the first time, or NOT_RUNNING. Rejects with an error that prevents the start. */
  get started(): Promise<void> {
    return this.#topology.started;
  }

  /** Resolves when the topology has been closed or removed, and rejects with the error that has stopped it. */
  get stopped(): Promise<void> {
    return this.#topology.stopped;
  }

  /** Stops processing on this instance. The instance keeps its tasks, and their stores can be queried. */
  pause(): void {
    this.#topology.isPaused = true;
  }

  resume(): void {
    this.#topology.isPaused = false;
    this.#topology.tasks?.context.wake();
  }

  status(): TopologyStatus {
    return this.#topology.status();
  }

  metrics(): StreamsMetric[] {
    return metricsOf(this.status());
  }

  /** A store of any kind, with the local partitions as one view. */
  store(name: string, options: StoreQueryOptions = {}): StoreView {
    return this.#view(name, findStore(this.#topology, name).store.kind as StoreView["kind"], options);
  }

  /** One local partition of a store as of the last commit. Later commits do not change it. */
  snapshot(store: string, partition = 0): StoreSnapshot {
    return snapshotOf(this.#topology, store, partition);
  }

  getKeyValueStore<K, V>(
    store: StoreName<ReadOnlyKeyValueStore<K, V>>,
    options?: StoreQueryOptions,
  ): ReadOnlyKeyValueStore<K, V> {
    return this.#view(store, "keyValue", options);
  }

  getWindowStore<K, V>(
    store: StoreName<ReadOnlyWindowStore<K, V>>,
    options?: StoreQueryOptions,
  ): ReadOnlyWindowStore<K, V> {
    return this.#view(store, "window", options);
  }

  getSessionStore<K, V>(
    store: StoreName<ReadOnlySessionStore<K, V>>,
    options?: StoreQueryOptions,
  ): ReadOnlySessionStore<K, V> {
    return this.#view(store, "session", options);
  }

  getVersionedStore<K, V>(
    store: StoreName<ReadOnlyVersionedStore<K, V>>,
    options?: StoreQueryOptions,
  ): ReadOnlyVersionedStore<K, V> {
    return this.#view(store, "versioned", options);
  }

  /** Pass `partitioner` if the store's input is not partitioned by the default hash of its keys. */
  queryMetadataForKey(store: string, key: unknown, partitioner?: (partitionCount: number) => number): KeyQueryMetadata {
    return locateKey(this.#topology, store, key, partitioner);
  }

  /** Returns where each partition of a store is. A global store has one entry. */
  queryMetadataForStore(store: string): KeyQueryMetadata[] {
    return locatePartitions(this.#topology, store);
  }

  /**
   * A listener for an HTTP server at `applicationServer`. `GET …/STORE/KEY` returns the key's value as JSON, from whichever instance has
   * it. Window and session stores take `fromMs` and `toMs`, and versioned stores `asOfMs`.
   */
  queryHandler(options: QueryHandlerOptions = {}): QueryHandler {
    return createQueryHandler(this.#topology, this.#applicationServer, options);
  }

  #view<S>(store: StoreName<unknown>, kind: StoreView["kind"], options: StoreQueryOptions = {}): S {
    return compositeView(this.#topology, typeof store === "string" ? store : store.name, kind, options) as S;
  }
}
