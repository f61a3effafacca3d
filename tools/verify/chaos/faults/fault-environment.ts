import type { SeededRandom } from "@moldau/base";
import type { ClientFleet } from "../client-fleet";
import type { TopicPlan } from "../clients";
import type { ClockSteps } from "./clocks";
import type { LoopDisk } from "./disks";
import type { FailingCalls } from "./failing-calls";
import type { Network } from "./network";
import type { Cluster } from "../cluster/nodes";
import type { Durability } from "../options";

/** What faults act on. */
export interface FaultEnvironment {
  cluster: Cluster;
  network: Network;
  fleet: ClientFleet;
  disks: ReadonlyMap<string, LoopDisk>;
  clocks: ClockSteps | undefined;
  failingCalls: FailingCalls | undefined;
  topics: readonly TopicPlan[];
  durability: Durability;
  /** The broker that has lost power last. */
  lastPowerLoss?: string;
  random: SeededRandom;
  /** What a fault has found wrong while it was in force. Any entry fails the run. */
  problems: string[];
  say(line: string): void;
}

/** Ends a fault. */
export type Heal = () => Promise<void>;
