import { countText, type NodeId, type Steps } from "@moldau/base";
import { obstacleText, type DecommissionResult } from "@moldau/extensions";
import type { ClusterState } from "./cluster";
import { replaceReplicas } from "./goals/replace";
import { isRunning, Layout, nameOf } from "./layout";

/** Plans the whole drain of some brokers, together with the drains that are running. It is feasible if there are no problems. */
export function* checkDrain(
  cluster: ClusterState,
  ...nodeIds: NodeId[]
): Steps<DecommissionResult & { problems: string[] }> {
  const layout = yield* Layout.of({ ...cluster, draining: new Set([...(cluster.draining ?? []), ...nodeIds]) });
  const brokers = nodeIds.map((id) => layout.broker(id));
  const bytes = brokers.reduce((sum, broker) => sum + broker.bytes, 0);
  const held = brokers.flatMap(({ slots }) => [...slots]);
  const before = new Map(held.map((slot) => [slot, slot.replicas]));
  // Another drain can need a running broker, even an empty one. One that is down may be what blocks that drain.
  if (!brokers.some(({ state }) => isRunning(state))) for (const slot of layout.slots) slot.isTaken = !before.has(slot);
  yield* replaceReplicas(layout, { drain: true, repair: false });
  const obstacles = [...layout.obstacles.values()];
  const problems = obstacles.filter(({ needsOperator }) => needsOperator).map(obstacleText);
  const warnings = obstacles.filter(({ needsOperator }) => !needsOperator).map(obstacleText);
  if (layout.targets.length === 0) problems.unshift("no other broker is running and accepts replicas");

  const overlapOf = (ids: readonly NodeId[]) => ids.reduce((sum, id) => sum + layout.domains.overlap(id, ids), 0);
  const weakened: string[] = [];
  for (const [slot, replicas] of before) {
    yield;
    if (overlapOf(slot.replicas) > overlapOf(replicas)) weakened.push(nameOf(slot));
  }
  if (weakened.length > 0) {
    warnings.push(
      `${countText(weakened.length, "partition")} will span fewer racks or machines, such as ${weakened[0]}`,
    );
  }
  return { replicas: held.length, bytes, warnings, problems };
}
