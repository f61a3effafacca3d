// The clusters on which the suites run SQL servers.
import { join } from "node:path";
import { ReferenceCluster } from "../../../support/apache-kafka/reference.mjs";
import { startLocalCluster } from "../../../support/cluster";

export const clusterKinds = ["one-process", "split", "apache-kafka"] as const;
export type ClusterKind = (typeof clusterKinds)[number];

export interface Cluster {
  readonly bootstrap: string[];
  stop(): Promise<unknown>;
}

const config = {
  "group.min.session.timeout.ms": 500,
  "group.initial.rebalance.delay.ms": 0,
  "offsets.topic.num.partitions": 4,
  "transaction.state.log.num.partitions": 2,
};

/** For Apache Kafka, `prepareReference` must have succeeded. */
export async function startCluster(kind: ClusterKind, folder: string): Promise<Cluster> {
  if (kind !== "apache-kafka") {
    const args = ["--no-sql", "--no-rest", "--no-registry", ...(kind === "split" ? ["--split"] : [])];
    return startLocalCluster({ args, config });
  }
  const unreplicated = {
    "offsets.topic.replication.factor": 1,
    "transaction.state.log.replication.factor": 1,
    "transaction.state.log.min.isr": 1,
  };
  const kafka = new ReferenceCluster({ dir: join(folder, "kafka"), options: { ...config, ...unreplicated } });
  await kafka.start();
  return { bootstrap: [kafka.bootstrap], stop: () => kafka.stop() };
}
