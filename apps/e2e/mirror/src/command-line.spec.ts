// The commands of a move, as an administrator runs them.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { createProducer } from "@moldau/client";
import { eventually, useStallFreeTime } from "@moldau/e2e-support";
import { type Site, startTwoClusters } from "./two-clusters";

// A promotion after a cut-over is declined if its drain takes more than 1.6 s.
useStallFreeTime();

const launcher = join(__dirname, "../../../cli/bin/moldau.cjs");
let source: Site;
let target: Site;

beforeAll(async () => ([source, target] = await startTwoClusters()));
afterAll(() => Promise.all([target.stop(), source.stop()]));

function moldau(line: string): Promise<{ status: unknown; out: string; err: string }> {
  const env = { MOLDAU_BOOTSTRAP: target.cluster.bootstrap.join() };
  return new Promise((resolve) =>
    execFile(process.execPath, [launcher, ...line.split(" ")], { env }, (error, out, err) =>
      resolve({ status: error === null ? 0 : error.code, out, err }),
    ),
  );
}

async function outputOf(line: string): Promise<string> {
  const result = await moldau(line);
  if (result.status !== 0) throw new Error(`moldau ${line}: ${JSON.stringify(result)}`);
  return result.out;
}

async function produce({ cluster }: Site, value: string): Promise<void> {
  await using producer = createProducer(cluster.client);
  await producer.send({ topic: "orders", value });
}

it("creates, follows, cuts over, promotes and deletes a mirror", async () => {
  await source.cluster.createTopics({ orders: { records: ["tea", "coffee"] } });
  const created = await outputOf(`mirror create old --source ${source.cluster.bootstrap.join()} --no-groups`);
  expect(created).toMatch(/^Topics: +1 \(1 partition, 2 records[^]*^created mirror old$/m);
  expect(JSON.parse(await outputOf("mirror status old --wait --partitions --output json"))).toMatchObject([
    { phase: "mirroring", lagRecords: 0, topics: [{ name: "orders", partitions: [{ endOffset: 2 }] }] },
  ]);

  expect(await outputOf("mirror cutover old")).toContain("forwards local writes");
  await produce(target, "juice");
  await produce(source, "milk");
  await target.untilCopied("old", source);
  expect(await outputOf("mirror promote old --yes --quiet-period 0.1s")).toContain("this cluster owns 1 topic");
  await produce(target, "water");
  expect(await source.read("orders")).toEqual(["0:tea", "1:coffee", "2:juice", "3:milk"]);
  // The control record of the promotion has offset 4.
  expect(await target.read("orders")).toEqual(["0:tea", "1:coffee", "2:juice", "3:milk", "5:water"]);

  await produce(source, "late");
  await target.untilStatus("old", ({ notes }) => notes.some(({ kind }) => kind === "write"));
  await eventually(async () => {
    const health = await moldau("cluster health");
    expect([health.status, health.out]).toEqual([1, expect.stringMatching(/later writes: .* orders-0 from offset 4/)]);
  });
  expect(await target.cluster.metrics()).toMatch(/^moldau_mirror_problems\{.*kind="late-write".*\} 1$/m);

  expect(await outputOf("mirror delete old --yes")).toBe("deleted mirror old\n");
  expect((await target.admin.mirror({ action: "describe" })).mirrors).toEqual([]);
  expect(await target.read("orders")).toHaveLength(5);
}, 120_000);
