import { parseArgs } from "node:util";
import * as client from "@moldau/client";
import * as kafkajs from "@moldau/kafkajs";
import { load } from "../releases/load";
import { releaseTree } from "../releases/releases";
import type { Library } from "./member";
import { drawPlan, drawUpgrade } from "./plan";
import { type Libraries, runPlan } from "./run-plan";

const HELP = `Compares what a consumer group receives with what was committed, under random events and in virtual time.

  npm run verify -- client-model                        200 seeds
  npm run verify -- client-model --from 500 --seeds 50
  npm run verify -- client-model --upgrade              members of the last release are replaced halfway
  npm run verify -- client-model --release              all members have the last release's library
  npm run verify -- client-model --seed 17              one seed with its log`;

const text = { type: "string" } as const;
const flag = { type: "boolean" } as const;
const { values } = parseArgs({
  options: { from: text, seeds: text, seed: text, upgrade: flag, release: flag, help: flag },
});

function librariesOf(): Libraries {
  const current = { client, kafkajs };
  if (!values.upgrade && !values.release) return { first: current, upgraded: current };
  const source = 'export * as client from "@moldau/client"; export * as kafkajs from "@moldau/kafkajs";';
  const first = load<Library>(releaseTree(), source);
  if (values.release) return { first, upgraded: first };
  // The manual of that release recommends these options.
  return { first, firstOptions: { offsetReset: "earliest", isolation: "read_committed" }, upgraded: current };
}

async function main(): Promise<number> {
  const { seed, from = seed ?? "1", seeds = seed ? "1" : "200" } = values;
  if (values.help || ![from, seeds].every((each) => /^[1-9]\d*$/.test(each))) {
    console.log(HELP);
    return values.help ? 0 : 2;
  }
  const libraries = librariesOf();
  const flags = (["upgrade", "release"] as const).map((name) => (values[name] ? ` --${name}` : "")).join("");
  let failed = 0;
  for (let index = 0; index < Number(seeds); index++) {
    const plan = (values.upgrade ? drawUpgrade : drawPlan)(Number(from) + index);
    if (seed) console.log(JSON.stringify(plan));
    const violations = await runPlan(plan, libraries, seed ? console.log : () => {});
    if (violations.length === 0) continue;
    failed++;
    const firsts = Map.groupBy(violations, (line) => line.split(":")[0])
      .values()
      .map(([first]) => first);
    console.log([`npm run verify -- client-model --seed ${plan.seed}${flags} (${plan.style})`, ...firsts].join("\n  "));
  }
  console.log(`${seeds} seeds, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

void main().then((status) => (process.exitCode = status));
