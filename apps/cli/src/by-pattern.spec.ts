import { run } from "./run";
import { FakeCluster } from "./testing/fake-cluster";
import { fakeTerminal } from "./testing/fake-terminal";

const ALL = ["__consumer_offsets", "_schemas", "my-test-1", "test-1", "test-2"];

async function deleting(args: string[], typed?: string) {
  const cluster = new FakeCluster();
  for (const name of ALL) cluster.addTopic(name, 1);
  const terminal = fakeTerminal(cluster, typed === undefined ? {} : { stdin: typed, secrets: [] });
  const status = await run(["topic", "delete", ...args], terminal);
  const left = await cluster.client().createAdmin({ bootstrap: [] }).listTopics();
  const deleted = ALL.filter((name) => !left.some((topic) => topic.name === name));
  return { status, deleted, out: terminal.out().toString(), err: terminal.err() };
}

it("deletes the topics whose whole name matches, without a question in a script", async () => {
  expect(await deleting(["-r", "test-.*"])).toMatchObject({ status: 0, deleted: ["test-1", "test-2"], err: "" });
});

it("deletes the groups whose whole id matches", async () => {
  const cluster = new FakeCluster();
  const empty = { type: "classic", state: "Empty", protocolType: "consumer", protocol: "", coordinator: 101 } as const;
  for (const groupId of ["my-test-1", "test-1", "test-2"])
    cluster.groups.set(groupId, { groupId, members: [], rebalances: [], ...empty });
  expect(await run(["group", "delete", "--regex", "test-.*"], fakeTerminal(cluster))).toBe(0);
  expect([...cluster.groups.keys()]).toEqual(["my-test-1"]);
});

it("leaves the topics of the cluster and its services", async () => {
  expect((await deleting(["-r", ".*"])).deleted).toEqual(["my-test-1", "test-1", "test-2"]);
});

it.each([
  ["y\n", 0, ["test-1"]],
  ["YES\r\n", 0, ["test-1"]],
  ["\n", 1, []],
  ["", 1, []],
])("asks on a terminal, and handles %j", async (typed, status, deleted) => {
  const outcome = await deleting(["-r", "test-1"], typed);
  expect(outcome).toMatchObject({ status, deleted });
  expect(outcome.err).toContain("test-1\nDelete 1 topic? [y/N] ");
});

it("does not ask with --yes, and deletes nothing with --dry-run", async () => {
  expect(await deleting(["-r", "-y", "test-1"], "n\n")).toMatchObject({ deleted: ["test-1"], err: "" });
  expect(await deleting(["-r", "--dry-run", "test-1"])).toMatchObject({
    deleted: [],
    out: "would delete topic test-1\n",
  });
  expect(await deleting(["--dry-run", "test-1"])).toMatchObject({ status: 2, deleted: [] });
});

it.each(["*", "x)|(.*"])("rejects the expression %s", async (pattern) => {
  expect(await deleting(["-r", pattern])).toMatchObject({ status: 2, deleted: [] });
});

it("explains why a shell's wildcard matches nothing", async () => {
  expect((await deleting(["-r", "test-*"])).out).toBe("no topic matches test-*; for any text, write .* instead of *\n");
  expect((await deleting(["-r", "none-.*"])).out).toBe("no topic matches none-.*\n");
});
