import { brokerLocations } from "@moldau/admin-kit";
import type { BrokerLocation } from "@moldau/base";
import type { Admin } from "@moldau/client";

/**
 * Counts the brokers. It includes those that are down, if the cluster reports them, so that a restart does not make it look
 * smaller.
 */
export async function brokerCount(admin: Admin): Promise<number> {
  return (await admin.describeNodes()).nodes.filter(({ roles }) => roles.includes("broker")).length;
}

/** The running brokers, except those that are known to be decommissioned. */
export async function brokersForNewReplicas(admin: Admin): Promise<BrokerLocation[]> {
  const status = await admin.describeBalancer().catch(() => undefined);
  const leaving = new Set(
    status?.brokers.filter(({ decommission }) => decommission !== null).map(({ nodeId }) => nodeId),
  );
  return (await brokerLocations(admin)).filter(({ nodeId }) => !leaving.has(nodeId));
}
