// One broker of Moldau beside one of Apache Kafka, which do the same work in turn.
import { metered } from "../figures/meter";
import type { Figures } from "../measurement";
import { wholeNumber } from "../options";
import { placesFrom, say } from "../parts";
import { Profiles } from "../profiles";
import { ApacheKafka, serverJvm } from "../systems/apache-kafka";
import { Moldau } from "../systems/moldau";
import { programOf } from "../systems/other-checkout";
import { untilReady } from "../systems/ready";
import type { System } from "../systems/system";
import { compared, type Series } from "../trials";

export const sideOptions = {
  scale: { type: "string", default: "1" },
  seed: { type: "string", default: "1" },
  rounds: { type: "string", default: "3" },
  "warm-up-rounds": { type: "string", default: "3" },
  against: { type: "string" },
  "cpu-prof": { type: "string" },
  port: { type: "string", default: "19092" },
  help: { type: "boolean", short: "h" },
} as const;

export const sideUsage = `  --seed N           selects other records (default 1)
  --rounds N         default 3
  --warm-up-rounds N before each measurement (default 3)
  --against COMMIT | DIRECTORY
                     also measures that version of Moldau
  --cpu-prof DIR     write CPU profiles of Moldau
  --port N           first port (default 19092)`;

interface SideValues {
  readonly rounds: string;
  readonly "warm-up-rounds": string;
  readonly against?: string | undefined;
  readonly "cpu-prof"?: string | undefined;
  readonly port: string;
}

/** Runs `work`, and returns the system's CPU time. Unit: µs. */
type CpuMeter = (work: () => Promise<unknown>) => Promise<number>;

const SETTINGS = { "log.cleaner.backoff.ms": "200" };
const NO_SERVICES = ["--no-registry", "--no-rest", "--no-sql", "--no-connect"];

export class Sides {
  readonly #profiles: Profiles | undefined;
  #started: Promise<System[]> | undefined;

  constructor(private readonly values: SideValues) {
    this.#profiles = values["cpu-prof"] === undefined ? undefined : new Profiles(values["cpu-prof"], say);
  }

  /** Returns a row for each figure and reference. `round` names its figures by their titles. The goal is for Apache Kafka. */
  async compare(
    title: string,
    round: (system: System, cpuUs: CpuMeter) => Promise<Figures>,
    goal = "",
  ): Promise<string[][]> {
    const systems = await (this.#started ??= this.#start());
    const series = systems.map((): Series => []);
    const rounds = wholeNumber("--rounds", this.values.rounds, 1);
    for (let i = -wholeNumber("--warm-up-rounds", this.values["warm-up-rounds"], 0); i < rounds; i++) {
      say(`${title}: ${i < 0 ? "warm-up" : `round ${i + 1} of ${rounds}`}`);
      for (const [side, system] of systems.entries()) {
        const figures = await Promise.race([round(system, (work) => cpuUsOf(system, work)), system.failed]);
        if (i >= 0) series[side]!.push(figures);
      }
    }
    // The profiler takes CPU time, so it gets a round that does not count.
    const step = { workload: "storage", point: title };
    const profiles = this.#profiles;
    if (profiles)
      await round(systems[0]!, (work) => profiles.around(systems[0]!, step, () => cpuUsOf(systems[0]!, work)));
    const [ours, ...others] = series;
    return Object.keys(ours![0]!).flatMap((figure) =>
      others.map((theirs, i) => {
        const name = `${title}: ${figure}, beside ${systems[i + 1]!.title}`;
        return compared(name, figure, { ours: ours!, theirs }, i === 0 ? goal : "");
      }),
    );
  }

  async #start(): Promise<System[]> {
    const { port, against } = this.values;
    const placeOf = placesFrom(port);
    const jvm = [...serverJvm, "-XX:-UseDynamicNumberOfCompilerThreads"];
    const systems: System[] = [
      new Moldau("moldau", "Moldau", 1, NO_SERVICES, placeOf("moldau", 0), this.#profiles?.folder),
      new ApacheKafka("kafka", "Apache Kafka", 1, placeOf("kafka", 1), jvm, () => SETTINGS),
    ];
    if (against !== undefined)
      systems.push(new Moldau("other", against, 1, NO_SERVICES, placeOf("other", 2), undefined, programOf(against)));
    for (const system of systems) {
      if (system instanceof Moldau) system.settings = SETTINGS;
      await system.prepare();
      system.launch();
    }
    await Promise.all(systems.map(untilReady));
    return systems;
  }
}

/** A JVM's compilers do not count, since a short run cannot warm it up fully. Those of V8 do. */
async function cpuUsOf(system: System, work: () => Promise<unknown>): Promise<number> {
  const { systemCpuSeconds, compilerShare } = await metered(system, work);
  return 1e6 * systemCpuSeconds * (system instanceof ApacheKafka ? 1 - compilerShare : 1);
}
