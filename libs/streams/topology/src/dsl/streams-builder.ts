import { storeView } from "../operators/table-store";
import { checkedName, keyValueStore } from "../stores/definitions";
import type { StoreBuilder } from "../stores/stores";
import type { GlobalKTable, KStream, KTable, Present } from "./api";
import { addSource, BYTES, repartition, requireSerdes } from "./flow";
import { checkOptions } from "./option-names";
import type { Bytes, Consumed, TableOptions } from "./options";
import { Stream, tableOf } from "./stream";
import { GlobalTable } from "./table";
import { sourceTable } from "./table-flow";
import { graphOf, Topology } from "./topology";

/** Builds a topology with the DSL. Mistakes are reported as a `TopologyError` by the call that makes them. */
export class StreamsBuilder {
  private readonly topology = new Topology();

  /** The records of one or more topics. A topology can read a topic only once. */
  stream<K = Bytes, V = Bytes>(topics: string | readonly string[], options: Consumed<K, V> = {}): KStream<K, V> {
    checkOptions("stream", "consumed", options);
    const graph = graphOf(this.topology);
    const name = graph.name("KSTREAM-SOURCE", options.name);
    return new Stream(addSource(graph, name, topics, options as Consumed<unknown, unknown>)) as unknown as KStream<
      K,
      V
    >;
  }

  /** The latest value of each key of a topic. A null value deletes its key, and records without a key are dropped. */
  table<K = Bytes, V = Bytes>(topic: string, options: TableOptions<K, V> = {}): KTable<Present<K>, V | null> {
    checkOptions("table", "table", options);
    const graph = graphOf(this.topology);
    const { name, stepName } = options;
    // Java generates a name for the store even if the table has none.
    if (name === undefined) graph.name("STATE-STORE");
    const sourceName = graph.name("KSTREAM-SOURCE", stepName && `${stepName}-source`);
    const source = addSource(graph, sourceName, topic, options as Consumed<unknown, unknown>);
    const rows = options.repartition
      ? repartition(source, checkedName(name, "A table with the option repartition"), {})
      : source;
    const table = sourceTable(rows, graph.name("KTABLE-SOURCE", stepName), options, `The table of topic ${topic}`);
    return tableOf(table) as unknown as KTable<Present<K>, V | null>;
  }

  /** A table with all partitions of a topic in every instance. It is loaded before processing starts. Processors can read its store. */
  globalTable<K = Bytes, V = Bytes>(
    topic: string,
    options: Pick<TableOptions<K, V>, "key" | "value" | "storage" | "stepName"> & { readonly name: string },
  ): GlobalKTable<Present<K>, Present<V>> {
    checkOptions("globalTable", "globalTable", options);
    const graph = graphOf(this.topology);
    const name = checkedName(options?.name, `The global table of topic ${topic}`);
    const { storage, stepName } = options;
    const serdes = requireSerdes(name, options, BYTES);
    const definition = keyValueStore({ name, storage, logging: false, ...serdes }, { name: topic, isInternal: false });
    const sourceName = graph.name("KSTREAM-SOURCE", stepName && `${stepName}-source`);
    graph.addGlobalStore({ definition, topic, sourceName, processorName: graph.name("KTABLE-SOURCE", stepName) });
    return new GlobalTable(name, storeView(definition));
  }

  /** Adds a store that processors then list by its name. */
  addStateStore(store: StoreBuilder<unknown>): this {
    this.topology.addStateStore(store);
    return this;
  }

  build(): Topology {
    return this.topology;
  }
}
