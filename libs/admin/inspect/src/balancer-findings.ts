import { countText } from "@moldau/base";
import { type BalancerGoal, type BalancerStatus, type HealthFinding, obstacleText } from "@moldau/extensions";

const CHECKS: Partial<Record<BalancerGoal, HealthFinding["check"]>> = { drain: "brokers", disk: "disks" };

/** These are warnings that explain other findings. A missing replica or a full disk decides the status by itself. */
export function* balancerFindings(status: BalancerStatus | undefined): Generator<HealthFinding> {
  if (status === undefined) return;
  const { mode, brokers, running, advised, obstacles } = status;
  const warning = (goal: BalancerGoal, message: string, subject = ""): HealthFinding => {
    return { check: CHECKS[goal] ?? "replication", level: "warning", subject, message, isSelfContained: true };
  };
  for (const { nodeId, decommission, replicas } of brokers) {
    if (decommission === null) continue;
    const state = decommission === "drained" ? "is empty; stop it" : `has ${countText(replicas, "replica")} left`;
    yield warning("drain", `broker ${nodeId} is being decommissioned, and ${state}`, String(nodeId));
  }
  for (const goal of ["repair", "spread", "disk"] as const) {
    const moves = running.filter((move) => move.goal === goal);
    if (moves[0])
      yield warning(goal, `the balancer is moving ${countText(moves.length, "partition")}: ${moves[0].reason}`);
    const advice = advised.find((move) => move.goal === goal);
    if (advice) yield warning(goal, `${advice.reason}; moldau balancer mode repair would move the replicas`);
  }
  const repairs = mode === "repair" || mode === "full";
  for (const obstacle of obstacles) {
    const { goal, needsOperator } = obstacle;
    if (goal !== "drain" && !(repairs && (needsOperator || goal === "repair"))) continue;
    yield warning(goal, `the balancer is ${needsOperator ? "blocked" : "waiting"}: ${obstacleText(obstacle)}`);
  }
}
