// What SQL and Connect cost a `moldau up` that does not use them: its start and its memory beside the last release without them.
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { anonymousMb } from "../../../measure/bench/figures/memory";
import { median } from "../../../measure/bench/figures/statistics";
import { freePorts, launcher, Program, startLocalCluster } from "../../../support/cluster";
import { hasCommit, releaseTree } from "../../releases/releases";

const RELEASE = "43dd64d";
const PAIRS = 9;
const SETTLE_MS = 1000;

async function measure(command: string, services: readonly string[]): Promise<{ readyMs: number; memoryMb: number }> {
  const ports = await freePorts(services.length);
  const cluster = await startLocalCluster({
    args: services.flatMap((service, i) => [`--${service}-port`, String(ports[i])]),
    launch: (args) => Program.node([command, ...args]),
  });
  try {
    await delay(SETTLE_MS);
    return { readyMs: cluster.readyMs, memoryMb: anonymousMb(cluster.program.child.pid!) };
  } finally {
    await cluster.stop();
  }
}

async function main(): Promise<void> {
  if (!hasCommit(RELEASE) || process.platform !== "linux") return console.log(`SKIPPED: needs Linux and ${RELEASE}.`);
  const scratch = realpathSync(mkdtempSync(join(tmpdir(), "moldau-unused-")));
  try {
    const earlier = join(releaseTree(RELEASE, scratch).directory, "apps/cli/bin/moldau.cjs");
    const pairs = [];
    for (let pair = 0; pair < PAIRS; pair++) {
      const before = await measure(earlier, ["registry", "rest"]);
      pairs.push({ before, now: await measure(launcher, ["registry", "rest", "sql", "connect"]) });
    }
    for (const figure of ["readyMs", "memoryMb"] as const) {
      const before = median(pairs.map((pair) => pair.before[figure]));
      const now = median(pairs.map((pair) => pair.now[figure]));
      console.log(
        `${figure}: ${now.toFixed(0)}, and ${before.toFixed(0)} in ${RELEASE}; ratio ${(now / before).toFixed(2)}`,
      );
    }
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

void main();
