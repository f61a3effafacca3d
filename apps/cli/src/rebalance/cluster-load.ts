import type { Admin } from "@moldau/client";
import type { PlanBroker } from "../cluster/reassign-plan";
import type { SizedPartition } from "./rebalance-plan";

export interface ClusterLoad {
  partitions: SizedPartition[];
  /** Live brokers with storage, including new ones without replicas. */
  brokers: PlanBroker[];
}

/** Replicas and their sizes. A replica that is being moved counts at its destination. */
export async function readClusterLoad(admin: Admin): Promise<ClusterLoad> {
  const [cluster, topics, logDirs, under] = await Promise.all([
    admin.describeCluster(),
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
  const leaving = new Map(under.map(({ topic, partition, removing }) => [`${topic}-${partition}`, removing]));
  // Earlier releases also list coordinators, which have no log directory.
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
    brokers: cluster.nodes.filter(({ nodeId }) => stores.has(nodeId)).map(({ nodeId, rack }) => ({ nodeId, rack })),
  };
}
