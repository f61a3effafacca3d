// What SQL and Connect cost a `moldau up` that does not use them: its start and its memory beside one in which they are disabled.
import { setTimeout as delay } from "node:timers/promises";
import { anonymousMb } from "../../../measure/bench/figures/memory";
import { median } from "../../../measure/bench/figures/statistics";
import { freePorts, launcher, Program, startLocalCluster } from "../../../support/cluster";

const PAIRS = 9;
const SETTLE_MS = 1000;

async function measure(
  services: readonly string[],
  flags: readonly string[] = [],
): Promise<{ readyMs: number; memoryMb: number }> {
  const ports = await freePorts(services.length);
  const cluster = await startLocalCluster({
    args: [...flags, ...services.flatMap((service, i) => [`--${service}-port`, String(ports[i])])],
    launch: (args) => Program.node([launcher, ...args]),
  });
  try {
    await delay(SETTLE_MS);
    return { readyMs: cluster.readyMs, memoryMb: anonymousMb(cluster.program.child.pid!) };
  } finally {
    await cluster.stop();
  }
}

async function main(): Promise<void> {
  if (process.platform !== "linux") return console.log("SKIPPED: needs Linux.");
  const pairs = [];
  for (let pair = 0; pair < PAIRS; pair++) {
    const disabled = await measure(["registry", "rest"], ["--no-sql", "--no-connect"]);
    pairs.push({ disabled, unused: await measure(["registry", "rest", "sql", "connect"]) });
  }
  for (const figure of ["readyMs", "memoryMb"] as const) {
    const disabled = median(pairs.map((pair) => pair.disabled[figure]));
    const unused = median(pairs.map((pair) => pair.unused[figure]));
    console.log(
      `${figure}: ${unused.toFixed(0)}, and ${disabled.toFixed(0)} if disabled; ratio ${(unused / disabled).toFixed(2)}`,
    );
  }
}

void main();
