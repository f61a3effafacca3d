// What the DSL knows about a stream while the topology is built, and the steps that read and write topics.
import { integerAtLeast, TopologyError } from "../errors";
import type { Graph, Node, NodeOptions, Source } from "../graph/graph";
import type { Operator } from "../graph/step";
import { sink, type SinkOptions, type TopicNameExtractor } from "../operators/sink";
import { dropNullKeys, passThrough } from "../operators/stateless";
import { formatsOf, type TopicRef } from "../serdes/codec";
import type { AnySerde } from "../serdes/serde";
import { Serdes } from "../serdes/serdes";
import type { Consumed } from "./options";

export interface KnownSerdes {
  readonly key?: AnySerde | undefined;
  readonly value?: AnySerde | undefined;
}

export interface BothSerdes {
  readonly key: AnySerde;
  readonly value: AnySerde;
}

/** A flow is a stream or table at one point of the topology that is being built. */
export interface Flow extends KnownSerdes {
  readonly graph: Graph;
  readonly node: Node;
  /** The topics whose partitions its records come from. */
  readonly topics: readonly TopicRef[];
  /** Whether keys may have changed since those topics. */
  readonly needsRepartition: boolean;
}

export function requireSerde(serde: AnySerde | undefined, step: string, option: string): AnySerde {
  if (typeof serde?.serialize === "function" && typeof serde.deserialize === "function") return serde;
  throw new TopologyError(
    serde === undefined
      ? `Step ${step} has no serde for its ${option} option, and none is known from earlier steps. Pass { ${option}: serde }.`
      : `The ${option} option of step ${step} is not a serde: it needs the methods serialize and deserialize.`,
  );
}

/** The serdes of a step's options, or else those of its input. */
export function requireSerdes(step: string, options: KnownSerdes, input: KnownSerdes): BothSerdes {
  return {
    key: requireSerde(options.key ?? input.key, step, "key"),
    value: requireSerde(options.value ?? input.value, step, "value"),
  };
}

/** Adds a step with one parent. */
export function addStep(parent: Flow, name: string, operator: Operator, more: Partial<NodeOptions> = {}): Node {
  return parent.graph.add({ name, parents: [parent.node], operator, ...more });
}

export function copartition(graph: Graph, ...flows: readonly Pick<Flow, "topics">[]): readonly TopicRef[] {
  const topics = [...new Set(flows.flatMap((flow) => flow.topics))];
  graph.copartitioned.push(topics);
  return topics;
}

function addReader(graph: Graph, name: string, serdes: BothSerdes, source: Omit<Source, "formats">): Flow {
  const formats = source.topics.map((topic) => formatsOf(serdes, topic, "source"));
  const node = graph.add({ name, parents: [], operator: passThrough, source: { formats, ...source } });
  return { graph, node, key: serdes.key, value: serdes.value, topics: source.topics, needsRepartition: false };
}

export const BYTES: BothSerdes = { key: Serdes.bytes, value: Serdes.bytes };

export function addSource(
  graph: Graph,
  name: string,
  topics: string | readonly string[],
  options: Consumed<unknown, unknown>,
): Flow {
  const names = typeof topics === "string" ? [topics] : topics;
  if (!Array.isArray(names) || names.length === 0)
    throw new TopologyError(`Step ${name} needs a topic name or a list of them.`);
  const { offsetReset } = options;
  if (offsetReset !== undefined) {
    if (!["earliest", "latest", "none"].includes(offsetReset)) {
      throw new TopologyError(`The offsetReset of step ${name} is "earliest", "latest" or "none", not ${offsetReset}.`);
    }
    for (const topic of names) graph.offsetResets.set(topic, offsetReset);
  }
  return addReader(graph, name, requireSerdes(name, options, BYTES), {
    topics: names.map((topic) => ({ name: topic, isInternal: false })),
    timestamp: options.timestamp,
  });
}

export interface Destination extends BothSerdes, Pick<SinkOptions, "partitioner"> {
  readonly topic: TopicRef | TopicNameExtractor<unknown, unknown>;
}

export function addSink(graph: Graph, name: string, parents: readonly Node[], destination: Destination): Node {
  const topic = typeof destination.topic === "function" ? undefined : destination.topic;
  const topicOf = typeof destination.topic === "function" ? destination.topic : undefined;
  const formats = formatsOf(destination, topic ?? { name: "", isInternal: false }, "sink");
  const operator = sink({ formats, topicOf, partitioner: destination.partitioner });
  // A serde cannot be prepared for a topic that is unknown.
  return graph.add({
    name,
    parents,
    operator,
    sink: { topic, hasPartitioner: destination.partitioner !== undefined },
    formats: topic && [formats.key, formats.value],
  });
}

export interface InternalTopicOptions extends BothSerdes, Pick<SinkOptions, "partitioner"> {
  readonly topic: string;
  readonly sinkName: string;
  readonly sourceName: string;
  readonly partitions?: number | undefined;
}

/** Writes an internal topic, and reads it again. */
export function through(graph: Graph, parents: readonly Node[], options: InternalTopicOptions): Flow {
  const topic = graph.addRepartitionTopic(options.topic, options.partitions);
  const writer = addSink(graph, options.sinkName, parents, { ...options, topic });
  return addReader(graph, options.sourceName, options, { topics: [topic], timestamp: undefined, writer });
}

export function repartitionTopicOf(name: string): string {
  return name.endsWith("-repartition") ? name : `${name}-repartition`;
}

/** Source: KStreamImpl.createRepartitionedSource. */
export function repartition(
  flow: Flow,
  name: string,
  options: KnownSerdes & Pick<InternalTopicOptions, "partitioner" | "partitions">,
): Flow {
  const { graph } = flow;
  const { partitioner, partitions } = options;
  if (partitions !== undefined) integerAtLeast(1, "partitions", partitions);
  const serdes = requireSerdes(name, options, flow);
  const topic = repartitionTopicOf(name);
  const [sinkName, filterName, sourceName] = ["sink", "filter", "source"].map((part) => {
    const generated = graph.name(`KSTREAM-${part.toUpperCase()}`);
    return /^KSTREAM.*-\d{10}$/.test(name) ? generated : `${topic}-${part}`;
  }) as [string, string, string];
  const filter: Node = addStep(
    flow,
    filterName,
    dropNullKeys(() => filter.keepsNullKeys),
  );
  return through(graph, [filter], { topic, sinkName, sourceName, partitioner, partitions, ...serdes });
}
