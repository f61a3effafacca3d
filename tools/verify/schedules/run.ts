// npm run verify -- schedules
import { parseArgs } from "node:util";
import { Year } from "./year";

const HELP = `Runs schedules in ten time zones through rollouts, rollbacks, wrong clocks and kills, and compares their jobs with crontab's.

  npm run verify -- schedules                          a year, for two seeds
  npm run verify -- schedules --days 21 --seeds 20     the weeks in which the clocks change
  npm run verify -- schedules --from 7 --seeds 1 --log`;

const text = { type: "string" } as const;
const flag = { type: "boolean" } as const;
const { values } = parseArgs({
  options: { from: text, seeds: text, days: text, log: flag, help: flag },
});
const { from = "1", seeds = "2", days = "365" } = values;
if (values.help || ![from, seeds, days].every((each) => /^[1-9]\d*$/.test(each))) {
  console.log(HELP);
  process.exit(values.help ? 0 : 2);
}
const allSeeds = Array.from({ length: Number(seeds) }, (_, index) => Number(from) + index);

async function runYears(): Promise<void> {
  for (const seed of allSeeds) {
    const year = new Year({ seed, days: Number(days) }, values.log ? console.log : undefined);
    const { violations, jobs, events } = await year.run();
    console.log(`seed ${seed}: ${days} days, ${events} events, ${jobs} jobs, ${violations[0] ?? "equal"}`);
    if (violations.length === 0) continue;
    console.log(`  npm run verify -- schedules --from ${seed} --seeds 1 --days ${days} --log`);
    process.exitCode = 1;
  }
}

void runYears();
