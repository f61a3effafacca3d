// A repartition topic can lead back to the subtopology that writes it. A task that merged all of its inputs by time would then wait for
// itself. Its inputs are therefore divided into lanes, which are merged separately and have separate stream times: a lane that writes
// such a topic leads the lane that reads it. An input that several lanes need is read by each of them, at its own offset.
import type { Node } from "../graph/graph";
import { usersOfStores } from "../graph/subtopologies";
import type { TopicRef } from "../serdes/codec";
import type { StoreDefinition } from "../stores/definition";

/** The steps to which a lane passes the records of a source. */
export interface Feed {
  readonly source: Node;
  readonly children: readonly Node[];
  /** The index of this lane among those that read the source. Reading 0 follows all others. */
  readonly reading: number;
}

export interface Lanes {
  /** The feeds of each lane. A lane follows those with a higher index. */
  readonly feeds: readonly (readonly Feed[])[];
  /** The lanes whose records reach each step, in ascending order. */
  readonly ofStep: ReadonlyMap<Node, readonly number[]>;
}

export function descendantsOf(nodes: readonly Node[]): Set<Node> {
  const reached = new Set(nodes);
  for (const { children } of reached) for (const child of children) reached.add(child);
  return reached;
}

/**
 * Returns the lead of each step: how many cyclic topics must follow it. Steps with the same lead belong to one lane. The steps
 * before a join or window get the same lead if that is possible.
 */
export function leadsOf(nodes: readonly Node[], cyclic: ReadonlySet<TopicRef>): ReadonlyMap<Node, number> {
  const users = usersOfStores(nodes);
  const assign = (groups: readonly (readonly Node[])[]) => {
    const leads = new Map(nodes.map((node) => [node, 0]));
    const highestOf = (some: readonly Node[]) => Math.max(0, ...some.map((node) => leads.get(node)!));
    for (let hasChanged = true; hasChanged;) {
      hasChanged = false;
      const raise = (node: Node, lead: number) => {
        if (lead <= leads.get(node)!) return;
        leads.set(node, lead);
        hasChanged = true;
      };
      for (const node of nodes.toReversed()) {
        raise(node, highestOf(node.children));
        if (node.source && cyclic.has(node.source.topics[0]!)) raise(node.source.writer!, leads.get(node)! + 1);
      }
      for (const all of users.values()) raise(all[0]!, highestOf(all));
      for (const group of groups) for (const node of group) raise(node, highestOf(group));
      if (highestOf(nodes) > cyclic.size) return undefined;
    }
    return leads;
  };
  const groups: Node[][] = [];
  for (const node of cyclic.size === 0 ? [] : nodes.filter(({ time, isProcessor }) => time ?? isProcessor)) {
    const before = new Set([node, ...node.stores.flatMap((store) => users.get(store)!)]);
    for (const { parents } of before) for (const parent of parents) if (!parent.source) before.add(parent);
    if (assign([...groups, [...before]])) groups.push([...before]);
  }
  return assign(groups)!;
}

/** Without `leads`, all inputs are in one lane. */
export function lanesOf(part: readonly Node[], leads?: ReadonlyMap<Node, number>): Lanes {
  const leadOf = (node: Node): number => leads?.get(node) ?? 0;
  const ascending = (numbers: readonly number[]) => [...new Set(numbers)].sort((a, b) => a - b);
  const all = part
    .filter(({ source }) => source !== undefined)
    .flatMap((source) =>
      ascending(source.children.length > 0 ? source.children.map(leadOf) : [0]).map((lead, reading) => {
        return { lead, source, reading, children: source.children.filter((child) => leadOf(child) === lead) };
      }),
    );
  const feeds = ascending(all.map(({ lead }) => lead)).map((lead) => all.filter((feed) => feed.lead === lead));
  const reached = feeds.map((lane) => descendantsOf(lane.flatMap(({ children }) => children)));
  const lanesAt = (node: Node) => reached.flatMap((steps, lane) => (steps.has(node) ? lane : []));
  const ofStep = new Map(part.map((node) => [node, lanesAt(node)]));
  return { feeds, ofStep };
}

/** The tables that a join looks up from a lane that follows their updates. */
export function leadingTablesOf(part: readonly Node[], { ofStep }: Lanes): StoreDefinition[] {
  return [...usersOfStores(part)].flatMap(([store, [writer, ...others]]) => {
    const isAhead = others.some((node) => node.time?.looksUp && ofStep.get(node)![0]! < ofStep.get(writer!)![0]!);
    return isAhead ? store : [];
  });
}
