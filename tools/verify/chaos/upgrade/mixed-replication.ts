// Checks that brokers of different releases really replicate to each other, in both directions.
import { createAdmin } from "@moldau/client";
import { holdsWithin } from "@moldau/e2e-support";
import type { Cluster } from "../cluster/nodes";

const timeoutMs = 30_000;
const SENT = "kafka_server_brokertopicmetrics_replicationbytesout_total";
const RECEIVED = "kafka_server_brokertopicmetrics_replicationbytesin_total";
const STREAMED = "moldau_replication_streamed_partitions";

/**
 * Gives every broker partitions to lead, since one that has just restarted only follows. Then waits until each broker has sent and
 * received batches with a full ISR, and streams them. Returns what is missing.
 */
export async function whyNoReplication(cluster: Cluster): Promise<string[]> {
  const brokers = cluster.nodes.filter(({ role }) => role === "broker");
  const admin = createAdmin({ bootstrap: cluster.bootstrap, clientId: "chaos" });
  let missing: string[] = [];
  try {
    await holdsWithin(async () => {
      await admin.electLeaders("preferred", null).catch(() => undefined);
      const partitions = (await admin.describeTopics()).flatMap((topic) => topic.partitions);
      return partitions.every(({ leader, replicas }) => leader === replicas[0]);
    }, timeoutMs);
    const before = await Promise.all(brokers.map((broker) => broker.metrics()));
    await holdsWithin(async () => {
      const now = await Promise.all(brokers.map((broker) => broker.metrics()));
      missing = brokers.flatMap(({ name }, i) => [
        ...(now[i]!(SENT) > before[i]!(SENT) ? [] : [`${name} sends no batches`]),
        ...(now[i]!(RECEIVED) > before[i]!(RECEIVED) ? [] : [`${name} receives no batches`]),
        ...(now[i]!("kafka_server_replicamanager_underreplicatedpartitions") > 0 ? [`${name} lacks followers`] : []),
        ...(now[i]!(STREAMED) === 0 ? [`${name} does not stream`] : []),
      ]);
      return missing.length === 0;
    }, timeoutMs);
  } finally {
    await admin.close();
  }
  return missing;
}
