// The clusters that the application runs against, and their faults.
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { SeededRandom } from "@moldau/base";
import { createAdmin } from "@moldau/client";
import { bundleSumsApplication, roles } from "../cluster/bundle";
import { delay } from "../cluster/machine";
import { prepare, type RunBasics, startCluster } from "../cluster/prepare";
import { between, pick } from "../cluster/random";
import { UsageError } from "../options";
import { PARTITIONS, topics } from "./sums";

export interface Fault {
  readonly name: string;
  /** Resolves when the fault is healed. */
  inject(random: SeededRandom): Promise<void>;
}

/** A running cluster that has the application's topics. */
export interface Target {
  readonly name: string;
  readonly bootstrap: readonly string[];
  readonly faults: readonly Fault[];
  /** The average time between two of its faults. */
  readonly calmMs: number;
  /** The exits of its processes that the run did not cause. */
  violations(): string[];
  stop(): Promise<void>;
}

const topicPlans = Object.values(topics).map((name) => ({ name, partitions: PARTITIONS }));

export async function startMoldau({ options, directory, slot, say }: RunBasics): Promise<Target> {
  const run = await prepare(options, directory, slot, say);
  await bundleSumsApplication(join(directory, "programs"));
  await startCluster(run, topicPlans, {});
  const { cluster } = run;
  const killOne = (role: string): Fault => ({
    name: `kill -9 of a ${role}`,
    async inject(random) {
      const node = pick(
        random,
        cluster.nodes.filter((each) => each.role === role),
      );
      await node.kill();
      await delay(between(random, 500, 5_000));
      node.start();
      await cluster.becomeReady(30_000);
    },
  });
  return {
    name: "Moldau",
    bootstrap: cluster.bootstrap,
    // Brokers and coordinators hold the transactions, so they are killed twice as often.
    faults: [...roles, "broker", "coordinator"].map(killOne),
    calmMs: 5_000,
    violations: () =>
      cluster.nodes.flatMap(({ name, ownEnds }) => ownEnds.map(({ how }) => `${name} exited with ${how}`)),
    stop: () => cluster.stop(),
  };
}

/** One process is the broker, both coordinators and the controller. */
export async function startApacheKafka({ options, directory, slot, say }: RunBasics): Promise<Target> {
  const reference = await import("../../../support/apache-kafka/reference.mjs");
  const missing = reference.prepareReference(say);
  if (missing !== undefined) throw new UsageError(`--apache-kafka: ${missing}`);
  mkdirSync(join(directory, "log"));
  await bundleSumsApplication(join(directory, "programs"));
  const cluster = new reference.ReferenceCluster({
    dir: join(directory, "data"),
    port: options.port,
    options: {
      "offsets.topic.num.partitions": 2,
      "offsets.topic.replication.factor": 1,
      "transaction.state.log.num.partitions": 2,
      "transaction.state.log.replication.factor": 1,
      "transaction.state.log.min.isr": 1,
      ...Object.fromEntries(options.overrides.map((item) => item.split(/=(.*)/s, 2) as [string, string])),
    },
  });
  const start = async (): Promise<void> => {
    await cluster.start();
    slot.noteProcess(cluster.pid);
  };
  await start();
  const bootstrap = [cluster.bootstrap];
  const admin = createAdmin({ bootstrap, clientId: "chaos" });
  await Promise.all(topicPlans.map((plan) => admin.createTopic(plan))).finally(() => admin.close());
  return {
    name: `Apache Kafka ${reference.referenceVersion}`,
    bootstrap,
    faults: [{ name: "kill -9 of the broker and its coordinators", inject: () => cluster.kill().then(start) }],
    calmMs: 30_000,
    violations: () => [],
    stop: () => cluster.kill(),
  };
}
