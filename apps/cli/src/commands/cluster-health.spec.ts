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

it.each([
  ["degraded", "cluster health", 1, /Status: +degraded.*Problem: +feed/s],
  ["degraded", "cluster health --wait 1", 0, /Status: +healthy.*Warning: +feed/s],
  ["degraded", "cluster health --wait 1 --scope all", 1, /Status: +degraded/],
  ["degraded", "doctor", 1, /ERROR +connectors: feed/],
  ["unreachable", "cluster health", 1, /Status: +unknown/],
  ["denied", "cluster health", 1, /Status: +unknown/],
  ["denied", "cluster health --wait 1", 0, /feed/],
  ["unsupported", "cluster health --checks", 0, /Unknown: +feed.*connectors: +unknown/s],
  ["warning", "cluster health", 0, /Status: +healthy.*Warning: +feed/s],
  ["warning", "cluster health --wait 1 --require sql", 1, /the required SQL server/],
] as const)("with a finding that is %s, %s exits with status %i", async (level, command, status, output) => {
  const cluster = new FakeCluster();
  cluster.findings = [{ check: "connectors", level, subject: "feed", message: "feed" }];
  const terminal = fakeTerminal(cluster);
  expect(await run(command.split(" "), terminal)).toBe(status);
  expect(terminal.out().toString()).toMatch(output);
});

it.each([
  ["cluster health", true, /^Nodes: +1, 2, 3, edge-1$/m],
  ["cluster health", false, /^Nodes: +1, 2, 3, 1768734825$/m],
  ["cluster info", true, /^1768734825 .* up +edge-1$/m],
  ["cluster info", false, /^1768734825 .* up$/m],
])("%s shows host names only if its output is a terminal: %s", async (command, shown, line) => {
  const cluster = new FakeCluster();
  cluster.nodes.push(1768734825);
  cluster.nodeNames.set(1768734825, "edge-1");
  const terminal = fakeTerminal(cluster, { shown });
  await run(command.split(" "), terminal);
  expect(terminal.out().toString()).toMatch(line);
});
