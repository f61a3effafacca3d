// npm run verify -- streams-comparison: compares moldau/streams with Kafka Streams. README.md describes the options.
import { parseArgs } from "node:util";
import { compareSeeds, explainSeed, withJavaDriver, writeGolden } from "./comparison/run-comparison";
import { checkContinuation } from "./continuation/run-continuation";
import { prepareJava } from "./java-programs";

const SEEDS = 2400;
const SEEDS_BRIEF = 100;

function positiveInteger(option: string, text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${option} needs a positive integer, not "${text}".`);
  return Number(text);
}

async function main(): Promise<boolean> {
  const { values } = parseArgs({
    options: {
      seeds: { type: "string" },
      seed: { type: "string" },
      brief: { type: "boolean" },
      continuation: { type: "boolean" },
      tenant: { type: "boolean" },
      "write-golden": { type: "boolean" },
    },
  });
  const { brief, seed, seeds } = values;
  const count = seeds === undefined ? (brief ? SEEDS_BRIEF : SEEDS) : positiveInteger("seeds", seeds);
  const java = prepareJava();
  if (typeof java === "string") {
    console.log(`SKIPPED: ${java}`);
    return true;
  }
  if (values.continuation || values.tenant) return checkContinuation(java, { inTenant: values.tenant === true });
  if (values["write-golden"]) return withJavaDriver(java, writeGolden);
  if (seed !== undefined) return withJavaDriver(java, (driver) => explainSeed(driver, positiveInteger("seed", seed)));
  const agrees = await withJavaDriver(java, (driver) => compareSeeds(driver, count, { brief }));
  return brief || seeds !== undefined ? agrees : (await checkContinuation(java)) && agrees;
}

main().then(
  (passed) => process.exit(passed ? 0 : 1),
  (error: unknown) => {
    console.error(error);
    process.exit(1);
  },
);
