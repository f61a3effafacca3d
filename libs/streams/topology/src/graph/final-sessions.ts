// Decides which session aggregations keep a closed session unchanged. `suppress` cannot retract a final result, so it would
// emit records twice if a late record extended that session. For a step that reads the updates, the extension is correct, and
// released applications rely on it. If an aggregation has both kinds of readers, the application must therefore choose.
import { TopologyError } from "../errors";
import type { Graph, Node, Sessions } from "./graph";

/** Call it when the graph is complete. Returns a warning for each aggregation that needs the choice. */
export function decideFinalSessions(graph: Graph): string[] {
  const nodes = [...graph.nodes.values()];
  const warnings: string[] = [];
  for (const sessions of new Set(nodes.flatMap(({ time }) => time?.sessions ?? []))) {
    const { store, suppressions } = sessions;
    const choices = new Set(suppressions.flatMap(({ closesSessions }) => closesSessions ?? []));
    if (choices.size > 1) {
      throw new TopologyError(
        `The steps that suppress ${store.name} differ in closesSessions. Give them the same value.`,
      );
    }
    sessions.areFinal = choices.has(true);
    if (choices.size > 0 || suppressions.length === 0) continue;
    const { step } = suppressions[0]!;
    const reader = readerOfUpdates(nodes, sessions);
    sessions.areFinal = reader === undefined;
    if (!reader) continue;
    warnings.push(
      `Step ${step} can emit records twice: a late record can extend a closed session of ${store.name}, because its updates also reach step ${reader.label}. Set closesSessions: true in ${step}, so that such a record begins a new session for both steps.`,
    );
  }
  return warnings;
}

/** The last step of a path that begins at a user of the sessions' store, and passes through none of their suppressions. */
function readerOfUpdates(nodes: readonly Node[], { store, suppressions }: Sessions): Node | undefined {
  // A lookup in the suppressed table uses the store too, but through the buffer.
  const usesBuffer = ({ stores }: Node) => suppressions.some(({ buffer }) => stores.includes(buffer));
  const reached = new Set(nodes.filter((node) => node.stores.includes(store) && !usesBuffer(node)));
  for (const node of reached) {
    if (suppressions.some(({ step }) => step === node.name)) continue;
    const next = node.sink ? nodes.filter(({ source }) => source?.writer === node) : node.children;
    if (next.length === 0) return node;
    for (const each of next) reached.add(each);
  }
  return undefined;
}
