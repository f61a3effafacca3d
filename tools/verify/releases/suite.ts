// `npm run verify -- releases`: checks that what worked with a release still works with this checkout.
import assert from "node:assert/strict";
import { Command, InvalidArgumentError, Option } from "commander";
import { findPostgres } from "../../support/connect/postgres-server";
import { check, describeUnless, temporaryFolder } from "../../support/suites";
import { Behavior } from "./behavior";
import { compareNames, type Comparison, type Explanation, formerEnvironment, isExplained } from "./comparison";
import { compareCompiled, compilePrograms } from "./compiled-programs";
import { compareConfigKeys } from "./config-keys";
import explained from "./explained.json";
import { compareExportedTypes } from "./exported-types";
import { flagsOf } from "./flags";
import { GENERATED_KINDS, GeneratedInputs, type GeneratedKind, isGenerated } from "./inputs/generated-inputs";
import { runReleasedJdbcChecks } from "./released-jdbc-checks";
import { runClientSpecs, runProductSpecs } from "./released-specs";
import { checkoutTree, entryOf, hasCommit, releases, releaseTree, type Tree } from "./releases";
import { observeCluster } from "./running-cluster";
import { compareSerializedValues } from "./serialized-values";

const kinds = [
  "types",
  "compiles",
  "flags",
  "keys",
  "routes",
  "metrics",
  "values",
  "specs",
  "connect-specs",
  "query-specs",
  "jdbc",
  "programs",
  ...GENERATED_KINDS,
] as const;
const KINDS_WITH_DEFAULTS: readonly Kind[] = ["jdbc", "programs"];
/** These load the packages of this checkout by name, so they cannot test another commit. */
const KINDS_OF_CHECKOUT: readonly Kind[] = ["specs", "connect-specs", "query-specs", "jdbc"];
const KINDS_WITH_POSTGRES: readonly Kind[] = ["jdbc", "views", "copies"];
type Kind = (typeof kinds)[number];
/** The first release that has such specs. Generators are taken from 0.5 on. */
const FIRST_MINORS: Partial<Record<Kind, number>> = {
  "connect-specs": 3,
  "query-specs": 4,
  jdbc: 4,
  ...Object.fromEntries(GENERATED_KINDS.map((kind) => [kind, 5])),
};
type Check = (release: Tree, minor: number) => Comparison | Promise<Comparison>;

function positive(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError("It must be a positive whole number.");
  return Number(text);
}

function commit(text: string): string {
  if (!/^[\da-f]{7,40}$/.test(text) || !hasCommit(text))
    throw new InvalidArgumentError("It must be the hash of a commit of this clone.");
  return text;
}

const options = new Command("npm run verify -- releases")
  .description("Checks that programs, scripts and dashboards written against a release work with this checkout.")
  .addOption(new Option("--release <commits...>", "the releases to compare with").choices(releases).default(releases))
  .addOption(new Option("--only <kinds...>", "what to compare").choices(kinds).default(kinds))
  .option(
    "--candidate <commit>",
    `test this commit instead of the checkout, except for ${KINDS_OF_CHECKOUT.join(", ")}`,
    commit,
  )
  .option("--seed <number>", "the first seed of the generated inputs", positive, 1)
  .option("--seeds <count>", "the number of seeds", positive, 1)
  .option("--patience <seconds>", "how long results may differ while none of them changes", positive, 120)
  .option("--verbose", "print the generated inputs that the release rejects", false)
  .option(
    "--brief",
    "run only the main specs and a few generated inputs, and for earlier releases only what their defaults affect",
    false,
  )
  .addHelpText(
    "after",
    "\nExamples:\n  npm run verify -- releases\n  npm run verify -- releases --release 211cb3f --only types flags" +
      "\n  npm run verify -- releases --release a71ac45a --candidate be2f55d8 --only copies views --seeds 5",
  )
  .parse()
  .opts<{
    release: string[];
    only: Kind[];
    candidate?: string;
    seed: number;
    seeds: number;
    patience: number;
    verbose: boolean;
    brief: boolean;
  }>();

/** The last release has passed all checks against its predecessors, so a brief run repeats only those that their defaults affect. */
const isReduced = (minor: number): boolean => options.brief && minor < releases.length;

function checksOf(current: Tree, scratch: string): Record<Exclude<Kind, GeneratedKind>, Check> {
  const flags = onceForEachTree(flagsOf);
  const served = onceForEachTree(observeCluster);
  const compiled = onceForEachTree((tree) => compilePrograms(tree, scratch));
  const behavior = new Behavior(current, scratch);
  afterAll(() => behavior.close());
  const modulesOf = (release: Tree) =>
    ["client", "serdes", "testkit", "streams", "connect"].flatMap((name) => {
      const released = entryOf(release, name);
      return released ? [{ name: `moldau/${name}`, released, current: entryOf(current, name)! }] : [];
    });
  const { brief } = options;
  const specsOf =
    (folders: RegExp): Check =>
    (release, minor) =>
      runProductSpecs(folders, { release, current, scratch, brief, env: formerEnvironment(minor) });
  return {
    types: (release) => compareExportedTypes(modulesOf(release)),
    compiles: (release) => compareCompiled({ released: compiled(release), current: compiled(current) }),
    programs: (release, minor) => behavior.compare(release, minor, isReduced(minor)),
    flags: async (release) => compareNames(await flags(release), await flags(current)),
    keys: (release) => compareConfigKeys(release, current),
    routes: async (release) => compareNames((await served(release)).routes, (await served(current)).routes),
    async metrics(release) {
      const released = (await served(release)).metrics;
      const seen = [...(await served(current)).metrics];
      // A few series exist only after an event that a short run may lack.
      for (let run = 1; run < 4 && compareNames(released, seen).breaks.length > 0; run++) {
        seen.push(...(await observeCluster(current)).metrics);
      }
      return compareNames(released, seen);
    },
    values: (release) =>
      compareSerializedValues({ released: entryOf(release, "serdes")!, current: entryOf(current, "serdes")! }, scratch),
    specs: (release) => runClientSpecs({ release, current, scratch, brief }),
    "connect-specs": specsOf(/^(apps\/(connect-e2e|e2e\/connect)|libs\/connectors\/.*)$/),
    // The spec of the library replaces internal interfaces with fakes, which no program depends on.
    "query-specs": specsOf(/^apps\/(query-e2e|e2e\/query)$/),
    jdbc: (release, minor) => runReleasedJdbcChecks(release, scratch, formerEnvironment(minor)),
  };
}

function onceForEachTree<T>(read: (tree: Tree) => T): (tree: Tree) => T {
  const results = new Map<Tree, T>();
  return (tree) => results.get(tree) ?? results.set(tree, read(tree)).get(tree)!;
}

function isSelected(kind: Kind, minor: number): boolean {
  if (minor < (FIRST_MINORS[kind] ?? 1)) return false;
  if (options.candidate !== undefined && KINDS_OF_CHECKOUT.includes(kind)) return false;
  if (options.brief && (kind === "query-specs" || kind === "code-blocks")) return false;
  return !isReduced(minor) || KINDS_WITH_DEFAULTS.includes(kind);
}

function judge(
  { checked, breaks, rejected = [] }: Comparison,
  { release, kind, flags = [] }: { release: string; kind: Kind; flags?: string[] },
): string {
  const reasons = (explained as Explanation[]).filter((each) => each.release === release && each.kind === kind);
  const unexplained = breaks.filter((line) => !isExplained(line, reasons));
  if (options.verbose) for (const line of rejected) console.log(`  rejected by the release: ${line}`);
  const given = [
    ...(options.candidate ? ["--candidate", options.candidate] : []),
    ...(options.brief ? ["--brief"] : []),
  ];
  const command = ["npm run verify -- releases --release", release, "--only", kind, ...given, ...flags].join(" ");
  assert(
    unexplained.length === 0,
    `${command}\n${unexplained.length} differences in ${checked} checks:\n${unexplained.join("\n")}`,
  );
  assert(checked > 0, "Nothing was compared.");
  const omitted = rejected.length > 0 ? `; the release rejects ${rejected.length} inputs` : "";
  return `${release} ${kind}: ${checked} checked, ${breaks.length} explained, 0 broken${omitted}`;
}

const scratch = temporaryFolder("releases");
const trees = new Map<string, Tree>();
const treeOf = (commit: string): Tree =>
  trees.get(commit) ?? trees.set(commit, releaseTree(commit, scratch)).get(commit)!;
const candidate = options.candidate === undefined ? checkoutTree() : treeOf(options.candidate);
const checks = checksOf(candidate, scratch);
for (const release of options.release) {
  describeUnless(!hasCommit(release) && "this clone has no such commit; run git fetch --unshallow")(release, () => {
    const minor = releases.indexOf(release) + 1;
    const selected = options.only.filter((kind) => isSelected(kind, minor));
    const skipped = selected.filter((kind) => KINDS_WITH_POSTGRES.includes(kind) && !findPostgres());
    const runnable = selected.filter((kind) => !skipped.includes(kind));
    for (const kind of skipped)
      check(kind, () => Promise.resolve(`SKIPPED ${release} ${kind}: PostgreSQL is not installed`));
    for (const kind of runnable.filter((each) => !isGenerated(each)))
      check(kind, async () => {
        if (kind === "values" && entryOf(treeOf(release), "serdes") === undefined)
          return "This release has no serializers.";
        return judge(await checks[kind](treeOf(release), minor), { release, kind });
      });
    const generatedKinds = runnable.filter(isGenerated);
    for (let seed = options.seed; seed < options.seed + options.seeds; seed++) {
      const run = { candidate, minor, seed, scratch, isBrief: options.brief, patienceMs: 1000 * options.patience };
      let inputs: GeneratedInputs | undefined;
      for (const kind of generatedKinds)
        check(`${kind}, seed ${seed}`, async () => {
          inputs ??= new GeneratedInputs({ ...run, release: treeOf(release) }, generatedKinds);
          return judge(await inputs.compare(kind), { release, kind, flags: ["--seed", `${seed}`] });
        });
    }
  });
}
