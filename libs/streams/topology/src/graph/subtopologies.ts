import { addTo } from "@moldau/base";
import type { StoreDefinition } from "../stores/definition";
import type { GlobalStore, Graph, Node } from "./graph";

/** Unites the sets that share a member. Groups and members keep the order of their first appearance. */
export function connectedGroups<T>(sets: Iterable<readonly T[]>): T[][] {
  const leaders = new Map<T, T>();
  const leaderOf = (member: T): T => {
    let leader = member;
    while (leaders.get(leader) !== leader) leader = leaders.get(leader)!;
    leaders.set(member, leader);
    return leader;
  };
  for (const set of sets) {
    for (const member of set) {
      if (!leaders.has(member)) leaders.set(member, member);
      leaders.set(leaderOf(member), leaderOf(set[0]!));
    }
  }
  const groups = new Map<T, T[]>();
  for (const member of leaders.keys()) {
    const leader = leaderOf(member);
    addTo(groups, leader, member);
  }
  return [...groups.values()];
}

/** The steps that use each store. */
export function usersOfStores(nodes: Iterable<Node>): Map<StoreDefinition, Node[]> {
  const users = new Map<StoreDefinition, Node[]>();
  for (const node of nodes) {
    for (const store of node.stores) addTo(users, store, node);
  }
  return users;
}

export type Subtopology = { readonly id: number } & (
  | { readonly nodes: readonly Node[]; readonly global?: undefined }
  | { readonly nodes?: undefined; readonly global: GlobalStore }
);

/** Steps that are connected by an edge or a store form a subtopology. As in Java, each global store also takes an id. */
export function subtopologiesOf(graph: Graph): Subtopology[] {
  const nodes = [...graph.nodes.values()];
  const edges = nodes.map((node) => [node, ...node.parents]);
  const groups = connectedGroups([...edges, ...usersOfStores(nodes).values()]);
  return [
    ...graph.globalStores.map((global) => ({ position: global.position, part: { global } })),
    ...groups.map((group) => ({ position: nodes.indexOf(group[0]!), part: { nodes: group } })),
  ]
    .sort((a, b) => a.position - b.position)
    .map(({ part }, id) => ({ id, ...part }));
}
