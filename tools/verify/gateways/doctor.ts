import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createAdmin, createProducer } from "@moldau/client";
import { remedied, simulateDelay, until } from "@moldau/e2e-support";
import type { Diagnosis } from "@moldau/problems";
import { launcher, Program, startLocalCluster } from "../../support/cluster";

/** With one client id, all their connections to a broker are at the same gateway, and two gateways cannot divide three brokers. */
const PRODUCERS = 12;
const PARTITIONS = [0, 1, 2];

/** The doctor warns of the imbalance of `moldau up --gateways 2`, and the command that it prints corrects it. */
export async function checkDoctor(): Promise<string> {
  const services = ["--no-registry", "--no-rest", "--no-sql", "--no-connect"];
  const cluster = await startLocalCluster({ args: ["--split", "--brokers", "3", "--gateways", "2", ...services] });
  const { bootstrap } = cluster;
  const moldau = async (command: string) => {
    const program = Program.node([launcher, ...command.split(" "), "--bootstrap", bootstrap.join()]);
    assert.equal(await program.ended, 0, program.output);
    return program.output;
  };
  const doctor = async () => JSON.parse(await moldau("doctor --output json")) as Diagnosis[];
  const admin = createAdmin({ bootstrap });
  const producers = Array.from({ length: PRODUCERS }, () => createProducer({ bootstrap, clientId: "tills" }));
  let isRunning = true;
  let sending: Promise<unknown> | undefined;
  try {
    await admin.createTopic({ name: "sales", partitions: PARTITIONS.length });
    sending = Promise.all(
      producers.map(async (producer) => {
        while (isRunning) {
          await producer.sendAll(PARTITIONS.map((partition) => ({ topic: "sales", partition, value: "tea" })));
          await simulateDelay(250);
        }
      }),
    );
    let warning = "";
    await remedied("gateways-uneven", doctor, async (message) => {
      warning = message;
      assert.match(await moldau("doctor"), /^WARNING gateways: gateway \S+:\d+ has .* times the load of gateway /m);
      const health = await moldau("cluster health");
      assert.match(health, /^Status:? +healthy$/m);
      assert.doesNotMatch(health, /times the load/);
      await moldau(/run moldau (.*)$/.exec(message)![1]!);
    });
    const log = join(cluster.data, "log/controller-201.log");
    await until("the controller moves clients", () => readFileSync(log, "utf8").includes("moving clients"));
    isRunning = false;
    await sending;
    return warning;
  } finally {
    isRunning = false;
    await Promise.allSettled([sending]);
    await Promise.all([admin, ...producers].map((client) => client.close()));
    await cluster.stop();
  }
}
