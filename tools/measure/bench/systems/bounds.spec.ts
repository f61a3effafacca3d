import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "../../../support/cluster";
import { batchOf } from "../generator/batches";
import { produceAtPeak } from "../generator/closed-loop";
import { readBatches } from "../generator/consumer";
import { deleteTopic, makeTopic } from "../generator/topics";
import { Profiles } from "../profiles";
import { base } from "../workloads/produce";
import type { Step } from "../workloads/step";
import { foldersOf } from "../workloads/topic";
import { BareBrokers } from "./bounds";
import { systemOf } from "./catalog";
import { untilReady } from "./ready";

test.each(["bare", "proxy", "kafka"] as const)("a run with CPU profiles sends no signal to %s", async (kind) => {
  const at = { dir: tmpdir(), port: 1, slot: 0, profiles: tmpdir() };
  const system = systemOf(kind, 1, at);
  const processes = jest.spyOn(system, "processes").mockReturnValue([]);
  await new Profiles(at.profiles, () => undefined).around(system, {} as Step, () => Promise.resolve());
  expect(processes).not.toHaveBeenCalled();
  expect(systemOf("one", 1, at).isProfiled).toBe(true);
});

const onLinux = process.platform === "linux" ? test : test.skip;

onLinux.each([1, 3])(
  "a cluster of %i bare brokers stores each batch on all of them, and returns it to a consumer that waits for it",
  async (replicationFactor) => {
    const dir = mkdtempSync(join(tmpdir(), "moldau-bare-"));
    const bare = new BareBrokers("bare", "", dir, await freePorts(replicationFactor));
    try {
      await bare.prepare();
      bare.launch();
      await untilReady(bare);
      const topic = await makeTopic(bare.bootstrap, { name: "t", partitions: 3, replicationFactor });
      expect(topic.leaders.size).toBe(replicationFactor);
      const batch = batchOf(base);
      const limits = { inFlight: 2, durationMs: 60_000, bytesMax: 50 * batch.payloadBytes };
      const [read, written] = await Promise.all([
        readBatches(topic, 50, { connections: 2 }),
        produceAtPeak(topic, batch, base, limits),
      ]);
      expect([read.bytes, read.records]).toEqual([50 * batch.bytes.length, written.records]);
      const sizes = foldersOf(bare, "t").map((folder) => statSync(join(folder, "0.log")).size);
      expect(sizes.reduce((sum, size) => sum + size)).toBe(replicationFactor * read.bytes);
      await deleteTopic(bare.bootstrap, "t");
      expect(foldersOf(bare, "t")).toEqual([]);
    } finally {
      await bare.stop();
      rmSync(dir, { recursive: true });
    }
  },
  60_000,
);
