// `npm run verify -- releases`: checks that the programs and the data of the last release work with this checkout.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { findPostgres } from "../../support/connect/postgres-server";
import { check, describeUnless, temporaryFolder } from "../../support/suites";
import { type Comparison, unexplained } from "./comparison";
import explanations from "./explained.json";
import { GENERATED_KINDS, GeneratedInputs, isGenerated } from "./inputs/generated-inputs";
import { compareLiveData } from "./live-data";
import { checkoutTree, lacksRelease, LAST_RELEASE, releaseTree, root } from "./releases";

const KINDS = ["live-data", ...GENERATED_KINDS] as const;
type Kind = (typeof KINDS)[number];
const KINDS_WITH_POSTGRES: readonly Kind[] = ["views", "copies"];

function positive(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError("It must be a positive whole number.");
  return Number(text);
}

const options = new Command("npm run verify -- releases")
  .description("Checks that the programs and the data of the last release work with this checkout.")
  .addOption(new Option("--only <kinds...>", "what to compare").choices(KINDS).default(KINDS))
  .option("--seed <number>", "the first seed of the generated inputs", positive, 1)
  .option("--seeds <count>", "the number of seeds", positive, 1)
  .option("--patience <seconds>", "how long results may differ while none of them changes", positive, 120)
  .option("--verbose", "print the generated inputs that the release rejects", false)
  .option("--brief", "two rounds, a few generated inputs and one tutorial", false)
  .addHelpText(
    "after",
    "\nExamples:\n  npm run verify -- releases\n  npm run verify -- releases --only copies views --seeds 5",
  )
  .parse()
  .opts<{ only: Kind[]; seed: number; seeds: number; patience: number; verbose: boolean; brief: boolean }>();

function judge({ checked, breaks, rejected = [] }: Comparison, kind: Kind, flags: readonly string[] = []): string {
  const changelog = readFileSync(join(root, "CHANGELOG.md"), "utf8");
  const broken = unexplained(breaks, { kind, explanations, changelog });
  if (options.verbose) for (const line of rejected) console.log(`  rejected by the release: ${line}`);
  const command = ["npm run verify -- releases --only", kind, ...(options.brief ? ["--brief"] : []), ...flags];
  assert(
    broken.length === 0,
    `${command.join(" ")}\n${broken.length} differences in ${checked} checks:\n${broken.join("\n")}`,
  );
  assert(checked > 0, "Nothing was compared.");
  const omitted = rejected.length > 0 ? `; the release rejects ${rejected.length} inputs` : "";
  return `${kind}: ${checked} checked, ${breaks.length} explained, 0 broken${omitted}`;
}

describeUnless(lacksRelease())(LAST_RELEASE, () => {
  const scratch = temporaryFolder("releases");
  const sides = () => ({ release: releaseTree(), candidate: checkoutTree(), scratch });
  const skipped = options.only.filter((kind) => KINDS_WITH_POSTGRES.includes(kind) && !findPostgres());
  for (const kind of skipped) check(kind, () => Promise.resolve(`SKIPPED ${kind}: PostgreSQL is not installed`));
  if (options.only.includes("live-data"))
    check("live-data", async () => judge(await compareLiveData(sides()), "live-data"));

  const generatedKinds = options.only.filter((kind) => !skipped.includes(kind)).filter(isGenerated);
  for (let seed = options.seed; seed < options.seed + options.seeds; seed++) {
    const run = { seed, isBrief: options.brief, patienceMs: 1000 * options.patience };
    let inputs: GeneratedInputs | undefined;
    for (const kind of generatedKinds)
      check(`${kind}, seed ${seed}`, async () => {
        inputs ??= new GeneratedInputs({ ...run, ...sides() }, generatedKinds);
        return judge(await inputs.compare(kind), kind, ["--seed", `${seed}`]);
      });
  }
});
