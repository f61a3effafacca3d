// npm run verify -- sql-model
import { parseArgs } from "node:util";
import type { LocalCluster } from "../../../support/cluster";
import { huntMutants } from "./hunt-mutants";
import { drawSeed, QUERIES_PER_SEED, type Result, runSeed, type SeedOptions } from "./run-seed";
import { emptyCluster, startSharedCluster } from "./shared-cluster";
import { runViews } from "./views/run-views";

const HELP = `Compares random finite, push and persistent queries with DuckDB. Each seed has ${QUERIES_PER_SEED} queries.

  npm run verify -- sql-model                                    100 seeds
  npm run verify -- sql-model --from 200 --seeds 10
  npm run verify -- sql-model --jobs 3                           three seeds at a time
  npm run verify -- sql-model --seed 17 --query 4                one query, with its sources and DuckDB's statement
  npm run verify -- sql-model --seed 17 --query 4 --no-events    the same without restarts, pauses and other events
  npm run verify -- sql-model --seed 17 --log                    with the log of the SQL servers
  npm run verify -- sql-model --mutants --only join              planted faults, which the seeds must find
  npm run verify -- sql-model --views                            views against PostgreSQL, in memory; also with --mutants
  npm run verify -- sql-model --views --servers --seeds 4        the same with change capture, a broker and kill -9
  npm run verify -- sql-model --tpch                             TPC-H's queries as views, at two sizes`;

function describe(seed: number, options: SeedOptions): void {
  const { workload, checks } = drawSeed(seed, options);
  console.table(workload.sources.map(({ phases, ...source }) => ({ ...source, rows: phases.flat().length })));
  for (const { form, phase } of checks) console.log(`The ${form} form starts before phase ${phase}.`);
  console.log(`DuckDB: ${checks[0]?.query.text([])}`);
}

async function main(seeds: readonly number[], jobs: number, options: SeedOptions): Promise<void> {
  const totals = new Map([
    ["equal", 0],
    ["failed", 0],
  ]);
  let queries = 0;
  const run = async (seed: number, cluster: LocalCluster): Promise<void> => {
    if (options.only !== undefined) describe(seed, options);
    const events =
      drawSeed(seed, options)
        .workload.events.map((each) => each.join(" + "))
        .filter(Boolean)
        .join(", ") || "no events";
    const results = await runSeed(seed, cluster, options).catch((error: Error): Result[] => {
      console.log(`npm run verify -- sql-model --seed ${seed}  # ${events}\n  ${error.stack}`);
      totals.set("failed", totals.get("failed")! + 1);
      return [];
    });
    for (const { number, query, form, verdict } of results) {
      const outcome = verdict.outcome === "reported" ? `reported ${verdict.cause}` : verdict.outcome;
      totals.set(outcome, (totals.get(outcome) ?? 0) + 1);
      if (verdict.outcome !== "failed") continue;
      console.log(
        `npm run verify -- sql-model --seed ${seed} --query ${number}  # ${form}, ${query.kind}, ${events}\n  ${query.text(form)}\n    ${verdict.why}`,
      );
    }
    queries += new Set(results.map(({ number }) => number)).size;
    console.log(
      `seed ${seed}, ${queries} queries: ${[...totals].map(([name, total]) => `${total} ${name}`).join(", ")}`,
    );
  };
  const remaining = seeds.values();
  const work = async (): Promise<void> => {
    const cluster = await startSharedCluster();
    try {
      for (const seed of remaining) {
        await emptyCluster(cluster);
        await run(seed, cluster);
      }
    } finally {
      await cluster.stop("SIGKILL");
    }
  };
  await Promise.all(Array.from({ length: jobs }, work));
  process.exitCode = totals.get("failed") === 0 ? 0 : 1;
}

const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
const { values } = parseArgs({
  options: {
    from: text,
    seeds: text,
    seed: text,
    jobs: text,
    query: text,
    "no-events": flag,
    log: flag,
    mutants: flag,
    views: flag,
    servers: flag,
    tpch: flag,
    only: text,
    help: flag,
  },
});
const { seed, from = seed ?? "1", seeds = seed === undefined ? "100" : "1", jobs = "1", query } = values;
if (values.help || ![from, seeds, jobs, query ?? "1"].every((each) => /^[1-9]\d*$/.test(each))) {
  console.log(HELP);
  process.exit(values.help ? 0 : 2);
}
const chosen = Array.from({ length: Number(seeds) }, (_, index) => Number(from) + index);
const mutants = values.mutants ? new RegExp(values.only ?? "") : undefined;
if (values.views || values.tpch) {
  const options = { seeds: chosen, usesServers: values.servers === true, isTpch: values.tpch === true, mutants };
  void runViews(options);
} else if (mutants) void huntMutants(chosen, mutants);
else
  void main(chosen, Number(jobs), {
    only: query === undefined ? undefined : Number(query),
    omitsEvents: values["no-events"],
    printsLog: values.log,
  });
