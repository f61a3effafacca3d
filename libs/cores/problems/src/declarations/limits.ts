// The problems of limits that protect tenants and coordinators.
import { countText } from "@moldau/base";
import type { HealthProblem } from "../kinds";
import { verbatim } from "../problem";

type Counted = { nodeId: number; count: number };

export const LIMIT_PROBLEMS = {
  "tenant-limit-reached": {
    checks: ["disks", "coordinators"],
    level: "degraded",
    isSelfContained: true,
    text: verbatim,
    cause:
      "A tenant is at its limit of stored bytes, groups or transactional ids, and one of its requests was rejected in the last 5 minutes. Outside the tenant, this is a warning.",
    remedy: "Delete what the tenant no longer needs, or raise the limit with `moldau tenant alter`.",
    page: "security/tenants.md#limits",
  },
  "tenant-connections-rejected": {
    checks: ["gateways"],
    level: "warning",
    isSelfContained: true,
    text: ({ limit }: { limit: number }) =>
      `Connections were closed, because the tenant has reached its limit of ${limit} connections (--max-connections). Stop unused clients, or have the cluster's administrator raise the limit.`,
    cause:
      "A gateway has closed a new connection of a tenant in the last 5 minutes. Only Moldau's own clients can name the limit.",
    remedy: "Stop unused clients, or raise the limit with `moldau tenant alter`.",
    page: "security/tenants.md#limits",
  },
  "coordinator-memory-full": {
    checks: ["coordinators"],
    level: "degraded",
    isSelfContained: true,
    text: ({ nodeId, count }: Counted) =>
      `coordinator ${nodeId} rejects new groups, offsets or transactional ids, because its heap is nearly full with ${count} groups and ids; delete unused groups, or add coordinators`,
    cause:
      "The heap of a coordinator has reached `moldau.coordinator.heap.percent.max`, or would after the failure of another one. Existing groups keep working, except on partitions for which they have no offset yet.",
    remedy:
      "Delete unused groups, set a lower `offsets.retention.minutes`, add coordinators, or raise `--max-old-space-size`. `moldau tenant describe` shows the groups of a tenant.",
  },
  "idle-groups-omitted": {
    checks: ["consumers"],
    level: "warning",
    isSelfContained: true,
    text: ({ nodeId, count }: Counted) =>
      `coordinator ${nodeId} does not measure the lag of ${countText(count, "group")} without members; delete unused groups, or raise moldau.group.lag.idle.series.max`,
    cause:
      "Groups without members have more offsets than `moldau.group.lag.idle.series.max`, so metrics and health omit some of these groups.",
    remedy: "Delete unused groups, or raise that key.",
  },
} as const satisfies Record<string, HealthProblem>;
