// Repairing and balancing by the active controller.
import type { KeyDeclarations } from "./definition";

const dynamic = { mode: "cluster-wide" } as const;

export const balancerRows = {
  "moldau.balancer.mode": {
    type: "string",
    default: "repair",
    documentation:
      "advise only proposes moves. repair replaces lost replicas, spreads replicas over racks and relieves full disks. full also evens out replicas and traffic.",
    ...dynamic,
    values: ["off", "advise", "repair", "full"],
    importance: "high",
  },
  "moldau.balancer.repair.after.ms": {
    type: "long",
    default: 900_000,
    documentation:
      "How long a broker or a log directory may be down before its replicas are replaced. It must be longer than a restart.",
    ...dynamic,
    min: 1_000,
  },
  "moldau.balancer.throttle.bytes.per.second": {
    type: "long",
    default: 50 * 1024 * 1024,
    documentation: "Limit for the balancer's copies into each broker, out of it, and between its log directories.",
    ...dynamic,
    min: 1,
  },
  "moldau.balancer.moves.per.broker": {
    type: "int",
    default: 4,
    documentation:
      "Replicas that the balancer copies to one broker at a time. Sixteen partitions below 1 MiB count as one.",
    ...dynamic,
    min: 1,
  },
  "moldau.balancer.rest.ms": {
    type: "long",
    default: 3_600_000,
    documentation:
      "How long a partition that was balanced, or reassigned by an operator, is not moved for balance again.",
    ...dynamic,
    min: 0,
  },
  "moldau.balancer.idle.bytes.per.second": {
    type: "long",
    default: 10 * 1024,
    documentation: "Traffic is balanced only if the clients of the average broker produce and consume more than this.",
    ...dynamic,
    min: 0,
  },
} as const satisfies KeyDeclarations;
