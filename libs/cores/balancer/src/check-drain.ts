import { countText, obstacleText, type DecommissionResult, type NodeId, type Steps } from "@moldau/base";
import type { ClusterState } from "./cluster";
import { replaceReplicas } from "./goals/replace";
import { isRunning, Layout, nameOf } from "./layout";

/** Plans the whole drain of a broker, together with the drains that are running. It is feasible if there are no problems. */
export function* checkDrain(cluster: ClusterState, nodeId: NodeId): Steps<DecommissionResult & { problems: string[] }> {
  const layout = yield* Layout.of({ ...cluster, draining: new Set(cluster.draining).add(nodeId) });
  const { bytes, slots, state } = layout.broker(nodeId);
  const before = [...slots].map((slot) => ({ slot, replicas: slot.replicas }));
  yield* replaceReplicas(layout, { drain: true, repair: false });
  // Even an empty broker can be needed by another drain, unless it is down.
  const obstacles = before.length === 0 && !isRunning(state) ? [] : [...layout.obstacles.values()];
  const problems = obstacles.filter(({ needsOperator }) => needsOperator).map(obstacleText);
  const warnings = obstacles.filter(({ needsOperator }) => !needsOperator).map(obstacleText);
  if (layout.targets.length === 0) problems.unshift("no other broker is running and accepts replicas");

  const overlapOf = (ids: readonly NodeId[]) => ids.reduce((sum, id) => sum + layout.domains.overlap(id, ids), 0);
  const weakened: string[] = [];
  for (const { slot, replicas } of before) {
    yield;
    if (overlapOf(slot.replicas) > overlapOf(replicas)) weakened.push(nameOf(slot));
  }
  if (weakened.length > 0) {
    warnings.push(
      `${countText(weakened.length, "partition")} will span fewer racks or machines, such as ${weakened[0]}`,
    );
  }
  return { replicas: before.length, bytes, warnings, problems };
}
