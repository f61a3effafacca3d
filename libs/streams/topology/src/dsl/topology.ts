import { TopologyError } from "../errors";
import { describe, toMermaid } from "../graph/describe";
import { Graph, type Node } from "../graph/graph";
import { planOf } from "../graph/plan";
import { processor, type ProcessorSupplier } from "../operators/processor";
import type { TopicNameExtractor } from "../operators/sink";
import type { TopologyPlan } from "../ports";
import type { Serde } from "../serdes/serde";
import type { StoreDefinition } from "../stores/definition";
import { definitionOf, type StoreBuilder } from "../stores/stores";
import { addSink, addSource, BYTES, requireSerdes } from "./flow";
import { checkOptions } from "./option-names";
import type { Bytes, Consumed, Produced } from "./options";

export type AnySupplier = ProcessorSupplier<unknown, unknown, unknown, unknown>;

function storeOf(graph: Graph, store: StoreBuilder<unknown> | string): StoreDefinition {
  const definition = typeof store === "string" ? graph.stores.get(store) : definitionOf(store);
  if (!definition)
    throw new TopologyError(`The topology has no store named ${store as string}. Add it before its processors.`);
  return definition;
}

export function addProcessor(
  graph: Graph,
  options: {
    readonly name: string;
    readonly parents: readonly Node[];
    readonly supplier: AnySupplier;
    readonly stores: readonly (StoreBuilder<unknown> | string)[];
    readonly keepsKey: boolean;
  },
): Node {
  const { name, parents, supplier, keepsKey } = options;
  if (typeof supplier !== "function")
    throw new TopologyError(`Step ${name} needs a function that returns a processor.`);
  const stores = options.stores.map((store) => storeOf(graph, store));
  const node: Node = graph.add({
    name,
    parents,
    stores,
    isProcessor: true,
    operator: processor(supplier, () => node, keepsKey),
  });
  return node;
}

const graphs = new WeakMap<Topology, Graph>();

export function graphOf(topology: Topology): Graph {
  return graphs.get(topology)!;
}

/** A graph of sources, processors and sinks. `StreamsBuilder` builds one; its own methods add steps by name, parents first. */
export class Topology {
  constructor() {
    graphs.set(this, new Graph());
  }

  addSource<K = Bytes, V = Bytes>(
    name: string,
    topics: string | readonly string[],
    options: Omit<Consumed<K, V>, "name"> = {},
  ): this {
    checkOptions("addSource", "consumed", options);
    addSource(graphOf(this), name, topics, options as Consumed<unknown, unknown>);
    return this;
  }

  /** The compiler cannot check that the processor's input has the types of its parents' output. */
  addProcessor<KIn, VIn, KOut, VOut>(
    name: string,
    supplier: ProcessorSupplier<KIn, VIn, KOut, VOut>,
    ...parents: string[]
  ): this {
    const options = { name, supplier: supplier as AnySupplier, stores: [], keepsKey: false };
    addProcessor(graphOf(this), { parents: this.parentsOf(name, parents), ...options });
    return this;
  }

  /** Keys and values without a serde must be bytes. */
  addSink<K = Bytes, V = Bytes>(
    name: string,
    destination: string | TopicNameExtractor<K, V>,
    options: Pick<Produced<K, V>, "partitioner"> & { readonly key?: Serde<K>; readonly value?: Serde<V> },
    ...parents: string[]
  ): this {
    checkOptions("addSink", "produced", options);
    const { partitioner } = options as Produced<unknown, unknown>;
    const topic =
      typeof destination === "string"
        ? { name: destination, isInternal: false }
        : (destination as TopicNameExtractor<unknown, unknown>);
    addSink(graphOf(this), name, this.parentsOf(name, parents), {
      topic,
      partitioner,
      ...requireSerdes(name, options, BYTES),
    });
    return this;
  }

  /** Adds a store, and connects it to processors. Processors that share a store run in the same tasks. */
  addStateStore(store: StoreBuilder<unknown>, ...processors: string[]): this {
    graphOf(this).addStore(definitionOf(store));
    for (const name of processors) this.connectProcessorAndStateStores(name, store.name);
    return this;
  }

  connectProcessorAndStateStores(processorName: string, ...storeNames: string[]): this {
    const graph = graphOf(this);
    const node = graph.node(processorName);
    if (node.source || node.sink)
      throw new TopologyError(`Step ${processorName} is not a processor, so it cannot have stores.`);
    for (const name of storeNames) graph.connect(node, storeOf(graph, name));
    return this;
  }

  /** The steps and stores of each subtopology, in the text format of Java's `TopologyDescription`. */
  describe(): string {
    return describe(graphOf(this));
  }

  /** Describes the topology as a Mermaid flowchart, which GitHub shows in Markdown files. */
  toMermaid(): string {
    return toMermaid(graphOf(this));
  }

  /** The topics, stores and tasks of an application. With `singleTask`, one task runs all subtopologies, as in a test driver. */
  plan(applicationId: string, options: { readonly singleTask?: boolean } = {}): TopologyPlan {
    return planOf(graphOf(this), applicationId, options.singleTask === true);
  }

  private parentsOf(name: string, parents: readonly string[]): Node[] {
    if (parents.length === 0) throw new TopologyError(`Step ${name} needs at least one parent.`);
    return parents.map((parent) => graphOf(this).node(parent));
  }
}
