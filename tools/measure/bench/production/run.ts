// npm run bench -- production: the secured, replicated deployment under stock clients. Prints figures, asserts nothing.
import { parseArgs } from "node:util";
import { OTHER_CORES_MAX, verdictOnOtherWork, watchOtherWork } from "../figures/other-work";
import { median } from "../figures/statistics";
import { COMPILING_SHARE_MAX } from "../figures/steady";
import type { Figures } from "../measurement";
import { oneOf, wholeNumber } from "../options";
import { type Part, placesFrom, runParts, say } from "../parts";
import { Profiles } from "../profiles";
import { whyNoApacheKafka } from "../systems/apache-kafka";
import { programOf } from "../systems/other-checkout";
import { compared, type Series } from "../trials";
import { Applications, type Load, whyNoLibrdkafka, type Workload } from "./applications";
import type { Library } from "./client-process";
import {
  createTopic,
  deleteTopic,
  type Deployment,
  kafkaDeployment,
  moldauDeployment,
  startDeployment,
} from "./deployments";
import { stillImproving, warmUp } from "./warm-up";

const usage = `Measures three brokers with TLS, SCRAM and ACLs under stock clients, beside Apache Kafka. Takes about 30 minutes.
Four producers write keyed records of 1 KB to 100 partitions with three replicas, and a group of three reads them.

  --parts LIST       default: java,librdkafka,lz4,zstd,transactions,groups
                       java          200 and 2,000 records a second, and the highest rate
                       librdkafka    200 a second, like transactions and groups
                       lz4, zstd     compressed batches, at 200 a second and the highest rate
                       transactions  a commit every 100 ms, and read_committed
                       groups        ten groups on the topic
  --systems LIST     default: kafka,gateways,direct; the first one is the reference
  --against COMMIT | DIRECTORY
                     also measures that version of Moldau in the part java
  --rates LIST       records per second for all parts; 0 is the highest rate
  --rounds N         default 3
  --seconds N        the length of a round (default 5)
  --warm-up-seconds N
                     the most for each system (default 480). A system is warm when its CPU time per record stands still
  --cpu-prof DIR     write CPU profiles of Moldau's processes
  --port N           first port; those up to 800 above, and 10,000 above these, are used as well (default 19092)`;

const { values } = parseArgs({
  options: {
    parts: { type: "string", default: "java,librdkafka,lz4,zstd,transactions,groups" },
    systems: { type: "string", default: "kafka,gateways,direct" },
    against: { type: "string" },
    rates: { type: "string" },
    rounds: { type: "string", default: "3" },
    seconds: { type: "string", default: "5" },
    "warm-up-seconds": { type: "string", default: "480" },
    "cpu-prof": { type: "string" },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});

/** For the length of a round without a rate. */
const HIGHEST_RATE_GUESS = 20_000;
/** A round in which the reference compiled, or other work ran, counts as warm-up. It is repeated up to this many times. */
const REPEATS_MAX = 6;
const BEFORE = "-before";
const placeOf = placesFrom(values.port);
const profiles = values["cpu-prof"] === undefined ? undefined : new Profiles(values["cpu-prof"], say);
const verdicts: string[] = [];
const libraries = new Map<Library, Applications>();
const started = new Map<string, Deployment>();

async function deploymentOf(name: string): Promise<Deployment> {
  const known = started.get(name);
  if (known) return known;
  const place = placeOf(name, started.size);
  const program = name.endsWith(BEFORE) ? programOf(values.against!) : undefined;
  const hasGateways = name.startsWith("gateways");
  const deployment =
    name === "kafka"
      ? kafkaDeployment(place)
      : moldauDeployment({ name, place, hasGateways, program, profiles: profiles?.folder });
  say(`starting ${name}`);
  await startDeployment(deployment);
  started.set(name, deployment);
  return deployment;
}

function loadOf(rate: number): Load {
  return { rate, count: (rate || HIGHEST_RATE_GUESS) * wholeNumber("--seconds", values.seconds, 1) };
}

async function run(label: string, applications: Applications, deployment: Deployment, load: Load): Promise<Figures> {
  const otherWork = watchOtherWork();
  const figures = { ...(await applications.run(deployment, load)), otherCores: otherWork() };
  const shown = Object.entries(figures)
    .filter(([name]) => !name.includes(" of "))
    .map(([name, value]) => `${name} ${Number(value.toPrecision(3))}`);
  say(`${label}, ${deployment.system.name}, rate ${load.rate}: ${shown.join(", ")}`);
  return figures;
}

async function inTurn(
  title: string,
  applications: Applications,
  deployments: Deployment[],
  load: Load,
): Promise<Series[]> {
  const series = deployments.map((): Series => []);
  for (let round = 1; round <= wholeNumber("--rounds", values.rounds, 1); round++) {
    for (const [i, deployment] of deployments.entries()) {
      const work = () => run(`round ${round}`, applications, deployment, load);
      let figures = await (profiles?.around(deployment.system, { workload: "production", point: title }, work) ??
        work());
      const isDisturbed = () =>
        figures.otherCores! >= OTHER_CORES_MAX || (i === 0 && figures.compilerShare! >= COMPILING_SHARE_MAX);
      for (let repeats = 0; isDisturbed() && repeats < REPEATS_MAX; repeats++) figures = await work();
      series[i]!.push(figures);
    }
  }
  const share = median(series[0]!.map(({ compilerShare }) => compilerShare!));
  if (share >= COMPILING_SHARE_MAX)
    verdicts.push(
      `INVALID, NOT WARM: ${title}: the reference's compilers took ${Math.round(100 * share)} % of its CPU time.`,
    );
  verdicts.push(`${title}: ${verdictOnOtherWork(Math.max(...series.flat().map(({ otherCores }) => otherCores!)))}`);
  return series;
}

const headings = {
  cpuUs: "CPU µs per record",
  brokerUs: "the brokers' CPU µs per record",
  p99Ms: "end-to-end p99, ms",
  writes: "write calls per record",
  reads: "read calls per record",
  wakeUps: "wake-ups per record",
};

function part(name: string, workload: Workload, { rates = [200], hasBefore = false } = {}): Part {
  return {
    whyNot: () => whyNoApacheKafka() ?? (workload.library === "librdkafka" ? whyNoLibrdkafka() : undefined),
    async measure() {
      const loads = (values.rates?.split(",").map((rate) => wholeNumber("--rates", rate, 0)) ?? rates).map(loadOf);
      const names: string[] = values.systems
        .split(",")
        .map((each) => oneOf("--systems", ["kafka", "gateways", "direct"], each));
      if (hasBefore && values.against)
        names.push(...names.filter((each) => each !== "kafka").map((each) => each + BEFORE));
      const applications = libraries.get(workload.library) ?? new Applications(workload.library);
      libraries.set(workload.library, applications);
      const deployments: Deployment[] = [];
      // The reference is last, so that it is measured directly after its warm-up.
      for (const each of names.toReversed()) {
        const deployment = await deploymentOf(each);
        deployments.unshift(deployment);
        await applications.open(deployment, await createTopic(deployment, name), workload);
        const isWarm = await warmUp({
          name: each,
          secondsMax: wholeNumber("--warm-up-seconds", values["warm-up-seconds"], 0),
          otherLoad: loads.at(-1)!,
          run: (load) => run("warm-up", applications, deployment, load),
        });
        if (!isWarm) verdicts.push(stillImproving(each));
      }
      const rows: string[][] = [];
      for (const load of loads) {
        const title = `${name}, ${load.rate === 0 ? "highest rate" : `${load.rate} a second`}`;
        const [theirs, ...others] = await inTurn(title, applications, deployments, load);
        for (const [figure, heading] of Object.entries(
          load.rate === 0 ? { recordsPerSecond: "records per second" } : headings,
        ))
          rows.push(
            ...others.map((ours, i) =>
              compared(`${title}: ${heading}, ${names[i + 1]}`, figure, { ours, theirs: theirs! }),
            ),
          );
      }
      for (const deployment of deployments) {
        await applications.close(deployment);
        await deleteTopic(deployment, name);
      }
      return rows;
    },
  };
}

runParts(
  {
    java: part("java", { library: "java" }, { rates: [200, 2_000, 0], hasBefore: true }),
    librdkafka: part("librdkafka", { library: "librdkafka" }),
    lz4: part("lz4", { library: "java", compression: "lz4" }, { rates: [200, 0] }),
    zstd: part("zstd", { library: "java", compression: "zstd" }, { rates: [200, 0] }),
    transactions: part("transactions", { library: "java", isTransactional: true }),
    groups: part("groups", { library: "java", groups: 10 }),
  },
  { usage, values, trials: { verdicts } },
);
