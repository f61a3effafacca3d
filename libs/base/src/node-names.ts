/** The range of ids for nodes without a `node.id`. They are far above the ids that people choose. */
export const GENERATED_NODE_IDS = { min: 1_000_000_000, end: 2_000_000_000 };

/** Replaces the generated ids in a text for people with the names of their nodes. Ids that people have chosen stay. */
export function withNodeNames(text: string, nodes: readonly { nodeId: number; name?: string | undefined }[]): string {
  return text.replace(/\b1\d{9}\b/g, (id) => nodes.find(({ nodeId }) => nodeId === Number(id))?.name ?? id);
}
