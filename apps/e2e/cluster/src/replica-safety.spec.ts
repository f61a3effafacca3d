// The commands that can reduce the safety of partitions, against a real cluster.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Admin, createAdmin } from "@moldau/client";
import { story, until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { runMoldau } from "./testing/run-moldau";

const folder = mkdtempSync(join(tmpdir(), "moldau-safety-"));
let cluster: TestCluster;
let admin: Admin;

const moldau = (line: string, ...more: string[]) => runMoldau(cluster, line, ...more);

beforeAll(async () => {
  cluster = await startCluster({ mode: "split", brokers: 3, racks: ["a", "b"] });
  admin = createAdmin({ bootstrap: cluster.bootstrap });
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
  rmSync(folder, { recursive: true });
});

const step = story("commands that reduce the safety of partitions");

step("warns of a placement in one rack, and only of that", async () => {
  await admin.createTopic({ name: "orders", assignments: [[1, 2]] });
  const warning = /warning: .*replicas can fail together.*orders-0 \(brokers \d and \d share machine /i;
  expect((await moldau("topic reassign orders --assign 3,2 --dry-run")).output).not.toMatch(/warning/i);
  expect((await moldau("topic reassign orders --brokers 1,3 --dry-run")).output).toMatch(warning);
  expect((await moldau("rebalance plan --remove 2")).output).toMatch(warning);
  const file = join(folder, "plan.json");
  writeFileSync(
    file,
    JSON.stringify({ version: 1, partitions: [{ topic: "orders", partition: 0, replicas: [1, 3] }] }),
  );
  const line = `kafka-reassign-partitions --bootstrap-server ${cluster.bootstrap.join()} --execute --reassignment-json-file`;
  expect((await moldau(line, file)).output).toMatch(warning);
});

step("warns if a rebalance is to drain an unknown broker", async () => {
  const { isSuccess, output } = await moldau("rebalance plan --remove 3,77");
  expect(isSuccess).toBe(true);
  expect(output.match(/warning: broker \d+ of --remove/g)).toEqual(["warning: broker 77 of --remove"]);
});

step("unregisters the broker of an only replica only with --accept-data-loss", async () => {
  await admin.createTopic({ name: "single", assignments: [[2]] });
  await cluster.stopNode(2);
  const line = `kafka-cluster unregister --bootstrap-server ${cluster.bootstrap.join()} --id 2`;
  expect(await moldau(line)).toEqual({
    isSuccess: false,
    output: expect.stringMatching(/single-0.*--accept-data-loss/),
  });
  expect(await moldau(`${line} --accept-data-loss`)).toEqual({
    isSuccess: true,
    output: "Broker 2 is no longer registered.\n",
  });
  await until(async () => (await admin.describeNodes()).nodes.every(({ nodeId }) => nodeId !== 2));
});
