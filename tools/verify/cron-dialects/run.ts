// npm run verify -- cron-dialects: see README.md.
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { SeededRandom } from "@moldau/base";
import { occurrencesOf } from "../../../libs/sdk/client/src/schedules/occurrences";
import { readCron } from "../../../libs/sdk/client/src/schedules/read-cron";
import { drawExpression } from "./expressions";

const OCCURRENCES = 30;
/** Where the clocks change, a schedule follows crontab in every dialect. */
const ZONES = ["UTC", "UTC", "UTC", "UTC", "Asia/Kathmandu", "America/Phoenix"];
/** Quartz ends a century after the current year, and a rare date gets there. */
const END_MS = Date.parse("2100-01-01T00:00:00Z");
const EXAMPLES_MAX = 40;

interface Trial {
  readonly dialect: "quartz" | "spring";
  readonly timeZone: string;
  readonly afterMs: number;
  readonly cron: string;
}

/** The occurrences, or why the expression is rejected. */
type Outcome = number[] | string;

function ownOutcome({ cron, timeZone, afterMs }: Trial, dialect: Trial["dialect"] | undefined): Outcome {
  try {
    const next = occurrencesOf({ cron: readCron(cron, dialect), timeZone });
    const timesMs: number[] = [];
    for (let timeMs = afterMs; timesMs.length < OCCURRENCES && (timeMs = next(timeMs)) < END_MS;) timesMs.push(timeMs);
    return timesMs;
  } catch (error) {
    return (error as Error).message;
  }
}

function originalOutcomes(trials: readonly Trial[], jars: string): Outcome[] {
  const lines = trials.map(({ dialect, timeZone, afterMs, cron }) =>
    [dialect, timeZone, afterMs, OCCURRENCES, cron].join("\t"),
  );
  const options = ["-XX:TieredStopAtLevel=1", "-cp", join(jars, "*"), join(__dirname, "Originals.java")];
  const output = execFileSync("java", options, { input: lines.join("\n"), encoding: "utf8", maxBuffer: 2 ** 30 });
  const outcomes = output
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Outcome);
  return outcomes.map((outcome) =>
    typeof outcome === "string" ? outcome : outcome.filter((timeMs) => timeMs < END_MS),
  );
}

function verdictOf(trial: Trial, original: Outcome): { verdict: string; problem?: string } {
  const own = ownOutcome(trial, trial.dialect);
  if (typeof original === "string")
    return { verdict: typeof own === "string" ? "rejected by both" : "rejected only by the original" };
  if (typeof own === "string") {
    const isJustified = own.includes("Quartz ignores the step");
    return isJustified ? { verdict: "rejected for a step that Quartz ignores" } : { verdict: "WRONG", problem: own };
  }
  const unnamed = ownOutcome(trial, undefined);
  for (const [how, times] of [
    ["with its dialect", own],
    ["without a dialect", unnamed],
  ] as const) {
    if (typeof times === "string" || times.join() === original.join()) continue;
    const index = [...times, 0].findIndex((timeMs, i) => timeMs !== original[i]);
    const isoOf = (timeMs?: number) => (timeMs === undefined ? "nothing" : new Date(timeMs).toISOString());
    return { verdict: "WRONG", problem: `${how}, ${isoOf(times[index])} instead of ${isoOf(original[index])}` };
  }
  return {
    verdict: typeof unnamed === "string" ? "equal, and rejected without a dialect" : "equal, also without a dialect",
  };
}

/**
 * Quartz loses occurrences if it combines a day that has L or W with other days, or with several times of day. Such an expression is
 * compared in parts: its times of day, and the union of the dates that the original gives each of its days alone.
 */
function partsOf(trial: Trial): Trial[] {
  const [second, minute, hour, days, ...rest] = trial.cron.split(" ");
  if (trial.dialect !== "quartz" || !/[LW]/.test(days!)) return [];
  const dates = days!.split(",").map((day) => `0 0 0 ${day} ${rest.join(" ")}`);
  // Its result for such a day also depends on the time from which it searches.
  const afterMs = Date.parse("2026-01-01T00:00:00Z") - 1_000;
  return [`${second} ${minute} ${hour} * * ?`, ...dates].map((cron) => ({ ...trial, timeZone: "UTC", afterMs, cron }));
}

function isEqualInParts(trial: Trial, originals: ReadonlyMap<Trial, Outcome>, [times, ...days]: Trial[]): boolean {
  if (times === undefined) return false;
  const dates = new Set(days.flatMap((part) => originals.get(part) as number[]));
  const ownDates = ownOutcome({ ...times, cron: trial.cron.replace(/^(\S+ ){3}/, "0 0 0 ") }, trial.dialect);
  const expected = [...dates].sort((a, b) => a - b).slice(0, OCCURRENCES);
  return (
    String(ownOutcome(times, trial.dialect)) === String(originals.get(times)) && String(ownDates) === String(expected)
  );
}

async function main(): Promise<void> {
  const { values } = parseArgs({ options: { seed: { type: "string" }, count: { type: "string" } } });
  const { fetchJars } = await import("../../support/apache-kafka/maven.mjs");
  const jars = join(__dirname, "../../support/apache-kafka/.work/cron-dialects");
  const missing = spawnSync("java", ["-version"]).error ? "no Java" : fetchJars(join(__dirname, "pom.xml"), jars);
  if (missing !== undefined) return console.log(`SKIPPED cron-dialects: ${missing}`);

  const random = new SeededRandom(Number(values.seed ?? 1));
  for (const dialect of ["quartz", "spring"] as const) {
    const trials = Array.from({ length: Number(values.count ?? 3_000) }, () => ({
      dialect,
      timeZone: random.pick(ZONES),
      afterMs: Date.parse("2026-01-01T00:00:00Z") + 1_000 * random.below(100_000_000),
      cron: drawExpression(random, dialect),
    }));
    const parts = trials.map(partsOf);
    const all = [...trials, ...parts.flat()];
    const originals = new Map(originalOutcomes(all, jars).map((outcome, index) => [all[index]!, outcome]));
    const results = trials.map((trial, index) => {
      const result = verdictOf(trial, originals.get(trial)!);
      const isExplained = result.problem?.startsWith("with its") && isEqualInParts(trial, originals, parts[index]!);
      return { ...trial, ...(isExplained ? { verdict: "equal in parts", problem: undefined } : result) };
    });
    for (const [verdict, { length }] of Map.groupBy(results, (result) => result.verdict))
      console.log(`${dialect}: ${length} ${verdict}`);
    for (const { cron, timeZone, problem } of results.filter((each) => each.problem).slice(0, EXAMPLES_MAX)) {
      console.log(`  "${cron}" in ${timeZone}: ${problem}`);
      process.exitCode = 1;
    }
  }
}

void main();
