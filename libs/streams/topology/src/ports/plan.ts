// A built topology as a runtime sees it. All topic names are complete: internal ones include the application id.
// `Topology.plan` makes the ports public, so they keep their members and gain only optional ones.
import type { ByteStore } from "./byte-store";
import type { ChangelogEntry, InputRecord } from "./records";
import type { Task, TaskHost, TaskOptions } from "./task";
import type { StoreView } from "./views";

/** Where to start without a committed offset, or if that offset no longer exists; "none" fails instead. */
export type OffsetReset = "earliest" | "latest" | "none";

export interface TopologyPlan {
  readonly applicationId: string;
  readonly subtopologies: readonly SubtopologyPlan[];
  readonly globalStores: readonly GlobalStorePlan[];
  readonly repartitionTopics: readonly RepartitionTopic[];
  /** The topics of each group must have the same number of partitions. */
  readonly copartitionGroups: readonly (readonly string[])[];
  /** Whether the host must stop if the topics of a group have their keys in different partitions. */
  readonly checksKeyPlacement: boolean;
  /** The reset policies of the sources that have their own, by topic. */
  readonly offsetResets: ReadonlyMap<string, OffsetReset>;
  /** Makes serdes that depend on a schema registry synchronous. The runtime awaits all results before it processes records. */
  prepareSerdes(): readonly PromiseLike<unknown>[];
}

export interface SubtopologyPlan {
  /** The first part of a task id such as `1_4`. */
  readonly id: number;
  readonly sourceTopics: readonly string[];
  /** Topics that are chosen for each record are not listed. */
  readonly sinkTopics: readonly string[];
  /** Whether it chooses topics for each record. */
  readonly hasDynamicSinks?: boolean;
  readonly stores: readonly StorePlan[];
  /** Whether its tasks need a share of the cache. */
  readonly usesCache: boolean;
  /** Whether results depend on the order in which its tasks take their records. */
  readonly isTimed: boolean;
  /** Whether a step has windows, a grace period or a time limit. */
  readonly hasWindows?: boolean;
  /** Whether such a step forwards results only when its watermark has advanced. */
  readonly holdsResults?: boolean;
  /** The groups of inputs that a task merges by time. There are several only if a repartition topic leads back to the subtopology. */
  readonly lanes: readonly LanePlan[];
  /** The tables without versions in which a join after such a topic may find rows that are newer than its record. */
  readonly leadingTables: readonly string[];
  /**
   * The subtopology's repartition topics whose records return to a join with one of its tables. That join relies on the
   * table having every update that preceded the record, so these records must be committed together with the table.
   */
  readonly topicsAfterTables?: readonly string[];
  /** The longest grace period of the topology; undefined if no window depends on these tasks. */
  readonly graceMsMax?: number | undefined;
  /** The task's stores must be restored, because it reads its stream time and buffers from them. */
  createTask(partition: number, host: TaskHost, options: TaskOptions): Task;
}

export interface LanePlan {
  readonly inputs: readonly LaneInput[];
  /** The topics that their records can reach. */
  readonly sinkTopics: readonly string[];
}

export interface LaneInput {
  readonly topic: string;
  /** Tells apart the lanes that read the same topic. */
  readonly reading: number;
  /** Whether it is merged, and its watermark releases results that the task holds back, such as those of windows that close. */
  readonly releasesResults: boolean;
}

export interface InternalTopic {
  readonly name: string;
  readonly configs: Readonly<Record<string, string>>;
}

export interface RepartitionTopic extends InternalTopic {
  /** Set if the application has fixed the number. */
  readonly partitions?: number | undefined;
  /** Whether its records subtract old values from aggregates, so that a duplicate would remove too much. */
  readonly subtracts?: boolean | undefined;
  /** Whether the application chooses the partitions of its records. */
  readonly hasPartitioner?: boolean;
  /** Whether later steps depend on time, so that its readers should merge the records of the upstream tasks by timestamp. */
  readonly isOrdered?: boolean;
}

export interface StorePlan {
  readonly name: string;
  /** An internal store belongs to a join or to `suppress`, and cannot be queried. */
  readonly kind: StoreView["kind"] | "internal";
  /** The layout and the parameters that stored data depends on, such as `window(size=60000)`. State of another layout does not fit. */
  readonly layout: string;
  /** Set if the changelog needs its records only for this long before the store's time. */
  readonly changelogKeptMs?: number | undefined;
  /** Absent: the application's default. */
  readonly storage?: "memory" | "disk" | undefined;
  /** Absent if logging is disabled. */
  readonly changelog?: InternalTopic | undefined;
  /** Applies changelog records in order, for restoration and standby replicas. It also removes what has expired. */
  restore(store: ByteStore, records: readonly InputRecord[]): void;
  /** The records from which `restore` rebuilds the store. */
  dump(store: ByteStore): Iterable<ChangelogEntry>;
  /** Loads the first schema that is missing to read these changelog records. Undefined if there is none. */
  load(records: readonly InputRecord[]): PromiseLike<unknown> | undefined;
  /** Typed read access, for one query; undefined for an internal store. */
  view(store: ByteStore): StoreView | undefined;
  /** The bytes that choose a key's partition. The key of a window or session store is the key without its window. */
  encodeKey(key: unknown): Uint8Array | null;
  decodeKey(bytes: Uint8Array): unknown;
}

/** Every instance holds all partitions of the topic in one store. */
export interface GlobalStorePlan extends StorePlan {
  readonly topic: string;
}
