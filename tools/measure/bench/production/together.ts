// npm run bench -- together: production deployments under the same load at the same time, so that the machine's noise affects all
// alike. Prints figures, asserts nothing.
import { rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { LAST_RELEASE } from "../../../verify/releases/releases";
import { cpuFigures, watchCpuUse } from "../figures/cpu-use";
import { verdictOnOtherWork, watchOtherWork } from "../figures/other-work";
import { eventCounts } from "../figures/process";
import { median } from "../figures/statistics";
import { COMPILING_SHARE_MAX } from "../figures/steady";
import type { Figures } from "../measurement";
import { wholeNumber } from "../options";
import { type Part, placesFrom, runParts, say } from "../parts";
import { whyNoApacheKafka } from "../systems/apache-kafka";
import { programOf } from "../systems/other-checkout";
import { compared, type Series } from "../trials";
import { Applications, type Load } from "./applications";
import {
  createTopic,
  deleteTopic,
  type Deployment,
  kafkaDeployment,
  moldauDeployment,
  startDeployment,
} from "./deployments";
import { stillImproving, warmUp } from "./warm-up";

const usage = `Usage: npm run bench -- together [COMMIT | DIRECTORY] [options]

Runs the deployments of "production" at the same time, and compares their CPU time, also for each process. The reference is a
commit, or another checkout that is built. The default is the latest release.

  --parts LIST       default: gateways,direct
                       gateways  this checkout beside the reference, with two standalone gateways
                       direct    the same without gateways
                       kafka     both deployments of this checkout beside Apache Kafka
                       tenant    a tenant's user beside the same user without a tenant, both in this checkout, with gateways
                       tenant-direct  the same without gateways
  --loads LIST       records per second for each system, "highest", or "idle" for no clients (default 50,highest,idle)
  --rounds N         for each load (default 5)
  --seconds N        the length of a round (default 10)
  --warm-up-seconds N
                     the most for each system (default 480). A system is warm when its CPU time per record stands still
  --port N           first port; those up to 800 above, and 10,000 above these, are used as well (default 19092)

Example: npm run bench -- together main --parts gateways --loads 200`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    parts: { type: "string", default: "gateways,direct" },
    loads: { type: "string", default: "50,highest,idle" },
    rounds: { type: "string", default: "5" },
    seconds: { type: "string", default: "10" },
    "warm-up-seconds": { type: "string", default: "480" },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});

/** Records per second of all systems together, for the length of a round at the highest rate. */
const HIGHEST_RATE_GUESS = 20_000;
const reference = positionals[0] ?? LAST_RELEASE;
const placeOf = placesFrom(values.port);
const verdicts: string[] = [];
/** The deployments of this checkout keep running, so that they are warm in later parts. */
const own = new Map<string, Deployment>();
let applications: Applications | undefined;
let launched = 0;

const option = (name: "rounds" | "seconds" | "warm-up-seconds", least: number): number =>
  wholeNumber(`--${name}`, values[name], least);

function moldau(name: string, program?: string): Deployment {
  const hasGateways = name.startsWith("gateways");
  return moldauDeployment({
    name,
    place: placeOf(name, launched++),
    hasGateways,
    hasTenant: name.endsWith("-tenant"),
    program,
  });
}

async function warmUpAlone(clients: Applications, deployment: Deployment): Promise<void> {
  const { name } = deployment.system;
  const run = async (load: Load) => {
    const figures = await clients.run(deployment, load);
    say(`warming up ${name}: ${Math.round(figures.cpuUs!)} CPU µs per record at the rate ${load.rate}`);
    return figures;
  };
  const otherLoad = { rate: 0, count: HIGHEST_RATE_GUESS };
  const isWarm = await warmUp({ name, secondsMax: option("warm-up-seconds", 0), otherLoad, run });
  if (!isWarm) verdicts.push(stillImproving(name));
}

/** The figures are for each second. */
async function idleRound(deployments: readonly Deployment[], seconds: number): Promise<Figures[]> {
  const ends = deployments.map(({ system }) => {
    const wakeUps = () => eventCounts(system.processes().map(({ pid }) => pid)).wakeUps;
    const [before, cpuUse] = [wakeUps(), watchCpuUse(system)];
    return () => ({ ...cpuFigures(cpuUse(), seconds), wakeUps: (wakeUps() - before) / seconds });
  });
  await sleep(1_000 * seconds);
  return ends.map((end) => end());
}

/** Repeats a round, and compares the other deployments with the first one. */
async function measure(
  { title, unit }: { title: string; unit: string },
  deployments: Deployment[],
  round: () => Promise<Figures[]>,
): Promise<string[][]> {
  const series = deployments.map((): Series => []);
  const otherWork = watchOtherWork();
  for (let number = 1; number <= option("rounds", 1); number++) {
    const figures = await round();
    figures.forEach((each, i) => series[i]!.push(each));
    const times = deployments.map(({ system }, i) => `${system.name} ${Math.round(figures[i]!.cpuUs!)}`);
    say(`${title}, round ${number}, CPU µs per ${unit}: ${times.join(", ")}`);
  }
  verdicts.push(`${title}: ${verdictOnOtherWork(otherWork())}`);
  const [theirs, ...others] = series as [Series, ...Series[]];
  const theirName = deployments[0]!.system.name;
  const share = median(theirs.map(({ compilerShare }) => compilerShare!));
  if (theirName === "kafka" && unit === "record" && share >= COMPILING_SHARE_MAX)
    verdicts.push(`INVALID, NOT WARM: ${title}: Kafka's compilers took ${Math.round(100 * share)} % of its CPU time.`);
  return others.flatMap((ours, i) => {
    const headings = {
      cpuUs: `CPU µs per ${unit}`,
      foregroundUs: "without V8's compilers and collectors",
      brokerUs: "of the brokers",
      ...Object.fromEntries(
        Object.keys(ours[0]!).flatMap((name) => (name.startsWith("cpuUs of") ? [[name, name.slice(6)]] : [])),
      ),
      wakeUps: `wake-ups per ${unit}`,
      ...(unit === "record" && { recordsPerSecond: "records per second", p99Ms: "end-to-end p99, ms" }),
    };
    return Object.entries(headings).map(([figure, heading]) => {
      const label = `${title}, ${deployments[i + 1]!.system.name} to ${theirName}: ${heading}`;
      if (figure in theirs[0]!) return compared(label, figure, { ours, theirs });
      const value = Number(median(ours.map((figures) => figures[figure]!)).toPrecision(3));
      return [label, String(value), "", "", String(ours.length), ""];
    });
  });
}

function part(name: string, modes: readonly string[], otherOf: () => Deployment): Part {
  return {
    whyNot: whyNoApacheKafka,
    async measure() {
      const loads = values.loads.split(",");
      const rates = loads
        .filter((load) => load !== "idle")
        .map((load) => (load === "highest" ? 0 : wholeNumber("--loads", load, 1)));
      const seconds = option("seconds", 1);
      const other = otherOf();
      const added = modes.filter((mode) => !own.has(mode)).map((mode) => moldau(mode));
      for (const deployment of added) own.set(deployment.system.name, deployment);
      const deployments = [other, ...modes.map((mode) => own.get(mode)!)];
      const rows: string[][] = [];
      try {
        say(`starting ${[other, ...added].map(({ system }) => system.name).join(", ")}`);
        await Promise.all([other, ...added].map(startDeployment));
        const clients = (applications ??= new Applications("java"));
        for (const each of deployments) await clients.open(each, await createTopic(each, name), { library: "java" });
        // The reference is last, so that it is measured directly after its warm-up.
        for (const each of [...added, other]) await warmUpAlone(clients, each);
        for (const rate of rates) {
          const load = { rate, count: seconds * (rate || Math.round(HIGHEST_RATE_GUESS / deployments.length)) };
          const title = rate === 0 ? "highest rate" : `${rate} a second`;
          const round = () => clients.runTogether(deployments, load);
          // Another rate takes other paths, which are compiled first.
          await round();
          rows.push(...(await measure({ title, unit: "record" }, deployments, round)));
        }
        for (const each of deployments) await clients.close(each);
        if (loads.includes("idle")) {
          // The collectors first release the memory of the load.
          await sleep(2_000 * seconds);
          const round = () => idleRound(deployments, seconds);
          rows.push(...(await measure({ title: "idle", unit: "second" }, deployments, round)));
        }
        for (const each of deployments.slice(1)) await deleteTopic(each, name);
        return rows;
      } finally {
        await other.system.stop();
        rmSync(other.system.dir, { recursive: true, force: true });
      }
    },
  };
}

const besideReference = (mode: string): Part =>
  part(mode, [mode], () => moldau(`${mode}-before`, programOf(reference)));

runParts(
  {
    gateways: besideReference("gateways"),
    direct: besideReference("direct"),
    tenant: part("tenant", ["gateways-tenant"], () => moldau("gateways-plain")),
    "tenant-direct": part("tenant-direct", ["direct-tenant"], () => moldau("direct-plain")),
    kafka: part("kafka", ["gateways", "direct"], () => kafkaDeployment(placeOf("kafka", launched++))),
  },
  { usage, values, trials: { verdicts } },
);
