/**
 * A group's rebalance, for people: its reason, and how long the members took. Kafka's DescribeGroups has no field for it. Moldau
 * sends it in a tagged field of its own, which other clients and brokers ignore (KIP-482), and only if the request contains the
 * same tag, empty.
 */
export interface RebalanceSummary {
  /** Milliseconds since the epoch. */
  readonly startedAtMs: number;
  readonly reason: string;
  /** The resulting generation; null during the rebalance. */
  readonly generation: number | null;
  /** The time from the first reason to the assignment; null during the rebalance. */
  readonly tookMs: number | null;
  /** How long members took to join, the slowest last; if there are many, only the slowest. */
  readonly members: readonly { readonly memberId: string; readonly tookMs: number }[];
  /** Members that did not rejoin in time. */
  readonly removed: readonly string[];
}

export function isRebalanceSummary(value: unknown): value is RebalanceSummary {
  if (typeof value !== "object" || value === null) return false;
  const { startedAtMs, reason, members, removed } = value as Record<string, unknown>;
  return (
    typeof startedAtMs === "number" && typeof reason === "string" && Array.isArray(members) && Array.isArray(removed)
  );
}
