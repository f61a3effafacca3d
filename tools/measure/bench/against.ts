// npm run bench -- against: this checkout beside a release or another checkout. Prints figures, asserts nothing.
import { rmSync } from "node:fs";
import { parseArgs } from "node:util";
import { LAST_RELEASE } from "../../verify/releases/releases";
import { type Part, placesFrom, runParts, say } from "./parts";
import { amountsOf } from "./plan";
import { kinds, systemName } from "./systems/catalog";
import { Moldau, moldauProgram } from "./systems/moldau";
import { programOf } from "./systems/other-checkout";
import { compared, type Run, type Series, Trials } from "./trials";
import { consume, FilledTopic } from "./workloads/consume";
import { base, produce } from "./workloads/produce";

interface Side {
  readonly name: string;
  readonly program: string;
  readonly series: Series;
}

const usage = `Usage: npm run bench -- against [COMMIT | DIRECTORY] [options]

Compares this checkout with a commit, or with another checkout that is built. The default is the latest release.

  --parts LIST       default: produce,records
                       produce     one process, 1 KB records
                       records     one process, 100 B records
                       consume     one process
                       gateway     produce through a standalone gateway
                       reader      one consumer through a standalone gateway
                       replicated  produce to three brokers with three replicas
  --starts N         how often both are started; each time, the other one goes first (default 2)
  --rounds N         for each start (default 5)
  --warm-up-seconds N
                     the most for each system (default 30)
  --smoke            every part briefly, to test the benchmark itself
  --port N           first port; those up to 800 above, and 10,000 above these, are used as well (default 19092)`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    parts: { type: "string", default: "produce,records" },
    starts: { type: "string", default: "2" },
    rounds: { type: "string", default: "5" },
    "warm-up-seconds": { type: "string", default: "30" },
    smoke: { type: "boolean", default: false },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});

const reference = positionals[0] ?? LAST_RELEASE;
const amounts = values.smoke ? amountsOf.smoke : amountsOf.table;
const trials = new Trials({ amounts, rounds: values.smoke ? 1 : Number(values.rounds), say });
const starts = values.smoke ? 1 : Number(values.starts);
const warmUpMs = values.smoke ? 0 : 1_000 * Number(values["warm-up-seconds"]);
const placeOf = placesFrom(values.port);
let launched = 0;

function part(title: string, kind: "one" | "ports" | "self", run: Run, cpu = "cpuUsPerRecord"): Part {
  const brokers = kind === "self" ? 3 : 1;
  const running: Moldau[] = [];
  const warm = async ({ name: side, program }: Side) => {
    const name = `${side}-${systemName(kind, brokers)}-${++launched}`;
    const system = new Moldau(name, name, brokers, kinds[kind].args, placeOf(name, running.length), undefined, program);
    running.push(system);
    const bench = await trials.warm(system, warmUpMs);
    await run(bench);
    return bench;
  };
  /** The rounds of one start share what its compilers decided, and the order of the systems affects their speed. */
  const measureStart = async (first: Side, second: Side) => {
    try {
      const [ofFirst, ofSecond] = await trials.inTurn([await warm(first), await warm(second)], run);
      first.series.push(...ofFirst);
      second.series.push(...ofSecond);
    } finally {
      for (const system of running.splice(0)) {
        await system.stop();
        rmSync(system.dir, { recursive: true, force: true });
      }
    }
  };
  return {
    async measure() {
      const [ours, theirs]: [Series, Series] = [[], []];
      const own = { name: "this", program: moldauProgram, series: ours };
      const other = { name: "reference", program: programOf(reference), series: theirs };
      for (let start = 0; start < starts; start++) {
        await (start % 2 === 0 ? measureStart(own, other) : measureStart(other, own));
      }
      const unit = cpu === "cpuUsPerRecord" ? "CPU µs per record" : "CPU-s/GB";
      return [
        compared(`${title}, MB/s, to ${reference}`, "mbPerSecond", { ours, theirs }, "≥ 1"),
        compared(`${title}, ${unit}, to ${reference}`, cpu, { ours, theirs }, "≤ 1"),
      ];
    },
  };
}

const parts = {
  produce: part("Produce", "one", produce(base)),
  records: part("Produce, 100 B records", "one", produce({ ...base, recordBytes: 100 })),
  consume: part("Consume", "one", consume(new FilledTopic()), "cpuSecondsPerGb"),
  reader: part("Consume through a gateway", "ports", consume(new FilledTopic()), "cpuSecondsPerGb"),
  gateway: part("Produce through a gateway", "ports", produce(base)),
  replicated: part("Produce, three replicas", "self", produce(base)),
};
runParts(parts, { usage, values, trials });
