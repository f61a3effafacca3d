// npm run bench -- fan-out: what further consumer groups cost behind one gateway. Prints figures, asserts nothing.
import { parseArgs } from "node:util";
import { LAST_RELEASE } from "../../../verify/releases/releases";
import { verdictOnOtherWork } from "../figures/other-work";
import { median } from "../figures/statistics";
import { COMPILING_SHARE_MAX } from "../figures/steady";
import type { Figures } from "../measurement";
import { oneOf, wholeNumber } from "../options";
import { type Part, placesFrom, runParts, say } from "../parts";
import { whyNoLibrdkafka } from "../production/applications";
import type { Library } from "../production/client-process";
import { type Deployment, kafkaDeployment, moldauDeployment, startDeployment } from "../production/deployments";
import { Profiles } from "../profiles";
import { whyNoApacheKafka } from "../systems/apache-kafka";
import { programOf } from "../systems/other-checkout";
import { compared, type Series } from "../trials";
import { type Load, Readers } from "./readers";

const usage = `Measures 1, 8 and 32 consumer groups on three brokers with TLS, SCRAM and ACLs, through one gateway. The references are
Moldau with its cache disabled, and Apache Kafka. One producer writes 2,000 records a second to 6 partitions with three
replicas. Takes about 25 minutes.

  --quick            one short round, and a short warm-up: about 4 minutes
  --parts LIST       default: java,librdkafka
  --systems LIST     of moldau, uncached, kafka and before (default: the first three)
  --against COMMIT | DIRECTORY
                     the Moldau of \`before\`, for the latency (default: the last release)
  --groups LIST      default 8,32; one group is always measured
  --rates LIST       MB/s, default 2,20
  --apart-seconds N  in a further run at the last rate, 8 groups start in three waves this far apart (default 3; 0 omits it)
  --rounds N         default 3
  --seconds N        the length of a round (default 5)
  --warm-up-seconds N
                     the most for Apache Kafka (default 360); Moldau gets a quarter
  --cpu-prof DIR     write CPU profiles of Moldau's processes
  --port N           first port; those up to 800 above, and 10,000 above these, are used as well (default 19092)

Example: npm run bench -- fan-out --quick --parts java --systems moldau`;

const { values } = parseArgs({
  options: {
    quick: { type: "boolean" },
    parts: { type: "string", default: "java,librdkafka" },
    systems: { type: "string", default: "moldau,uncached,kafka" },
    against: { type: "string", default: LAST_RELEASE },
    groups: { type: "string", default: "8,32" },
    rates: { type: "string", default: "2,20" },
    "apart-seconds": { type: "string", default: "3" },
    rounds: { type: "string" },
    seconds: { type: "string" },
    "warm-up-seconds": { type: "string" },
    "cpu-prof": { type: "string" },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});

const SYSTEMS = ["moldau", "uncached", "before", "kafka"] as const;
type SystemName = (typeof SYSTEMS)[number];
const WARM_UP_GROUPS = 8;
/** The waves of the groups that start late; one group reads from the start. */
const LATE_WAVES = [1, 1, 1, 2, 2, 2, 2];

const defaults = values.quick ? { rounds: 1, seconds: 2, warmUp: 40 } : { rounds: 3, seconds: 5, warmUp: 360 };
const numbers = (flag: string, list: string) => list.split(",").map((each) => wholeNumber(flag, each, 1));
const rounds = wholeNumber("--rounds", values.rounds ?? String(defaults.rounds), 1);
const seconds = wholeNumber("--seconds", values.seconds ?? String(defaults.seconds), 1);
const warmUpSeconds = wholeNumber("--warm-up-seconds", values["warm-up-seconds"] ?? String(defaults.warmUp), 0);
const apartSeconds = wholeNumber("--apart-seconds", values["apart-seconds"], 0);
const groupCounts = numbers("--groups", values.groups).sort((a, b) => a - b);
const rates = numbers("--rates", values.rates);
const systems = values.systems.split(",").map((each) => oneOf("--systems", SYSTEMS, each));
const placeOf = placesFrom(values.port);
const profiles = values["cpu-prof"] === undefined ? undefined : new Profiles(values["cpu-prof"], say);
const verdicts: string[] = [];
const started = new Map<SystemName, Deployment>();

const titleOf = (groups: number, rate: number) => `${groups} ${groups === 1 ? "group" : "groups"}, ${rate} MB/s`;
const lateTitle = `${1 + LATE_WAVES.length} groups that start ${apartSeconds} s apart, ${rates.at(-1)} MB/s`;

async function warmDeployment(name: SystemName, readers: Readers): Promise<Deployment> {
  const known = started.get(name);
  if (known) return known;
  const place = placeOf(name, started.size);
  const own = name === "before" ? { program: programOf(values.against) } : { profiles: profiles?.folder };
  const deployment =
    name === "kafka"
      ? kafkaDeployment(place)
      : moldauDeployment({ name, place, hasGateways: true, gateways: 1, hasCache: name !== "uncached", ...own });
  say(`starting ${name}`);
  await startDeployment(deployment);
  started.set(name, deployment);
  await readers.withTopic(deployment, async () => {
    await readers.growTo(deployment, WARM_UP_GROUPS);
    const untilMs = performance.now() + (1_000 * warmUpSeconds) / (name === "kafka" ? 1 : 4);
    for (let i = 0, quiet = 0; quiet < 2 * rates.length && performance.now() < untilMs; i++) {
      const figures = await readers.run(deployment, { megabytesPerSecond: rates[i % rates.length]!, seconds: 2 });
      show(`${name}, warm-up`, figures);
      quiet = figures.compilerShare! < COMPILING_SHARE_MAX ? quiet + 1 : 0;
    }
  });
  return deployment;
}

function show(label: string, figures: Figures): void {
  const shown = Object.entries(figures).map(([name, value]) => `${name} ${Number(value.toPrecision(3))}`);
  say(`${label}: ${shown.join(", ")}`);
}

/** The figures of each point, by its title. */
async function measure(name: SystemName, readers: Readers): Promise<Map<string, Series>> {
  const deployment = await warmDeployment(name, readers);
  const points = new Map<string, Series>();
  async function run(title: string, load: Load): Promise<void> {
    const work = () => readers.run(deployment, load);
    const figures = await (profiles?.around(deployment.system, { workload: "fan-out", point: title }, work) ?? work());
    show(`${name}, ${title}`, figures);
    points.set(title, [...(points.get(title) ?? []), figures]);
  }
  await readers.withTopic(deployment, async () => {
    for (const groups of name === "moldau" ? [1, ...groupCounts] : groupCounts) {
      await readers.growTo(deployment, groups);
      for (const megabytesPerSecond of rates) {
        // New consumers connect to the leaders during this run.
        await readers.run(deployment, { megabytesPerSecond, seconds: 0.5 });
        for (let round = 0; round < rounds; round++)
          await run(titleOf(groups, megabytesPerSecond), { megabytesPerSecond, seconds });
      }
    }
  });
  for (let round = 0; round < rounds && apartSeconds > 0 && name !== "before"; round++) {
    await readers.withTopic(deployment, async () => {
      await readers.growTo(deployment, 1);
      const lateGroupsMs = LATE_WAVES.map((wave) => 1_000 * apartSeconds * wave);
      await run(lateTitle, { megabytesPerSecond: rates.at(-1)!, seconds: 2 * apartSeconds + 2, lateGroupsMs });
    });
  }
  return points;
}

function rowsOf(library: Library, results: ReadonlyMap<SystemName, Map<string, Series>>): string[][] {
  const points = groupCounts.flatMap((groups) => rates.map((rate) => ({ title: titleOf(groups, rate), rate })));
  if (apartSeconds > 0) points.push({ title: lateTitle, rate: rates.at(-1)! });
  return points.flatMap(({ title, rate }) => {
    const [ours, uncached, before, kafka] = SYSTEMS.map((name) => results.get(name)?.get(title));
    const one = results.get("moldau")?.get(titleOf(1, rate));
    const row = (heading: string, figure: string, theirs: Series | undefined, goal: string) =>
      ours && theirs ? [compared(`${library}, ${title}: ${heading}`, figure, { ours, theirs }, goal)] : [];
    return [
      ...row("the brokers' MB sent per MB, to one group", "sentMb", one, "1.2"),
      ...row("the brokers' CPU ms per MB, to one group", "brokerMs", one, "1.2"),
      ...row("the brokers' MB sent per MB, to a disabled cache", "sentMb", uncached, "1"),
      ...row("the brokers' CPU ms per MB, to a disabled cache", "brokerMs", uncached, "1"),
      ...row("all processes' CPU ms per MB, to a disabled cache", "cpuMs", uncached, "1"),
      ...row("end-to-end p99 in ms, to a disabled cache", "p99Ms", uncached, "1"),
      ...row("the brokers' CPU ms per MB, to Kafka", "brokerMs", kafka, "0.25"),
      ...row("all processes' CPU ms per MB, to Kafka", "cpuMs", kafka, "0.8"),
      ...row(`end-to-end p99 in ms, to ${values.against}`, "p99Ms", before, "1"),
    ];
  });
}

function judge(library: Library, results: ReadonlyMap<SystemName, Map<string, Series>>): void {
  const figuresOf = (name: SystemName) => [...(results.get(name)?.values() ?? [])].flat();
  const shares = figuresOf("kafka").map(({ compilerShare }) => compilerShare!);
  if (shares.length > 0 && median(shares) >= COMPILING_SHARE_MAX) {
    const took = `its compilers took ${Math.round(100 * median(shares))} % of its CPU time, which is not counted`;
    verdicts.push(`${library}: Apache Kafka was NOT WARM: ${took}.`);
  }
  const otherCores = Math.max(...systems.flatMap(figuresOf).map((figures) => figures.otherCores!));
  verdicts.push(`${library}: ${verdictOnOtherWork(otherCores)}`);
}

function part(library: Library): Part {
  return {
    whyNot: () => {
      const needsJava = library === "java" || systems.includes("kafka");
      return (needsJava ? whyNoApacheKafka() : undefined) ?? (library === "librdkafka" ? whyNoLibrdkafka() : undefined);
    },
    async measure() {
      const readers = new Readers(library);
      const results = new Map<SystemName, Map<string, Series>>();
      for (const name of systems) results.set(name, await measure(name, readers));
      judge(library, results);
      return rowsOf(library, results);
    },
  };
}

runParts({ java: part("java"), librdkafka: part("librdkafka") }, { usage, values, trials: { verdicts } });
