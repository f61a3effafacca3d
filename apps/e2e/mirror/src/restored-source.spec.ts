// The source returns from older disks, and uses offsets and leader epochs again.
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "@moldau/e2e-support";
import { buildBatch } from "@moldau/record-batch";
import { type Site, startTwoClusters } from "./two-clusters";

jest.setTimeout(180_000);

let source: Site, target: Site;
const older = mkdtempSync(join(tmpdir(), "moldau-mirror-"));

beforeAll(async () => void ([source, target] = await startTwoClusters({}, { mode: "split", readyMs: 90_000 })));
afterAll(async () => {
  await Promise.all([source?.stop(), target?.stop()]);
  rmSync(older, { recursive: true, force: true });
});

function write(value: string): Promise<void> {
  const batch = buildBatch({ records: [{ key: null, value: Buffer.from(value), timestamp: Date.now() }] });
  return eventually(async () => expect((await source.produce("forked", batch)).errorCode).toBe(0));
}

async function whileStopped(work: () => void): Promise<void> {
  const { cluster } = source;
  const controllersLast = cluster.nodes.toSorted(
    (a, b) => Number(a.roles.includes("controller")) - Number(b.roles.includes("controller")),
  );
  for (const { nodeId } of controllersLast) await cluster.stopNode(nodeId);
  work();
  await Promise.all(cluster.nodes.map(({ nodeId }) => cluster.startNode(nodeId)));
}

test("reports the records below the takeover that only the source has, and saves them in a failback", async () => {
  const { dataDir } = source.cluster;
  await source.cluster.createTopics({ forked: { records: ["both"] } });
  await whileStopped(() => cpSync(dataDir, older, { recursive: true }));
  for (const value of ["copied", "copied too"]) await write(value);
  await target.mirror("forked", source);
  await target.untilCopied("forked", source);
  await target.failOver("forked");
  await whileStopped(() => {
    rmSync(dataDir, { recursive: true });
    cpSync(older, dataDir, { recursive: true });
  });
  await write("only at the source");
  await target.untilStatus("forked", ({ notes }) => notes.some(({ message }) => message.includes("other records")));

  await source.mirror("forked", target, { isFailback: true });
  await eventually(async () => {
    expect(await source.read("forked.unmirrored-1")).toEqual(["0:both", "1:only at the source"]);
    expect(await source.read("forked")).toEqual(["0:both", "1:copied", "2:copied too"]);
  });
});
