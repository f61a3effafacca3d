// Repairing and balancing by the active controller.
import { type ConfigDefinition, define } from "./definition";

const dynamic = { mode: "cluster-wide" } as const;

export const balancerRows: readonly ConfigDefinition[] = [
  define(
    "string",
    "moldau.balancer.mode",
    "advise",
    "advise only proposes moves. repair replaces lost replicas, spreads replicas over racks and relieves full disks. full also evens out replicas and traffic.",
    { ...dynamic, allowed: ["off", "advise", "repair", "full"], importance: "high" },
  ),
  define(
    "long",
    "moldau.balancer.repair.after.ms",
    900_000,
    "How long a broker or a log directory may be down before its replicas are replaced. It must be longer than a restart.",
    { ...dynamic, min: 1_000 },
  ),
  define(
    "long",
    "moldau.balancer.throttle.bytes.per.second",
    50 * 1024 * 1024,
    "Limit for the balancer's copies into each broker, out of it, and between its log directories.",
    { ...dynamic, min: 1 },
  ),
  define(
    "int",
    "moldau.balancer.moves.per.broker",
    4,
    "Replicas that the balancer copies to one broker at a time. Sixteen partitions below 1 MiB count as one.",
    { ...dynamic, min: 1 },
  ),
  define(
    "long",
    "moldau.balancer.rest.ms",
    3_600_000,
    "How long a partition that was balanced, or reassigned by an operator, is not moved for balance again.",
    { ...dynamic, min: 0 },
  ),
  define(
    "long",
    "moldau.balancer.idle.bytes.per.second",
    10 * 1024,
    "Traffic is balanced only if the clients of the average broker produce and consume more than this.",
    { ...dynamic, min: 0 },
  ),
];
