import { type BrokerLocation, FailureDomains } from "@moldau/base";
import type { Admin } from "@moldau/client";

/** The running brokers. If the cluster does not report their machines, the hosts that they advertise stand for them. */
export async function brokerLocations(admin: Admin): Promise<BrokerLocation[]> {
  const { nodes } = await admin.describeNodes();
  return nodes
    .filter(({ roles, state }) => state === "up" && roles.includes("broker"))
    .map(({ nodeId, rack, machine, host }) => ({ nodeId, rack, machine: machine ?? host }));
}

const NAMED_MAX = 3;

/** Names the partitions whose replicas share a rack or a machine although these brokers allow better; undefined if none does. */
export function placementProblem(
  partitions: readonly { topic: string; partition: number; replicas: readonly number[] }[],
  brokers: readonly BrokerLocation[],
): string | undefined {
  const domains = new FailureDomains(brokers);
  const ids = brokers.map(({ nodeId }) => nodeId);
  const found = partitions.flatMap(({ topic, partition, replicas }) => {
    const violation = domains.violation(replicas, ids);
    return violation === undefined ? [] : `${topic}-${partition} (${violation})`;
  });
  if (found.length === 0) return undefined;
  const more = found.length > NAMED_MAX ? ` and ${found.length - NAMED_MAX} more` : "";
  return `replicas can fail together, although the cluster allows a safer placement: ${found.slice(0, NAMED_MAX).join(", ")}${more}`;
}
