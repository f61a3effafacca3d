// Decides which session aggregations keep a closed session unchanged. `suppress` cannot retract a final result, so it would
// emit records twice if a late record extended that session. For a step that reads the updates, the extension is correct, and
// released applications rely on it. If an aggregation has both kinds of readers, the application must therefore choose.
import type { Graph, Node, Sessions } from "./graph";

/** Call it when the graph is complete. Returns a warning for each aggregation that needs the choice. */
export function decideFinalSessions(graph: Graph): string[] {
  const nodes = [...graph.nodes.values()];
  const warnings: string[] = [];
  for (const sessions of new Set(nodes.flatMap(({ time }) => time?.sessions ?? []))) {
    const { store, suppressions } = sessions;
    const undecided = suppressions.find(({ closesSessions }) => closesSessions === undefined);
    sessions.areFinal = suppressions.some(({ closesSessions }) => closesSessions);
    if (sessions.areFinal || !undecided) continue;
    const reader = readerOfUpdates(nodes, sessions);
    sessions.areFinal = reader === undefined;
    if (!reader) continue;
    warnings.push(
      `Step ${undecided.step} can emit records twice: a late record can extend a closed session of ${store.name}, because step ${reader.label} reads its updates. Set closesSessions: true in ${undecided.step}, so that such a record begins a new session for both steps.`,
    );
  }
  return warnings;
}

/** The last step of a path that begins at a user of the sessions' store, and passes through none of their suppressions. */
function readerOfUpdates(nodes: readonly Node[], { store, suppressions }: Sessions): Node | undefined {
  const reached = new Set(nodes.filter(({ stores }) => stores.includes(store)));
  for (const node of reached) {
    // A join that looks up the suppressed table also uses the buffer.
    if (suppressions.some(({ buffer }) => node.stores.includes(buffer))) continue;
    const next = node.sink ? nodes.filter(({ source }) => source?.writer === node) : node.children;
    if (next.length === 0) return node;
    for (const each of next) reached.add(each);
  }
  return undefined;
}
