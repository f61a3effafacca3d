// Describes a topology as text, in the format of Java's Kafka Streams, and as a diagram.
import { javaHashCode } from "@moldau/base";
import type { TopicRef } from "../serdes/codec";
import type { GlobalStore, Graph, Node } from "./graph";
import { subtopologiesOf } from "./subtopologies";

/** The order in which Java prints a HashSet of strings. */
function javaSet(names: readonly string[]): string {
  let capacity = 16;
  while (names.length > capacity * 0.75) capacity *= 2;
  const bucketOf = (name: string) => (javaHashCode(name) ^ (javaHashCode(name) >>> 16)) & (capacity - 1);
  return `[${names.toSorted((a, b) => bucketOf(a) - bucketOf(b)).join(", ")}]`;
}

/** Java lists the steps with the most descendants first. A descendant counts once for each path to it. */
function orderOf(nodes: readonly Node[]): (a: Node, b: Node) => number {
  const sizes = new Map<Node, number>();
  for (const node of nodes.toReversed()) {
    sizes.set(
      node,
      node.children.reduce((sum, child) => sum + sizes.get(child)!, 1),
    );
  }
  return (a, b) => sizes.get(b)! - sizes.get(a)! || (a.name < b.name ? -1 : 1);
}

function describeNodes(nodes: readonly Node[]): string {
  const order = orderOf(nodes);
  const names = (list: readonly Node[]) => list.toSorted(order).map(nameOf).join(", ") || "none";
  const lines = nodes.toSorted(order).flatMap(({ name, source, sink, stores, parents, children }) => {
    const next = `  --> ${names(children)}`;
    const previous = `  <-- ${names(parents)}`;
    if (source) return [`Source: ${name} (topics: ${javaSet(source.topics.map(nameOf))})`, next];
    if (sink)
      return [`Sink: ${name} (${sink.topic ? `topic: ${sink.topic.name}` : "extractor class: function"})`, previous];
    return [`Processor: ${name} (stores: ${javaSet(stores.map(nameOf))})`, next, previous];
  });
  return lines.map((line) => `    ${line}\n`).join("");
}

function describeGlobal({ sourceName, processorName, topic, definition }: GlobalStore): string {
  return (
    `    Source: ${sourceName} (topics: [${topic}])\n      --> ${processorName}\n` +
    `    Processor: ${processorName} (stores: [${definition.name}])\n      --> none\n      <-- ${sourceName}\n`
  );
}

function nameOf({ name }: { name: string }): string {
  return name;
}

/** Source: InternalTopologyBuilder.TopologyDescription.toString. */
export function describe(graph: Graph): string {
  const parts = subtopologiesOf(graph).map(({ id, nodes, global }) =>
    nodes
      ? `  Sub-topology: ${id}\n${describeNodes(nodes)}\n`
      : `  Sub-topology: ${id} for global store (will not generate tasks)\n${describeGlobal(global)}`,
  );
  return `Topologies:\n ${parts.join("")}`;
}

/** Topics are parallelograms, steps are rounded boxes, and stores are cylinders. */
export function toMermaid(graph: Graph): string {
  const lines = ["flowchart TD"];
  const edges: string[] = [];
  const ids = new Map<string, string>();
  const declare = (name: string, open: string, close: string, indent = "  ") => {
    let id = ids.get(open + name);
    if (id === undefined) {
      id = `n${ids.size}`;
      ids.set(open + name, id);
      lines.push(`${indent}${id}${open}"${name.replace(/["#<>]/g, (sign) => `#${sign.charCodeAt(0)};`)}"${close}`);
    }
    return id;
  };
  const topic = ({ name }: Pick<TopicRef, "name">) => declare(name, "[/", "/]");
  const step = (node: Node) => declare(node.name, "(", ")", "    ");
  const store = (name: string, indent?: string) => declare(name, "[(", ")]", indent);
  for (const { id, nodes, global } of subtopologiesOf(graph)) {
    if (global) {
      edges.push(`${topic({ name: global.topic })} --> ${store(global.definition.name)}`);
      continue;
    }
    lines.push(`  subgraph s${id} ["Sub-topology ${id}"]`);
    for (const node of nodes) {
      step(node);
      for (const parent of node.parents) edges.push(`${step(parent)} --> ${step(node)}`);
      for (const { name } of node.stores) edges.push(`${step(node)} -.- ${store(name, "    ")}`);
    }
    lines.push("  end");
    for (const node of nodes) {
      for (const input of node.source?.topics ?? []) edges.push(`${topic(input)} --> ${step(node)}`);
      if (node.sink?.topic) edges.push(`${step(node)} --> ${topic(node.sink.topic)}`);
    }
  }
  return [...lines, ...edges.map((edge) => `  ${edge}`), ""].join("\n");
}
