// npm run verify -- sql-model --views: random views over captured tables, which must equal PostgreSQL's after each phase of random
// transactions, and on the way must have only the states of its commits.
import { rmSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { SeededRandom } from "@moldau/base";
import { findPostgres, PostgresServer } from "../../../../support/connect/postgres-server";
import { viewMutants } from "../../../mutants/sql";
import { bundleMutant } from "../hunt-mutants";
import { checkExactTypes } from "./exact-types";
import { InMemory } from "./in-memory";
import { OnServers } from "./on-servers";
import { anomalyOf, createTables, type Database, judge, rowsOf } from "./oracle";
import { countOf, type Sighting, type Subject, type TextRows, type Write } from "./subject";
import { runTpch } from "./tpch";
import { drawBurst, drawInsert, drawWrite, TABLES, ViewQueries } from "./workload";

/** The views that are created before each phase. */
const PHASES = [5, 0, 3, 0];

export interface ViewOptions {
  readonly seeds: readonly number[];
  readonly usesServers: boolean;
  readonly isTpch: boolean;
  readonly mutants: RegExp | undefined;
}

const totals = { views: 0, tooLarge: 0, comparisons: 0, rows: 0, states: 0 };

interface View {
  readonly name: string;
  readonly text: string;
  readonly phase: number;
  readonly partitions: number | undefined;
}

/** The first view of a phase can be read by later ones. */
function drawViews(random: SeededRandom): View[] {
  const queries = new ViewQueries(random);
  const views: View[] = [];
  for (const [phase, count] of PHASES.entries()) {
    for (let created = 0; created < count; created++) {
      const [name, isRead] = [`V${views.length + 1}`, created === 0];
      const { text, columns } = queries.draw(isRead ? 0 : random.below(3), !isRead);
      views.push({ name, text, phase, partitions: random.pick([undefined, undefined, 1, 3]) });
      if (isRead) queries.relations.push({ text: name, columns });
    }
  }
  return views;
}

function drawTransactions(random: SeededRandom): Write[][] {
  const writes = [...Array.from({ length: random.pick([2, 30, 30]) }, () => drawWrite(random)), ...drawBurst(random)];
  const transactions: Write[][] = [];
  while (writes.length > 0) transactions.push(writes.splice(0, random.pick([1, 2, 6])));
  const table = random.pick(TABLES);
  const reload = [
    { table, sql: `TRUNCATE ${table.name}` },
    ...Array.from({ length: 6 }, () => drawInsert(random, table)),
  ];
  return random.chance(0.3) ? transactions.toSpliced(random.below(transactions.length), 0, reload) : transactions;
}

/** The views that the manual promises to change only at commits. */
function promisedViews(views: readonly View[], unmarkedTables: ReadonlySet<string>): string[] {
  const excused = new Set(unmarkedTables);
  for (const { name, text, partitions = 1 } of views)
    if (partitions > 1 || text.split(/\W+/).some((word) => excused.has(word))) excused.add(name);
  return views.flatMap(({ name }) => (excused.has(name) ? [] : name));
}

/** Each level of correlated subqueries repeats the outer plan, so a rare view exceeds the limit of a plan. Any other error is a failure. */
async function isCreated(subject: Subject, { name, text, partitions }: View): Promise<boolean> {
  try {
    await subject.create(name, text, partitions);
    return true;
  } catch (error) {
    if (!(error as Error).message.includes("The plan has more than 2000 steps")) throw error;
    totals.tooLarge++;
    return false;
  }
}

/** Returns the first failure. */
async function runSeed(seed: number, database: Database, subject: Subject): Promise<string | undefined> {
  const random = new SeededRandom(seed);
  let views = drawViews(random);
  const commits: Sighting["results"][] = [];
  const recordCommit = async (): Promise<void> => {
    const results: Record<string, TextRows> = {};
    for (const { name } of views) {
      results[name] = await rowsOf(database, `SELECT * FROM ${name}`);
      results[countOf(name)] = [[String(results[name].length)]];
    }
    commits.push(results);
  };
  try {
    await createTables(database, TABLES);
    await database.query(
      TABLES.flatMap((table) => Array.from({ length: 8 }, () => drawInsert(random, table).sql)).join(";"),
    );
    for (const { name, text } of views) await database.query(`CREATE VIEW ${name} AS ${text}`);
    await recordCommit();
    await subject.capture(TABLES);
    for (const phase of PHASES.keys()) {
      for (const view of views.filter((each) => each.phase === phase)) {
        if (await isCreated(subject, view)) totals.views++;
        else views = views.filter((each) => each !== view);
      }
      const existing = views.filter((view) => view.phase <= phase);
      for (const writes of drawTransactions(random)) await subject.write(writes).then(recordCommit);
      if (phase === 1)
        for (const { name, text } of [views[0]!, random.pick(existing.slice(1))]) await subject.replace(name, text);
      if (phase === seed % PHASES.length) await subject.crash();
      for (const { name, text } of existing) {
        const expected = commits.at(-1)![name]!;
        const difference = await judge(subject, name, expected);
        if (difference) return `${name} after phase ${phase}: ${text}\n    ${difference}`;
        totals.comparisons++;
        totals.rows += expected.length;
      }
      if (phase === 1) await subject.migrate?.(promisedViews(existing, subject.unmarkedTables));
    }
    const sightings = await subject.sightings(promisedViews(views, subject.unmarkedTables));
    totals.states += sightings.length;
    return anomalyOf(sightings, commits);
  } catch (error) {
    return (error as Error).stack;
  } finally {
    await subject.close();
  }
}

async function hunt(seeds: readonly number[], names: RegExp, database: Database): Promise<void> {
  const fails = (seed: number, Tested: typeof InMemory) =>
    runSeed(seed, database, new Tested(database, new SeededRandom(-seed)));
  const load = createRequire(__filename);
  for (const mutant of viewMutants.filter(({ name }) => names.test(name))) {
    const bundle = await bundleMutant(mutant, join(__dirname, "in-memory.ts"));
    delete load.cache[bundle];
    const faulty = load(bundle) as { InMemory: typeof InMemory };
    rmSync(bundle);
    let found: number | undefined;
    for (const seed of seeds) if (found === undefined && (await fails(seed, faulty.InMemory))) found = seed;
    if (found === undefined) process.exitCode = 1;
    else if (await fails(found, InMemory)) throw new Error(`seed ${found} fails without a mutant`);
    console.log(found === undefined ? `SURVIVED ${mutant.name}` : `caught ${mutant.name}, seed ${found}`);
  }
}

export async function runViews({ seeds, usesServers, isTpch, mutants }: ViewOptions): Promise<void> {
  if (findPostgres() === undefined) return console.log("SKIPPED: PostgreSQL is not installed.");
  const postgres = await PostgresServer.start({ jit: "off" });
  const database = await postgres.connect();
  try {
    if (isTpch) return await runTpch(database);
    if (mutants) return await hunt(seeds, mutants, database);
    if (!usesServers && !(await checkExactTypes(database))) process.exitCode = 1;
    let failed = 0;
    for (const seed of seeds) {
      const failure = await runSeed(
        seed,
        database,
        usesServers ? new OnServers(postgres, seed) : new InMemory(database, new SeededRandom(-seed)),
      );
      if (failure === undefined) continue;
      console.log(`npm run verify -- sql-model --views ${usesServers ? "--servers " : ""}--seed ${seed}\n  ${failure}`);
      failed++;
      process.exitCode = 1;
    }
    console.log(
      `${seeds.length} seeds, ${totals.views} views and ${totals.tooLarge} with too many steps, ${totals.comparisons} equal results with ${totals.rows} rows, ${totals.states} states of commits, ${failed} failed`,
    );
  } finally {
    await database.end();
    await postgres.stop();
  }
}
