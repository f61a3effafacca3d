import { run } from "../run";
import { FakeCluster } from "../testing/fake-cluster";
import { fakeTerminal } from "../testing/fake-terminal";

async function moldau(line: string, cluster = new FakeCluster()) {
  const terminal = fakeTerminal(cluster, { watched: true });
  return { status: await run(line.split(" "), terminal), out: terminal.out().toString(), err: terminal.err() };
}

it.each([
  [
    "partitions-offline",
    /^Problem: +partitions-offline\n.*Level: +unhealthy.*moldau cluster replicas.*MoldauPartitionsOffline/s,
  ],
  ["stale-rows:public.orders", /^Problem: +stale-rows\n.*moldau connect snapshot/s],
  ["offset_reset", /^Problem: +OFFSET_RESET\n/],
  ["MoldauReplicasDamaged", /replica-repairing.*replica-awaits-repair/s],
  ["certificates", /certificate-expiring.*certificate-expired/s],
])("explains %s", async (id, text) => {
  expect(await moldau(`explain ${id}`)).toMatchObject({ status: 0, out: expect.stringMatching(text) });
});

it("lists all problems, also as JSON", async () => {
  const [table, json] = [await moldau("explain"), await moldau("explain --json")];
  expect(table.out.trimEnd().split("\n")).toHaveLength((JSON.parse(json.out) as unknown[]).length + 1);
});

it.each([
  ["partition-ofline", "did you mean partitions-offline?"],
  ["retention", "did you mean queue-near-retention"],
  ["xyzzy", "moldau explain lists all of them"],
])("suggests another id for %s", async (id, advice) => {
  expect(await moldau(`explain ${id}`)).toMatchObject({ status: 1, err: expect.stringContaining(advice) });
});

it.each(["cluster health", "doctor"])(
  "%s prints many problems of one kind as one line, and points to explain",
  async (command) => {
    const cluster = new FakeCluster();
    cluster.findings = [..."abcde"].map((subject) => {
      return {
        id: "workload-failed",
        check: "connectors",
        level: "degraded",
        subject,
        message: `${subject} has failed`,
      };
    });
    const { out, err } = await moldau(command, cluster);
    expect(out.match(/has failed.*/g)).toEqual([expect.stringContaining("and 4 more of this kind")]);
    expect(err).toMatch(/moldau explain with: workload-failed/);
    expect((await moldau(`${command} --output json`, cluster)).out).toContain("e has failed");
  },
);
