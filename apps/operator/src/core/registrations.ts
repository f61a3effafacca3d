import { type Action, memberOf, type NodeView, type Observation } from "./steps";

/** Ids beyond this distance from a StatefulSet's first id belong to other nodes, such as the gateways of pools. */
const ID_SPAN = 500;

/** Gateways and coordinators that were removed by scaling down would otherwise block `moldau cluster finalize`. */
export function decideRegistrations(observation: Observation, nodes: readonly NodeView[]): Action[] {
  return observation.sets.flatMap((set) => {
    const { role, firstId, object } = set;
    if (firstId === undefined || (role !== "gateway" && role !== "coordinator")) return [];
    const isRemoved = (ordinal: number) =>
      ordinal >= object.spec.replicas && ordinal < ID_SPAN && !memberOf(observation, set, ordinal).pod;
    return nodes
      .filter(({ nodeId, roles, state }) => state === "down" && roles.join() === role && isRemoved(nodeId - firstId))
      .map(({ nodeId }) => ({
        action: "unregister",
        object,
        nodeId,
        message: `unregistering the removed ${role} ${nodeId}`,
      }));
  });
}
