import { unreachable } from "@moldau/admin-kit";
import { run } from "../run";
import { FakeCluster } from "../testing/fake-cluster";
import { fakeTerminal, type FakeTerminalOptions } from "../testing/fake-terminal";

const WAIT = ["cluster", "health", "--wait", "1", "--node", "4"];

it("waits for a cluster that starts, and for a node that joins", async () => {
  const cluster = new FakeCluster();
  const options: FakeTerminalOptions = { watched: true, unreachable: unreachable(["127.0.0.1:9092"], "refused") };
  const steps = [() => delete options.unreachable, () => cluster.nodes.push(4)];
  const terminal = { ...fakeTerminal(cluster, options), sleep: () => Promise.resolve(void steps.shift()!()) };
  expect(await run(WAIT, terminal)).toBe(0);
  expect(terminal.err()).toMatch(/^waiting: cannot reach.*\nwaiting: expected nodes are missing: 4\n$/);
});

it("fails with the last problem when the time is over", async () => {
  const terminal = fakeTerminal(new FakeCluster());
  expect(await run(WAIT, terminal)).toBe(1);
  expect(terminal.out().toString()).toMatch(/degraded.*nodes are missing: 4/s);
});
