// npm run bench -- inspection: the CPU time that the search for trace contexts adds to untraced, compressed traffic. It is taken from
// a CPU profile, because two runs differ by more than the result. The cluster is one process with one replica and no consumer, so
// it has the least possible other work.
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { Profiler } from "node:inspector";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createAdmin, createProducer, type Producer } from "@moldau/client";
import { eventually, startLocalCluster } from "../../support/cluster";
import { samplesIn } from "./profile-share";

const CODECS = ["gzip", "snappy", "lz4", "zstd"] as const;
const BATCH_RECORDS = [300, 5];
const PRODUCERS = 4;
const DURATION_MS = { warmUp: 3_000, measured: 9_000 };
const GOAL_PERCENT = 2;

async function main(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "moldau-profile-"));
  process.env.CPU_PROFILE_DIR = folder;
  process.env.NODE_OPTIONS = `--require ${JSON.stringify(join(__dirname, "cpu-profile.cjs"))}`;
  const collector = createServer((request, response) => request.resume().on("end", () => response.end("{}")));
  await once(collector.listen(0, "127.0.0.1").unref(), "listening");
  const config = { "moldau.otlp.endpoint": `http://127.0.0.1:${(collector.address() as AddressInfo).port}` };
  const { bootstrap, program, stop } = await startLocalCluster({ config });
  const file = join(folder, `${program.child.pid}.cpuprofile`);
  try {
    const admin = createAdmin({ bootstrap });
    await admin.createTopic({ name: "sales" }).finally(() => admin.close());
    for (const records of BATCH_RECORDS) {
      for (const compression of CODECS) {
        const producers = Array.from({ length: PRODUCERS }, () =>
          createProducer({ bootstrap, compression, lingerMs: 0 }),
        );
        for (const durationMs of Object.values(DURATION_MS)) {
          await Promise.all(producers.map((producer) => send(producer, { records, durationMs })));
          program.child.kill("SIGUSR2");
        }
        const profile = await eventually(() => JSON.parse(readFileSync(file, "utf8")) as Profiler.Profile);
        rmSync(file);
        await Promise.all(producers.map((producer) => producer.close()));
        const { found, busy } = samplesIn(profile, /^joinTraces$/);
        const percent = (100 * found) / (busy - found);
        const verdict = percent < GOAL_PERCENT ? "met" : "MISSED";
        console.log(
          `${compression}, ${records} records a batch: ${found} of ${busy} busy samples, +${percent.toFixed(2)} %, goal ${verdict}`,
        );
      }
    }
  } finally {
    await stop();
    rmSync(folder, { recursive: true });
  }
}

async function send(
  producer: Producer,
  { records, durationMs }: { records: number; durationMs: number },
): Promise<void> {
  const batch = Array.from({ length: records }, () => ({
    topic: "sales",
    value: `${randomUUID()} ${"tea ".repeat(40)}`,
  }));
  for (const endMs = performance.now() + durationMs; performance.now() < endMs;) await producer.sendAll(batch);
}

main().catch((error: unknown) => {
  console.error(error);
  process.exitCode = 1;
});
