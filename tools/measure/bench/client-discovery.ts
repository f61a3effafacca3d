// npm run bench -- discovery: the share of a standalone gateway's CPU time that finding producers takes, from a CPU profile.
// Each request has one small record, so the gateway has little other work for it.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createAdmin, createProducer } from "@moldau/client";
import { eventually, startLocalCluster } from "../../support/cluster";
import { samplesIn } from "./profile-share";

const PRODUCERS = 32;
const TOPICS = 8;
const REQUESTS = { warmUp: 48_000, measured: 160_000 };
/** On the request path, and for the other gateway. */
const FUNCTIONS = /^(?:countProduced|claimedRecordCount|deposit)$/;

async function main(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "moldau-profile-"));
  process.env.CPU_PROFILE_DIR = folder;
  process.env.NODE_OPTIONS = `--require ${JSON.stringify(join(__dirname, "cpu-profile.cjs"))}`;
  const { bootstrap, data, stop } = await startLocalCluster({ args: ["--split", "--gateways", "2"] });
  const admin = createAdmin({ bootstrap });
  const producers = Array.from({ length: PRODUCERS }, (_, i) =>
    createProducer({ bootstrap, clientId: `till-${i}`, lingerMs: 0 }),
  );
  const send = (requests: number) =>
    Promise.all(
      producers.map(async (producer) => {
        for (let i = 0; i < requests / PRODUCERS; i++)
          await producer.send({ topic: `sales-${i % TOPICS}`, value: "tea" });
      }),
    );
  try {
    for (let i = 0; i < TOPICS; i++) await admin.createTopic({ name: `sales-${i}` });
    const pids = [301, 302].map((id) => Number(readFileSync(join(data, `run/gateway-${id}.pid`), "utf8")));
    for (const requests of Object.values(REQUESTS)) {
      await send(requests);
      for (const pid of pids) process.kill(pid, "SIGUSR2");
    }
    for (const pid of pids) {
      const read = () => JSON.parse(readFileSync(join(folder, `${pid}.cpuprofile`), "utf8")) as Profiler.Profile;
      console.log(shareText(await eventually(read)));
    }
    const { stages } = (await admin.describePipeline({ stages: true }))!;
    console.log(`found ${stages.filter(({ kind }) => kind === "producer").length} of ${PRODUCERS} producers`);
  } finally {
    await Promise.all([admin, ...producers].map((client) => client.close()));
    await stop();
    rmSync(folder, { recursive: true });
  }
}

function shareText(profile: Profiler.Profile): string {
  const { found, busy } = samplesIn(profile, FUNCTIONS);
  return `finding producers: ${found} of ${busy} busy samples, ${((100 * found) / busy).toFixed(2)} %`;
}

main().catch((error: unknown) => {
  console.error(error);
  process.exitCode = 1;
});
