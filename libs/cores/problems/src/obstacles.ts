import type { BalancerGoal, BalancerObstacle } from "@moldau/extensions";
import { BALANCER_OBSTACLES } from "./declarations/balancer-obstacles";
import type { ObstacleProblem } from "./kinds";
import type { FactsOf } from "./problem";

type Problems = typeof BALANCER_OBSTACLES;
export type ObstacleId = keyof Problems;

/** Builds an obstacle that lists no partitions yet. */
export function obstacle<Id extends ObstacleId>(
  id: Id,
  facts: FactsOf<Problems[Id]["text"]> & { goal: BalancerGoal },
): BalancerObstacle {
  const { level, text }: ObstacleProblem = BALANCER_OBSTACLES[id];
  return {
    goal: facts.goal,
    message: text(facts as never),
    needsOperator: level === "blocked",
    partitions: 0,
    examples: [],
    id,
  };
}
