import { type BalancerGoal, type BalancerStatus, type HealthFinding, obstacleText } from "@moldau/extensions";
import { finding } from "@moldau/problems";

/** The health check under which the findings about a goal appear. All other goals belong to `replication`. */
const CHECKS: Partial<Record<BalancerGoal, HealthFinding["check"]>> = { drain: "brokers", disk: "disks" };

/**
 * Reports what the controller's balancer is doing: brokers that it drains, moves that it runs or advises, and obstacles to its
 * moves. These are warnings that explain other findings. A missing replica or a full disk decides the status by itself.
 */
export function* balancerFindings(status: BalancerStatus | undefined): Generator<HealthFinding> {
  if (status === undefined) return;
  const { mode, brokers, running, advised, obstacles } = status;
  const checkOf = (goal: BalancerGoal) => CHECKS[goal] ?? "replication";
  for (const { nodeId, decommission, replicas } of brokers) {
    if (decommission === null) continue;
    const subject = String(nodeId);
    yield decommission === "drained"
      ? finding("broker-drained", { subject })
      : finding("broker-draining", { subject, replicas });
  }
  for (const goal of ["repair", "spread", "disk"] as const) {
    const moves = running.filter((move) => move.goal === goal);
    if (moves[0])
      yield finding("balancer-moving", { check: checkOf(goal), count: moves.length, reason: moves[0].reason });
    const advice = advised.find((move) => move.goal === goal);
    if (advice) yield finding("balancer-advice", { check: checkOf(goal), reason: advice.reason });
  }
  const repairs = mode === "repair" || mode === "full";
  for (const obstacle of obstacles) {
    const { goal, needsOperator } = obstacle;
    // An obstacle to a drain or to growth is always reported. Others are reported only if the balancer may move replicas by itself.
    const isSerious = needsOperator || goal === "repair";
    const mayMove = repairs || goal === "grow";
    const isReported = goal === "drain" || (mayMove && isSerious);
    if (!isReported) continue;
    const found = finding("balancer-obstacle", {
      check: checkOf(goal),
      needsOperator,
      obstacle: obstacleText(obstacle),
    });
    yield { ...found, id: obstacle.id ?? found.id };
  }
}
