// npm run bench -- --connect: change capture beside Debezium. ../README.md describes the method.
import { existsSync } from "node:fs";
import { cpus, loadavg } from "node:os";
import { parseArgs } from "node:util";
import { createAdmin } from "@moldau/client";
import { startLocalCluster } from "../../../support/cluster";
import { debeziumVersion, javaWorkerVersion, prepareJavaWorker } from "../../../support/connect/java-worker";
import { notWarm, WARM_UP_RUNS_MAX } from "../figures/steady";
import { median } from "../figures/statistics";
import { oneOf, wholeNumber } from "../options";
import { markdown } from "../report/table";
import { databases, TRANSACTION_ROWS } from "./databases";
import { type Duration, type Round, type Setup, type Side, SIDES, Trial } from "./trial";

const names = Object.keys(databases) as (keyof typeof databases)[];

const usage = `Compares Moldau's change capture with Debezium in a Java worker. It needs Linux, a JDK, Maven and the databases.

  --databases LIST   only these: ${names.join(", ")}
  --workers LIST     only these: ${SIDES.join(", ")}
  --release FOLDER   compare with this built checkout of Moldau, instead of Debezium
  --rows N           rows in a snapshot, and updates in a round of streaming (default 100000)
  --rounds N         measured snapshots, and rounds of streaming (default 3)
  --warm-up N        rounds before them, in the same process (default 2). Debezium gets more until its JVM is warm
  --schemas          JSON with the schema in each record, instead of plain JSON`;

interface Options {
  readonly rows: number;
  readonly rounds: number;
  readonly warmUp: number;
}

/** The rounds include the warm-up. */
interface Figures {
  readonly start: Duration;
  readonly snapshots: (Round & { readonly firstEvent: Duration })[];
  readonly streams: Round[];
  readonly peakMb: number;
}

const whole = (value: number): string => Math.round(value).toLocaleString("en-US");

async function measure(side: Side, setup: Setup, { rows, rounds, warmUp }: Options): Promise<Figures> {
  const trial = await Trial.start(side, setup);
  try {
    // Each of Moldau's connectors has a new thread, so further rounds would not make it warmer.
    const problemOf = (all: readonly Round[]) => (side !== "debezium" ? undefined : notWarm(side, all.slice(-rounds)));
    const repeat = async <R extends Round>(round: () => Promise<R>): Promise<R[]> => {
      const all: R[] = [];
      while (all.length < warmUp + rounds || (problemOf(all) && all.length < WARM_UP_RUNS_MAX + rounds))
        all.push(await round());
      return all;
    };
    const snapshots = await repeat(() => trial.snapshot(rows));
    const streams = await repeat(() => trial.measure(rows, () => setup.database.update(rows)));
    const figures = { start: trial.start, snapshots, streams, peakMb: trial.peakMb };
    printDetails(`${setup.database.title}, ${side}`, figures);
    const problem = problemOf(snapshots) ?? problemOf(streams);
    if (problem) console.log(problem);
    return figures;
  } finally {
    await trial.close();
  }
}

/**
 * Two releases differ by less than a machine drifts, and the first worker would meet a cold broker and database. Their snapshots
 * therefore alternate, and both stream the same updates.
 */
async function measureTogether(sides: readonly Side[], setup: Setup, options: Options): Promise<Figures[]> {
  const { rows, rounds, warmUp } = options;
  const workers: ({ readonly trial: Trial } & Pick<Figures, "snapshots" | "streams">)[] = [];
  try {
    for (const side of sides) workers.push({ trial: await Trial.start(side, setup), snapshots: [], streams: [] });
    for (let round = 0; round < warmUp + rounds; round++) {
      for (const { trial, snapshots } of round % 2 === 0 ? workers : workers.toReversed())
        snapshots.push(await trial.snapshot(rows));
    }
    for (let round = 0; round < warmUp + rounds; round++) {
      let updated: Promise<unknown> | undefined;
      const update = () => (updated ??= setup.database.update(rows));
      await Promise.all(workers.map(async ({ trial, streams }) => streams.push(await trial.measure(rows, update))));
    }
    const all = workers.map(({ trial, ...series }) => ({ ...series, start: trial.start, peakMb: trial.peakMb }));
    for (const [index, side] of sides.entries()) printDetails(`${setup.database.title}, ${side}`, all[index]!);
    return all;
  } finally {
    await Promise.all(workers.map(({ trial }) => trial.close()));
  }
}

/** The series of rates shows whether the warm-up was long enough. */
function printDetails(title: string, { start, snapshots, streams, peakMb }: Figures): void {
  const rate = (each: Round): string => `${whole(each.rowsPerCpuSecond)} (${whole(100 * each.compilerShare)}%)`;
  const time = (each: Duration): string => `${each.seconds.toFixed(2)} s (${each.cpuSeconds.toFixed(2)} s)`;
  console.log(
    `${title}: start ${time(start)}; peak memory ${whole(peakMb)} MB; load average ${loadavg()[0]!.toFixed(1)}`,
  );
  console.log(`  snapshot, rows per CPU second (compilers' share), warm-up first: ${snapshots.map(rate).join(", ")}`);
  console.log(`  streaming, likewise: ${streams.map(rate).join(", ")}`);
  console.log(`  first event (CPU time): ${snapshots.map((each) => time(each.firstEvent)).join(", ")}`);
}

function rowsOf(title: string, sides: readonly Figures[], { rounds }: Options): string[][] {
  const row = (name: string, digits: number, of: (side: Figures) => number): string[] => {
    const [ours, theirs] = sides.map(of) as [number, number];
    const shown = [ours, theirs].map((value) => (digits === 0 ? whole(value) : value.toFixed(digits)));
    return [title, name, ...shown, (ours / theirs).toFixed(2)];
  };
  const warm = <T>(all: T[], of: (each: T) => number): number => median(all.slice(-rounds).map(of));
  const rate = (each: Round): number => each.rowsPerCpuSecond;
  const rateWithoutCompilers = (each: Round): number => each.rowsPerCpuSecond / (1 - each.compilerShare);
  return [
    row("Snapshot, rows per CPU second", 0, (side) => warm(side.snapshots, rate)),
    row("The same, without compiler threads", 0, (side) => warm(side.snapshots, rateWithoutCompilers)),
    row("Streaming, rows per CPU second", 0, (side) => warm(side.streams, rate)),
    row("The same, without compiler threads", 0, (side) => warm(side.streams, rateWithoutCompilers)),
    row("Peak memory, MB", 0, (side) => side.peakMb),
    row("Start of the worker, s", 2, (side) => side.start.seconds),
    row("First event of the first connector, s", 2, (side) => side.snapshots[0]!.firstEvent.seconds),
    row("First event of a later connector, s", 2, (side) => warm(side.snapshots, (each) => each.firstEvent.seconds)),
  ];
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      databases: { type: "string", default: names.join(",") },
      workers: { type: "string", default: SIDES.join(",") },
      release: { type: "string" },
      rows: { type: "string", default: "100000" },
      rounds: { type: "string", default: "3" },
      "warm-up": { type: "string", default: "2" },
      schemas: { type: "boolean", default: false },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) return console.log(usage);
  const chosen = values.databases.split(",").map((name) => oneOf("--databases", names, name));
  const workers = values.workers.split(",").map((name) => oneOf("--workers", SIDES, name));
  const sides: Side[] = values.release ? ["moldau", "release"] : SIDES.filter((side) => workers.includes(side));
  const options: Options = {
    rows: wholeNumber("--rows", values.rows, TRANSACTION_ROWS),
    rounds: wholeNumber("--rounds", values.rounds, 1),
    warmUp: wholeNumber("--warm-up", values["warm-up"], 0),
  };
  if (options.rows % TRANSACTION_ROWS !== 0) throw new Error(`--rows must be a multiple of ${TRANSACTION_ROWS}`);
  if (!existsSync("/proc/self/stat")) return console.log("SKIPPED: CPU time and memory are read from Linux's /proc");
  const missing = sides.includes("debezium") && prepareJavaWorker({ debezium: true });
  if (missing) return console.log(`SKIPPED: ${missing}`);
  const versions = `Node ${process.version}, Debezium ${debeziumVersion} in Connect ${javaWorkerVersion}`;
  console.log(`${cpus()[0]?.model}, ${cpus().length} cores, ${versions}`);

  const cluster = await startLocalCluster({
    args: ["--no-connect"],
    config: { "group.initial.rebalance.delay.ms": 0 },
  });
  const { bootstrap } = cluster;
  const admin = createAdmin({ bootstrap });
  const table = [["Database", "Measurement", "Moldau", values.release ? "Release" : "Debezium", "Ratio"]];
  try {
    for (const name of chosen) {
      const database = await databases[name](options.rows);
      if (typeof database === "string") {
        console.log(`SKIPPED: ${database}`);
        continue;
      }
      try {
        const setup = { bootstrap, admin, database, hasSchemas: values.schemas, release: values.release };
        const figures: Figures[] = [];
        if (values.release) figures.push(...(await measureTogether(sides, setup, options)));
        else for (const side of sides) figures.push(await measure(side, setup, options));
        if (figures.length === SIDES.length) table.push(...rowsOf(database.title, figures, options));
      } finally {
        await database.stop();
      }
    }
    if (table.length > 1) console.log(["", ...markdown(table, 2)].join("\n"));
  } finally {
    await admin.close();
    await cluster.stop();
  }
}

// Child processes are stopped on exit, which a signal would skip.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => process.exit(1));

main().then(
  () => process.exit(),
  (error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    process.exit(2);
  },
);
