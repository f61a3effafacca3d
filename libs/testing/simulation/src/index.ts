export { ClientCluster } from "./client-cluster";
export { minimise } from "./minimise";
export { drawPlan, profiles, type Plan } from "./plan";
export { reproduction, runSeed, type RunOptions, type RunResult } from "./run-seed";
export { describeFault, type Fault, type FaultKind } from "./schedule";
export type { BucketInvariant } from "./tiering/bucket";
export { WALL_START_MS } from "./time/virtual-globals";
export type { Owner } from "./time/virtual-time";
