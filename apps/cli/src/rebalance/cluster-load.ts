import { brokerLocations, CliError } from "@moldau/admin-kit";
import type { BrokerLocation } from "@moldau/base";
import type { Admin } from "@moldau/client";
import type { SizedPartition } from "@moldau/balancer";

export interface ClusterLoad {
  partitions: SizedPartition[];
  /** Live brokers with storage, including new ones without replicas. */
  brokers: BrokerLocation[];
}

/** Replicas and their sizes. A replica that is being moved counts at its destination. */
export async function readClusterLoad(admin: Admin): Promise<ClusterLoad> {
  const [brokers, topics, logDirs, reassignments] = await Promise.all([
    brokerLocations(admin),
    admin.describeTopics(),
    admin.describeLogDirs(),
    admin.listReassignments(),
  ]);
  const bytes = new Map<string, number>();
  for (const { dirs } of logDirs) {
    for (const replica of dirs.flatMap(({ replicas }) => replicas)) {
      const name = `${replica.topic}-${replica.partition}`;
      bytes.set(name, Math.max(bytes.get(name) ?? 0, replica.bytes));
    }
  }
  const leaving = new Map(reassignments.map(({ topic, partition, removing }) => [`${topic}-${partition}`, removing]));
  // Only a node that reports a log directory can take replicas.
  const stores = new Set(logDirs.filter(({ dirs }) => dirs.length > 0).map(({ brokerId }) => brokerId));
  return {
    partitions: topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partition, replicas }) => {
        const name = `${topic}-${partition}`;
        return {
          topic,
          partition,
          replicas: replicas.filter((id) => !leaving.get(name)?.includes(id)),
          bytes: bytes.get(name) ?? 0,
        };
      }),
    ),
    brokers: brokers.filter(({ nodeId }) => stores.has(nodeId)),
  };
}

/**
 * Returns the brokers that are being decommissioned. If the request fails, the result is empty, which is safe: the controller
 * still rejects new replicas on them.
 */
export async function drainingBrokers(admin: Admin): Promise<number[]> {
  const { brokers = [] } = (await admin.describeBalancer().catch(() => undefined)) ?? {};
  return brokers.flatMap(({ nodeId, decommission }) => (decommission === null ? [] : nodeId));
}

/** Fails before the first move, because the controller would reject only some moves of the plan. */
export function rejectDraining(targets: readonly number[], draining: readonly number[]): void {
  const id = targets.find((each) => draining.includes(each));
  if (id === undefined) return;
  throw new CliError(`broker ${id} is being decommissioned; omit it, or run moldau broker decommission ${id} --cancel`);
}
