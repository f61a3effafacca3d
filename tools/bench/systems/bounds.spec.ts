import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { batchOf } from "../generator/batches";
import { produceAtPeak } from "../generator/closed-loop";
import { readBatches } from "../generator/consumer";
import { makeTopic } from "../generator/topics";
import { Profiles } from "../profiles";
import { base } from "../workloads/produce";
import type { Step } from "../workloads/step";
import { BareBroker } from "./bounds";
import { systemOf } from "./catalog";
import { untilReady } from "./ready";

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

test.each(["bare", "proxy", "kafka"] as const)("a run with CPU profiles sends no signal to %s", async (kind) => {
  const at = { dir: tmpdir(), port: 1, slot: 0, profiles: tmpdir() };
  const system = systemOf(kind, 1, at);
  const processes = jest.spyOn(system, "processes").mockReturnValue([]);
  await new Profiles(at.profiles, () => undefined).around(system, {} as Step, () => Promise.resolve());
  expect(processes).not.toHaveBeenCalled();
  expect(systemOf("one", 1, at).isProfiled).toBe(true);
});

const onLinux = process.platform === "linux" ? test : test.skip;

onLinux(
  "the bare broker returns what was written, to a consumer that waits for it",
  async () => {
    const dir = mkdtempSync(join(tmpdir(), "moldau-bare-"));
    const bare = new BareBroker("bare", "", { isEncrypted: false, dir, port: await freePort(), adminPort: 0 });
    try {
      await bare.prepare();
      bare.launch();
      await untilReady(bare);
      const topic = await makeTopic(bare.bootstrap, { name: "t", partitions: 2, replicationFactor: 1 });
      const batch = batchOf(base);
      const limits = { inFlight: 1, durationMs: 60_000, bytesMax: 50 * batch.payloadBytes };
      const [read, written] = await Promise.all([
        readBatches(topic, 50, { connections: 2 }),
        produceAtPeak(topic, batch, base, limits),
      ]);
      expect([read.bytes, read.records]).toEqual([50 * batch.bytes.length, written.records]);
    } finally {
      await bare.stop();
      rmSync(dir, { recursive: true });
    }
  },
  60_000,
);
