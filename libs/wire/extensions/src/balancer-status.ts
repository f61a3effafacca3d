// What the active controller reports about repairing and balancing. Clients receive it as JSON.
import { countText } from "@moldau/base";

export type BalancerMode = "off" | "advise" | "repair" | "full";

/** The purposes of moves, the most urgent first. */
export type BalancerGoal = "repair" | "drain" | "grow" | "spread" | "disk" | "leaders" | "replicas" | "traffic";

export interface BalancerMove {
  topic: string;
  partition: number;
  goal: BalancerGoal;
  reason: string;
  /** The replicas, with the preferred leader first. They stay the same in a move between the directories of a broker. */
  from: readonly number[];
  to: readonly number[];
  /** The bytes to copy in total. */
  bytes: number;
}

/** Why the balancer cannot do something, or not yet. */
export interface BalancerObstacle {
  goal: BalancerGoal;
  message: string;
  /** False if waiting is enough. */
  needsOperator: boolean;
  /** The number of affected partitions, and the names of the first few; none if it concerns the whole cluster. */
  partitions: number;
  examples: string[];
  /** The problem in the catalog of `moldau explain`. Default: `balancer-obstacle`. */
  id?: string;
}

export interface BalancerBroker {
  nodeId: number;
  rack: string | null;
  /** `starting`: up for a short time only. `lost`: down for longer than `moldau.balancer.repair.after.ms`. */
  state: "up" | "starting" | "down" | "lost";
  decommission: "draining" | "drained" | null;
  replicas: number;
  leaders: number;
  bytes: number;
  /** Produced to and consumed from the partitions that it leads. */
  trafficBytesPerSecond: number;
  /** The usage of its fullest disk, from 0 to 1; null if unknown. */
  diskUsage: number | null;
}

export interface BalancerStatus {
  mode: BalancerMode;
  brokers: BalancerBroker[];
  running: (BalancerMove & { copiedBytes: number })[];
  /** The next moves, which are about to start. */
  planned: BalancerMove[];
  /** The next moves that a higher mode would start. */
  advised: BalancerMove[];
  obstacles: BalancerObstacle[];
  /** The last moves that ended under this controller, the newest first. */
  recent: (BalancerMove & { endedMs: number; outcome: string })[];
}

export interface DecommissionRequest {
  brokerId: number;
  /** `check` changes nothing. */
  action: "start" | "check" | "cancel";
}

/** What a broker has to hand over. */
export interface DecommissionResult {
  replicas: number;
  bytes: number;
  warnings: string[];
  /** The other brokers that the same server runs as separate processes, if the request includes any. */
  siblings?: number[];
}

/** The message of an obstacle, with the partitions that it affects. */
export function obstacleText({ message, partitions, examples }: BalancerObstacle): string {
  if (partitions === 0) return message;
  const count = partitions > examples.length ? `${countText(partitions, "partition")}, such as ` : "";
  return `${message} (${count}${examples.join(", ")})`;
}
