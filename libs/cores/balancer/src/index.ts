export { checkDrain } from "./check-drain";
export type * from "./cluster";
export { planNextMoves } from "./next-moves";
export { type PlanPartition, planReassignment } from "./reassign-plan";
export { type PlannedMove, planRebalance, type RebalancePlan, type SizedPartition } from "./rebalance-plan";
export { BALANCER_GOALS } from "./running-moves";
