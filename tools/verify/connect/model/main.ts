// The model test of change capture. See README.md.
import { parseArgs } from "node:util";
import { findMysql } from "../../../support/connect/mysql-server";
import { findPostgres } from "../../../support/connect/postgres-server";
import { captureMutants } from "../../mutants/change-capture";
import { mutate } from "../../mutants/mutate";
import { checkConstraints } from "./constraints";
import { FOCUSES } from "./focuses";
import { runLives } from "./life/run-lives";
import { loadSubject } from "./load-subject";
import { startMysql } from "./mysql";
import { startPostgres } from "./postgres";
import { type Options, Scenario } from "./scenario";
import type { Dialect } from "./schema";

const { POSTGRESQL_18_BIN, MYSQL_9_BIN } = process.env;
const servers: Readonly<Record<string, () => Promise<Dialect> | undefined>> = {
  postgresql: () => (findPostgres() ? startPostgres() : undefined),
  "postgresql-18": () => (POSTGRESQL_18_BIN ? startPostgres(POSTGRESQL_18_BIN) : undefined),
  mariadb: () => findMysql("mariadb") && startMysql("mariadb"),
  // A restored server assigns the GTIDs of lost commits again, while a lost position in a file is usually rejected.
  mysql: () => findMysql("mysql") && startMysql("mysql", undefined, { usesGtids: values.life }),
  "mysql-9": () => (MYSQL_9_BIN ? startMysql("mysql", MYSQL_9_BIN) : undefined),
};

const usage = `Usage: npm run verify -- capture-model [${Object.keys(servers).join(" | ")}]... [options]

Changes databases at random while their capture fails, and compares the events with a model.

  --seeds N, --first N   how many seeds run on each server (default 200), and the first one (default 1)
  --trace                print each seed's statements
  --focus NAME           only seeds with this focus
  --constraints          only check a target that has the source's constraints
  --losses               in every seed, the database fails over or is restored, and loses commits
  --life                 a capture in a real cluster, with retention, removal and a standby; --only PATTERN selects events
  --exactly-once         with --life: the workers deliver exactly once
  --cluster DIRECTORY    with --life: the cluster of another checkout, such as a release that must fail
  --mutants              each planted fault must be found; --only PATTERN selects some
  --release DIRECTORY    continue from the offsets of an installed checkout

Example: npm run verify -- capture-model mysql --first=17 --seeds=1 --trace`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: "string", default: "200" },
    first: { type: "string", default: "1" },
    mutants: { type: "boolean" },
    constraints: { type: "boolean" },
    losses: { type: "boolean" },
    life: { type: "boolean" },
    "exactly-once": { type: "boolean" },
    cluster: { type: "string" },
    focus: { type: "string" },
    only: { type: "string", default: "" },
    release: { type: "string" },
    trace: { type: "boolean" },
    help: { type: "boolean", short: "h" },
  },
});
if (values.help) {
  console.log(usage);
  process.exit(0);
}
const seeds = Array.from({ length: Number(values.seeds) }, (_, index) => Number(values.first) + index);

/** Every ninth seed has a focus, so each focus gets both odd and even seeds. */
function focusOf({ dialect, release }: Options, seed: number): string | undefined {
  const names = Object.keys(FOCUSES).filter((name) => FOCUSES[name]!.isPostgres === dialect.isPostgres);
  if (values.focus !== undefined) return names.find((name) => name === values.focus);
  return seed % 9 === 0 && !release ? names[Math.floor(seed / 18) % names.length] : undefined;
}

async function attempt(options: Options, seed: number, focus = focusOf(options, seed)) {
  const scenario = new Scenario({ ...options, focus: FOCUSES[focus ?? ""] }, seed);
  const isOnlyConstraints = values.constraints || focus === "constraints";
  const run = async (): Promise<void> => {
    if (!isOnlyConstraints) await scenario.run();
    if (isOnlyConstraints || (seed % 4 === 0 && !focus)) await checkConstraints(options, seed, scenario.trace);
  };
  const error = await run().then(
    () => undefined,
    (error: Error) => error,
  );
  if (values.trace) console.log(scenario.trace.join("\n"), error ?? "");
  return { error, ...scenario.totals };
}

async function runSeeds(server: string, options: Options): Promise<boolean> {
  const sums = { equal: 0, repaired: 0, rows: 0 };
  let passed = 0;
  for (const [index, seed] of seeds.entries()) {
    const result = await attempt(options, seed);
    for (const key of ["equal", "repaired", "rows"] as const) sums[key] += result[key];
    if (!result.error) passed++;
    else
      console.log(
        `FAILED ${result.error.message}\n  npm run verify -- capture-model ${server} --first=${seed} --seeds=1 --trace${values.constraints ? " --constraints" : ""}${values.losses ? " --losses" : ""}${values.focus ? ` --focus=${values.focus}` : ""}${values.release ? ` --release=${values.release}` : ""}`,
      );
    if ((index + 1) % 20 > 0 && index + 1 < seeds.length) continue;
    console.log(
      `${server}: ${passed} of ${index + 1} seeds passed; ${sums.equal} tables equal, ${sums.repaired} of them after a repair, ${sums.rows} rows`,
    );
  }
  return passed === seeds.length;
}

function live(server: string, options: Options): Promise<boolean> {
  return runLives(server, options, {
    seeds,
    isExactlyOnce: Boolean(values["exactly-once"]),
    traces: Boolean(values.trace),
    only: values.only,
    checkout: values.cluster,
  });
}

async function huntMutants(server: string, options: Options): Promise<boolean> {
  let survivors = 0;
  for (const mutant of captureMutants.filter((each) => each.server === server && each.name.match(values.only))) {
    const subject = await loadSubject({ plugins: [mutate(mutant)] });
    let found: string | undefined;
    for (const seed of seeds) {
      const { error } = await attempt({ ...options, subject }, seed, mutant.focus);
      if (error === undefined) continue;
      const name = `seed ${seed}${mutant.focus ? ` of ${mutant.focus}` : ""}`;
      const { error: cause } = await attempt(options, seed, mutant.focus);
      if (cause) throw new Error(`The ${name} fails on ${server} without a mutant.`, { cause });
      found = `${name}: ${error.message.slice(0, 100)}`;
      break;
    }
    console.log(found ? `caught ${mutant.name}, ${found}` : `SURVIVED ${mutant.name}`);
    if (!found) survivors++;
  }
  return survivors === 0;
}

async function main(): Promise<void> {
  if (seeds.length === 0 || positionals.some((name) => !(name in servers)))
    throw new Error(`Pass --seeds=COUNT, and any of: ${Object.keys(servers).join(", ")}`);
  if (values.focus !== undefined && !(values.focus in FOCUSES))
    throw new Error(`--focus is one of: ${Object.keys(FOCUSES).join(", ")}`);
  const release = values.release ? await loadSubject({ checkout: values.release }) : undefined;
  const run = async (server: string): Promise<void> => {
    // Each server has its own clock.
    const subject = await loadSubject();
    const dialect = await servers[server]!();
    if (dialect === undefined) console.log(`SKIPPED: ${server} is not installed.`);
    else if (
      !(await (values.life ? live : values.mutants ? huntMutants : runSeeds)(server, {
        dialect,
        subject,
        release,
        losesCommits: values.losses,
      }).finally(() => dialect.stop()))
    )
      process.exitCode = 1;
  };
  // A seed waits for its server most of the time.
  await Promise.all((positionals.length > 0 ? positionals : Object.keys(servers)).map(run));
}

void main().then(() => process.exit());
