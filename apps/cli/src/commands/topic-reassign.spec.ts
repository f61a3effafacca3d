import { getEventListeners } from "node:events";
import type { BalancerStatus } from "@moldau/extensions";
import { run } from "../run";
import { FakeCluster } from "../testing/fake-cluster";
import { fakeTerminal } from "../testing/fake-terminal";

it("a long wait for a reassignment leaves no listeners behind", async () => {
  const cluster = new FakeCluster();
  cluster.addTopic("orders", 1, [1]);
  cluster.looksToMove = 30;
  const terminal = fakeTerminal(cluster);
  expect(await run(["topic", "reassign", "orders", "--brokers", "2"], terminal)).toBe(0);
  expect(getEventListeners(terminal.interrupted(), "abort")).toEqual([]);
});

it.each([
  ["partition set-replication 2 orders", 0],
  ["partition set-replication 3 orders", 1],
  ["topic reassign orders --brokers 1,3", 1],
  ["rebalance plan --brokers 1,3", 1],
])("%s does not count on a broker that is being decommissioned", async (line, status) => {
  const cluster = new FakeCluster();
  cluster.addTopic("orders", 4, [1]);
  cluster.balancer = { brokers: [{ nodeId: 3, decommission: "draining" }] } as BalancerStatus;
  expect(
    await run([...line.split(" "), ...(line.startsWith("rebalance") ? [] : ["--dry-run"])], fakeTerminal(cluster)),
  ).toBe(status);
});
