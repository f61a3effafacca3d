import type { ConsumerOptions } from "../api";
import type { Cluster } from "../cluster";
import { builtInAssignors } from "./built-in-assignors";
import { ConsumerMembership } from "./consumer-membership";
import type { GroupMembership, MembershipEvents } from "./group-membership";
import { Membership } from "./membership";

const SESSION_TIMEOUT_MS = 45_000;
const HEARTBEAT_INTERVAL_MS = 3_000;
const REBALANCE_TIMEOUT_MS = 60_000;

/** The membership in a group, by the protocol that the options name. */
export function membershipOf(
  cluster: Cluster,
  options: ConsumerOptions & { groupId: string },
  events: MembershipEvents,
): GroupMembership {
  const { groupId, groupProtocol, groupInstanceId, serverAssignor, assignor: chosen = "range" } = options;
  const rebalanceTimeoutMs = REBALANCE_TIMEOUT_MS;
  if (groupProtocol === "consumer") {
    return new ConsumerMembership(
      cluster,
      { groupId, instanceId: groupInstanceId, serverAssignor, rebalanceTimeoutMs },
      events,
    );
  }
  const { sessionTimeoutMs = SESSION_TIMEOUT_MS, heartbeatIntervalMs = HEARTBEAT_INTERVAL_MS } = options;
  const assignor = typeof chosen === "string" ? builtInAssignors[chosen] : chosen;
  return new Membership(
    cluster,
    { groupId, groupInstanceId, assignor, sessionTimeoutMs, heartbeatIntervalMs, rebalanceTimeoutMs },
    events,
  );
}
