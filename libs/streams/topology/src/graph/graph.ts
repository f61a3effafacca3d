import { TopologyError } from "../errors";
import type { InputRecord, OffsetReset } from "../ports";
import type { Format, Formats, TopicRef } from "../serdes/codec";
import type { StoreDefinition } from "../stores/definition";
import { checkedName } from "../stores/definitions";
import type { Operator } from "./step";

/** An input record with its key and value decoded. */
export type SourceRecord<K, V> = Omit<InputRecord, "key" | "value"> & { readonly key: K; readonly value: V };

/**
 * Returns the event time of a record. `partitionTimeMs` is the highest timestamp of the partition so far, or -1. A negative or
 * fractional result is a failure of the record.
 */
export type TimestampExtractor<K, V> = (record: SourceRecord<K, V>, partitionTimeMs: number) => number;

export interface Source {
  readonly topics: readonly TopicRef[];
  readonly formats: readonly Formats[];
  readonly timestamp: TimestampExtractor<unknown, unknown> | undefined;
  /** The sink that writes the repartition topic. */
  readonly writer?: Node | undefined;
}

/** An aggregation in session windows. The steps of a cogroup share one. */
export interface Sessions {
  /** Whether a closed session must not change, because the aggregation or a later `suppress` emits it as a final result. */
  areFinal: boolean;
}

/**
 * How a step depends on event time. The planner derives from it which inputs are merged by time, and how watermarks pass the
 * step.
 */
export interface StepTime {
  readonly graceMs?: number | undefined;
  readonly hasDefaultGrace?: boolean;
  /** Whether it forwards some results only when its time has advanced. */
  readonly holdsResults: boolean;
  /** The lowest timestamp of a result that is not final at this time. */
  readonly heldFromMs?: ((timeMs: number) => number) | undefined;
  /** Whether the end of one of its windows is part of that window. */
  readonly includesEnd?: boolean;
  readonly sessions?: Sessions | undefined;
  /** Whether it looks records up in a table. */
  readonly looksUp?: boolean;
  readonly joinsStreams?: boolean;
}

export interface NodeOptions {
  readonly name: string;
  /** The name in errors, if the application has named the step's store but not the step. */
  readonly label?: string | undefined;
  readonly parents: readonly Node[];
  readonly operator: Operator;
  readonly stores?: readonly StoreDefinition[];
  /** The formats that the step uses in addition to those of its stores. */
  readonly formats?: readonly Format[];
  readonly isAsync?: boolean;
  readonly isProcessor?: boolean;
  /** Set if its results depend on the order of time. */
  readonly time?: StepTime | undefined;
  /** Whether the step's parent reads a repartition topic, whose records it needs in the order of their timestamps. */
  readonly mergesWriters?: boolean;
  /** It holds records in the task's cache, although it has no store. */
  readonly usesCache?: boolean;
  readonly source?: Source;
  /** `topic` is undefined if it is chosen for each record. */
  readonly sink?: { readonly topic: TopicRef | undefined; readonly hasPartitioner: boolean };
}

export interface Node extends NodeOptions {
  readonly label: string;
  readonly children: Node[];
  readonly stores: StoreDefinition[];
  /** Whether a left or outer join follows, which accepts null keys. */
  keepsNullKeys: boolean;
}

export interface GlobalStore {
  readonly definition: StoreDefinition;
  readonly topic: string;
  readonly sourceName: string;
  readonly processorName: string;
  /** The number of nodes that were added before it, which determines its id in a description. */
  readonly position: number;
}

/** The steps of a topology, in the order in which they were added. That order puts parents before their children. */
export class Graph {
  readonly nodes: Map<string, Node> = new Map();
  readonly stores: Map<string, StoreDefinition> = new Map();
  readonly globalStores: GlobalStore[] = [];
  /** The number of partitions by name, if the application has fixed it. */
  readonly repartitionTopics: Map<string, number | undefined> = new Map();
  readonly copartitioned: (readonly TopicRef[])[] = [];
  /** The repartition topics of grouped tables. */
  readonly subtractingTopics: Set<string> = new Set();
  readonly offsetResets: Map<string, OffsetReset> = new Map();
  /** False if the topology has steps of its own that check the partitions of joined keys. */
  checksKeyPlacement = true;
  private readonly readers = new Map<string, string>();
  private generatedNames = 0;

  /** The given name, or one as Java generates it. */
  name(kind: string, given?: string): string {
    const index = this.generatedNames++;
    return given ?? `${kind}-${String(index).padStart(10, "0")}`;
  }

  /** Java counts the names that it generates but does not use, so later steps have higher numbers. */
  skipNames(count: number): void {
    this.generatedNames += count;
  }

  add(options: NodeOptions): Node {
    const { name } = options;
    if (this.nodes.has(name)) throw new TopologyError(`Two steps are named ${name}. Give each its own name.`);
    const parents = [...new Set(options.parents)];
    for (const parent of parents) {
      if (this.nodes.get(parent.name) !== parent) {
        throw new TopologyError(`Step ${name} uses a stream or table of another StreamsBuilder.`);
      }
      if (parent.sink) throw new TopologyError(`Step ${name} cannot follow the sink ${parent.name}.`);
    }
    for (const topic of options.source?.topics ?? []) if (!topic.isInternal) this.claimTopic(topic.name, name);
    const label = options.label ?? name;
    const node: Node = { ...options, label, parents, children: [], stores: [], keepsNullKeys: false };
    for (const store of options.stores ?? []) this.connect(node, store);
    for (const parent of parents) parent.children.push(node);
    this.nodes.set(name, node);
    return node;
  }

  node(name: string): Node {
    const node = this.nodes.get(name);
    if (!node) throw new TopologyError(`The topology has no step named ${name}. Add a parent before its children.`);
    return node;
  }

  connect(node: Node, store: StoreDefinition): void {
    this.addStore(store);
    const isGlobal = this.globalStores.some(({ definition }) => definition === store);
    if (!isGlobal && !node.stores.includes(store)) node.stores.push(store);
  }

  addStore(store: StoreDefinition): void {
    if ((this.stores.get(store.name) ?? store) !== store) {
      throw new TopologyError(`Two stores are named ${store.name}. Give each its own name.`);
    }
    this.stores.set(store.name, store);
  }

  addGlobalStore(store: Omit<GlobalStore, "position">): void {
    this.claimTopic(store.topic, store.sourceName);
    this.addStore(store.definition);
    this.globalStores.push({ position: this.nodes.size, ...store });
  }

  addRepartitionTopic(name: string, partitions?: number): TopicRef {
    if (this.repartitionTopics.has(checkedName(name, "A repartition topic"))) {
      throw new TopologyError(`Two repartition topics are named ${name}. Give each grouping or join its own name.`);
    }
    this.repartitionTopics.set(name, partitions);
    return { name, isInternal: true };
  }

  /** Keeps the repartition topics before a left or outer join from dropping records without a key. */
  keepNullKeys(node: Node): void {
    if (node.keepsNullKeys) return;
    node.keepsNullKeys = true;
    for (const parent of node.source?.writer ? [node.source.writer] : node.parents) this.keepNullKeys(parent);
  }

  private claimTopic(topic: string, reader: string): void {
    const earlier = this.readers.get(topic);
    if (earlier !== undefined) {
      throw new TopologyError(`Topic ${topic} is already read by step ${earlier}. Use that stream or table again.`);
    }
    this.readers.set(topic, reader);
  }
}
