// What changed values do to a small release with all eight roles.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { createProducer } from "@moldau/client";
import { eventually } from "../../../support/cluster";
import { sh } from "../../chaos/cluster/machine";
import { RELEASE } from "../chart/render";
import { check } from "../check";
import { generateAndCount, produceWithSchema } from "../containers/http-services";
import { servicesAsResources } from "../operator/resources";
import { ask } from "../sandbox/http";
import { type Network, ROUTER } from "../sandbox/network";
import type { Task } from "../sandbox/sandbox";
import { clientOptions } from "./clients";
import { ControlPlane, pathOf } from "./control-plane";
import { Release } from "./release";
import { ZONE } from "./routing";

const ROLES = ["broker", "connect", "controller", "coordinator", "gateway", "registry", "rest", "sql"];
const urlOf = (role: string, port: number) => `https://${RELEASE}-${role}.${ZONE}:${port}`;
const loginOf = (release: Release) => ({
  ca: release.secret("internal-tls", "ca.crt"),
  auth: `admin:${release.secret("admin", "password")}`,
});

export async function checkUpgrades(task: Task, network: Network): Promise<void> {
  const release = new Release(task, network, await ControlPlane.start(task.directory));
  const step = (name: string, run: (release: Release) => Promise<string | void>) =>
    check(`upgrades: ${name}`, () => run(release));
  await step("one value sends the traces of all eight roles", traces);
  await step("an invalid configuration reaches no pod", invalidConfiguration);
  await step("a rollback drains the broker that it removes", rollback);
  await step("autoscaling keeps the count of gateways", autoscaling);
  await step("SQL finds Connect, and moves its state to a volume", sql);
  await step("while the cluster is down, a repair passes and the removal of a broker does not", outage);
  await step("with the operator, schemas, SQL and connectors are resources", servicesAsResources);
}

async function traces(release: Release): Promise<void> {
  const senders = new Set<string>();
  release.network.name("collector.example", ROUTER);
  createServer((request, response) => {
    const sender = [...release.kubelet.pods.values()].find(({ address }) => address === request.socket.remoteAddress);
    void text(request).then((body) => {
      if (sender && body.includes('"spanId"')) senders.add(sender.pod.spec.containers[0].name);
      response.end("{}");
    }, String);
  }).listen(4318, ROUTER);
  await release.applySecrets();
  await release.upgrade("--values", join(__dirname, "small-values.yaml"));
  await release.moldau("topic", "create", "orders");
  await produceWithSchema(
    { rest: urlOf("rest", 8082), registry: urlOf("registry", 8081), topic: "orders" },
    loginOf(release),
  );
  await generateAndCount({ connect: urlOf("connect", 8083), sql: urlOf("sql", 8088) }, loginOf(release));
  await eventually(() => assert.deepEqual([...senders].sort(), ROLES));
}

async function invalidConfiguration(release: Release): Promise<void> {
  await release.rejects(
    "broker.config.log\\.retension\\.ms=1,connect.config.offset\\.flush\\.interval\\.ms=soon",
    /moldau-broker: .*log.retension.ms[^]*moldau-connect: .*offset.flush.interval.ms/,
  );
}

async function rollback(release: Release): Promise<void> {
  await release.upgrade("--set", "broker.replicas=2");
  await release.withAdmin((admin) => admin.createTopic({ name: "only-copy", assignments: [[2]] }));
  const producer = createProducer(clientOptions(release.access.inside));
  await producer.send({ topic: "only-copy", value: "kept" });
  await producer.close();
  await sh("helm", "rollback", RELEASE, "1");
  await release.settled();
  assert.match(await release.moldau("consume", "only-copy", "--offset=beginning", "-e"), /kept/);
}

async function autoscaling(release: Release): Promise<void> {
  const { plane, kubelet } = release;
  const start = kubelet.events.length;
  await release.upgrade("--set", "gateway.autoscaling.enabled=true");
  await plane.patch(`${pathOf(plane.objects.named("StatefulSet", `${RELEASE}-gateway`)!)}/scale`, {
    spec: { replicas: 3 },
  });
  await release.upgrade();
  assert.deepEqual(kubelet.events.slice(start), [`+${RELEASE}-gateway-2`]);
}

async function sql(release: Release): Promise<void> {
  await release.upgrade("--set", "sql.storage.size=1Gi");
  const body = { ksql: "SHOW CONNECTORS;" };
  assert.match(await eventually(() => ask(`${urlOf("sql", 8088)}/ksql`, { body, ...loginOf(release) })), /RUNNING/);
  assert.deepEqual(readdirSync(release.kubelet.disks.pathOf(`data-${RELEASE}-sql-disk-0`)), ["sql"]);
}

async function outage(release: Release): Promise<void> {
  release.routing.cut((from) => from["app.kubernetes.io/component"] === "prepare-upgrade");
  await release.upgrade("--set", "broker.replicas=2");
  assert.match(release.kubelet.lastJobLog, /continues without the cluster/);
  await release.rejects("broker.replicas=1", /cannot be lowered to 1/);
  release.routing.cut(() => false);
}
