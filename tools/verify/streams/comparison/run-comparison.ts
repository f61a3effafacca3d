import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type JavaPrograms, javaVersion } from "../java-programs";
import { generateScenario } from "../scenario/generate";
import type { Result, Scenario } from "../scenario/scenario";
import { compare, type Difference, digestOf } from "./compare";
import { Coverage } from "./coverage";
import { JavaDriver } from "./java-driver";
import { runScenario } from "./own-driver";
import { withNetSessionChanges } from "./session-changelogs";
import { shrink } from "./shrink";
import { findRetractions } from "./stale-join-rows";
import { withCompactableVersions } from "./versioned-changelogs";

/** The later seeds have rare cases: cached final results, and an expired window that is still cached. */
const GOLDEN_SEEDS = [...Array.from({ length: 150 }, (_, index) => index + 1), 411, 471, 989, 1105];

/** Java's stores in memory are fast, but they do not always behave like RocksDB, which is its default and therefore decides. */
export async function judge(java: JavaDriver, scenario: Scenario) {
  const actual = runScenario(scenario);
  let expected = withCompactableVersions(await java.run(scenario), scenario);
  const needsRocksDb = scenario.storage === "memory" && compare(expected, actual) !== undefined;
  if (needsRocksDb) expected = withCompactableVersions(await java.run({ ...scenario, storage: "disk" }), scenario);
  return { expected, needsRocksDb, ...explain(expected, actual, scenario) };
}

/** README.md gives the reasons for these differences. */
function explain(
  java: Result,
  moldau: Result,
  scenario: Scenario,
): { difference?: Difference | undefined; exception?: string } {
  if (!compare(java, moldau)) return {};
  const [expected, actual] = [withNetSessionChanges(java, scenario), withNetSessionChanges(moldau, scenario)];
  const difference = compare(expected, actual);
  if (!difference) return { exception: "changelog records of sessions that no commit contains" };
  const found = findRetractions(expected, actual, scenario);
  if (!found) return { difference };
  return {
    difference: compare(found.omit(expected), found.omit(actual)),
    exception: `${found.isJavaStale ? "a stale row in Java's" : "an additional response in a"} foreign-key join`,
  };
}

/** Returns whether all seeds agree. */
export async function compareSeeds(java: JavaDriver, count: number, { brief = false }): Promise<boolean> {
  const coverage = new Coverage();
  const javaFailures = new Map<string, number[]>();
  const exceptions = new Map<string, number[]>();
  const tally = { complete: 0, rejected: 0, different: 0, rocksDbOnly: 0, records: 0 };
  for (let seed = 1; seed <= count; seed++) {
    const scenario = generateScenario(seed);
    const { expected, needsRocksDb, difference, exception } = await judge(java, scenario);
    if (needsRocksDb && !difference && !exception) tally.rocksDbOnly++;
    const { error } = expected;
    coverage.add(scenario, expected);
    tally.records += Object.values(expected.topics).flat().length;
    if (difference) {
      tally.different++;
      console.log(`DIFFERENT seed ${seed}: ${difference.subject}`);
    } else if (exception) exceptions.set(exception, [...(exceptions.get(exception) ?? []), seed]);
    else if (!error) tally.complete++;
    else if (error.event < 0) tally.rejected++;
    else javaFailures.set(error.message, [...(javaFailures.get(error.message) ?? []), seed]);
  }
  if (!brief) coverage.print();
  console.log(`${count} topologies against Kafka Streams ${javaVersion}, ${tally.records} records:`);
  console.log(`  ${tally.complete} equal, ${tally.rejected} rejected by both, ${tally.different} different`);
  for (const [exception, seeds] of exceptions) {
    console.log(`  ${seeds.length} equal apart from ${exception} (first: seed ${seeds[0]})`);
  }
  for (const [message, seeds] of javaFailures) {
    console.log(`  ${seeds.length} equal until Java fails (first: seed ${seeds[0]}) with ${message}`);
  }
  console.log(`  ${tally.rocksDbOnly} agree with Java's RocksDB stores, from which its in-memory stores differ`);
  if (tally.different > 0) console.log("To see a difference: npm run verify -- streams-comparison --seed N");
  return tally.different === 0;
}

/** Prints the smallest part of a seed's scenario that differs. Returns whether the seed agrees. */
export async function explainSeed(java: JavaDriver, seed: number): Promise<boolean> {
  const differenceOf = async (scenario: Scenario) => (await judge(java, scenario)).difference;
  if (!(await differenceOf(generateScenario(seed)))) {
    console.log(`Seed ${seed} agrees.`);
    return true;
  }
  const scenario = await shrink(generateScenario(seed), async (each) => (await differenceOf(each)) !== undefined);
  const difference = (await differenceOf(scenario))!;
  console.log(`Seed ${seed} differs in ${difference.subject}.`);
  for (const step of scenario.steps) console.log(`  ${JSON.stringify(step)}`);
  scenario.events.forEach((event, index) =>
    console.log(`  event ${index}: ${Object.values(event).map(String).join(" ")}`),
  );
  console.log(["Java:", ...difference.java].join("\n  "));
  console.log(["Moldau:", ...difference.moldau].join("\n  "));
  return false;
}

export async function writeGolden(java: JavaDriver): Promise<boolean> {
  const digests: Record<number, string> = {};
  for (const seed of GOLDEN_SEEDS) {
    const { expected } = await judge(java, generateScenario(seed));
    if (!expected.error) digests[seed] = digestOf(expected);
  }
  writeFileSync(join(__dirname, "testdata/java-digests.json"), `${JSON.stringify(digests, null, 2)}\n`);
  return true;
}

export async function withJavaDriver<T>(programs: JavaPrograms, use: (java: JavaDriver) => Promise<T>): Promise<T> {
  const java = new JavaDriver(programs);
  return use(java).finally(() => java.close());
}
