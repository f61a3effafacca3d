// Starts a cluster for the tools' script, and runs the script.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createAdmin } from "@moldau/client";
import { ReferenceCluster } from "../../../support/apache-kafka/reference.mjs";
import { Cluster, shapes } from "../cluster.mjs";
import { play } from "./play.mjs";

/** The same configuration for both clusters: three brokers in one process, small, without delays. */
const config = {
  "default.replication.factor": "1",
  "offsets.topic.num.partitions": "2",
  "offsets.topic.replication.factor": "1",
  "transaction.state.log.num.partitions": "2",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
  "share.coordinator.state.topic.num.partitions": "2",
  "share.coordinator.state.topic.replication.factor": "1",
  "share.coordinator.state.topic.min.isr": "1",
  "group.initial.rebalance.delay.ms": "0",
  // There are ACLs to list and to change, but no user needs one.
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:ANONYMOUS",
};

/** Kafka stores this value for all brokers when a cluster is created, and the tools print it. */
export async function storeKafkasMinIsr(bootstrap) {
  await using admin = createAdmin({ bootstrap });
  await admin.alterConfigs({ type: "broker", name: "" }, { "min.insync.replicas": "1" });
}

/** Runs the steps with `runner`, which is closed at the end, against Moldau or Apache Kafka. */
export async function playTools({ against, port, steps, runner, say }) {
  const dir = mkdtempSync(join(tmpdir(), "moldau-tools-"));
  const cluster =
    against === "apache"
      ? new ReferenceCluster({ dir: join(dir, "data"), port, brokers: 3, options: config })
      : new Cluster(
          { ...shapes.one, args: ["--brokers", "3"] },
          {
            dir: join(dir, "data"),
            port,
            adminPort: port + 60,
            options: Object.entries(config).flatMap(([key, value]) => ["-o", `${key}=${value}`]),
          },
        );
  try {
    await cluster.start();
    await storeKafkasMinIsr(cluster.bootstrap.split(","));
    return await play(steps, {
      runner,
      bootstrap: cluster.bootstrap,
      dir: join(dir, "files"),
      say: (line) => say(`  ${line}`),
    });
  } finally {
    runner.close();
    await cluster.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}
