// `npm run verify -- releases`: checks that what worked with a release still works with this checkout.
import assert from "node:assert/strict";
import { Command, Option } from "commander";
import { findPostgres } from "../../support/connect/postgres-server";
import { check, describeUnless, temporaryFolder } from "../../support/suites";
import { Behavior } from "./behavior";
import { compareNames, type Comparison, type Explanation, formerEnvironment, isExplained } from "./comparison";
import { compareCompiled, compilePrograms } from "./compiled-programs";
import { compareConfigKeys } from "./config-keys";
import explained from "./explained.json";
import { compareExportedTypes } from "./exported-types";
import { flagsOf } from "./flags";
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
] as const;
const KINDS_WITH_DEFAULTS: readonly Kind[] = ["jdbc", "programs"];
type Kind = (typeof kinds)[number];
/** The first release that has such specs. */
const FIRST_MINORS: Partial<Record<Kind, number>> = { "connect-specs": 3, "query-specs": 4, jdbc: 4 };
type Check = (release: Tree, minor: number) => Comparison | Promise<Comparison>;

const options = new Command("npm run verify -- releases")
  .description("Checks that programs, scripts and dashboards written against a release work with this checkout.")
  .addOption(new Option("--release <commits...>", "the releases to compare with").choices(releases).default(releases))
  .addOption(new Option("--only <kinds...>", "what to compare").choices(kinds).default(kinds))
  .option("--brief", "run only the main specs, and for earlier releases only what their defaults affect", false)
  .addHelpText(
    "after",
    "\nExamples:\n  npm run verify -- releases\n  npm run verify -- releases --release 211cb3f --only types flags",
  )
  .parse()
  .opts<{ release: string[]; only: Kind[]; brief: boolean }>();

/** The last release has passed all checks against its predecessors, so a brief run repeats only those that their defaults affect. */
const isReduced = (minor: number): boolean => options.brief && minor < releases.length;

function checksOf(current: Tree, scratch: string): Record<Kind, Check> {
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

const scratch = temporaryFolder("releases");
const checks = checksOf(checkoutTree(), scratch);
for (const release of options.release) {
  describeUnless(!hasCommit(release) && "this clone has no such commit; run git fetch --unshallow")(release, () => {
    let tree: Tree;
    beforeAll(() => void (tree = releaseTree(release, scratch)));
    const minor = releases.indexOf(release) + 1;
    for (const kind of options.only) {
      if (minor < (FIRST_MINORS[kind] ?? 1)) continue;
      if (options.brief && kind === "query-specs") continue;
      if (isReduced(minor) && !KINDS_WITH_DEFAULTS.includes(kind)) continue;
      check(kind, async () => {
        if (kind === "values" && entryOf(tree, "serdes") === undefined) return "This release has no serializers.";
        if (kind === "jdbc" && !findPostgres()) return `SKIPPED ${release} jdbc: PostgreSQL is not installed`;
        const { checked, breaks } = await checks[kind](tree, minor);
        const reasons = (explained as Explanation[]).filter((each) => each.release === release && each.kind === kind);
        const unexplained = breaks.filter((line) => !isExplained(line, reasons));
        assert(unexplained.length === 0, `${unexplained.length} of ${checked} are broken:\n${unexplained.join("\n")}`);
        assert(checked > 0, "Nothing was compared.");
        return `${release} ${kind}: ${checked} checked, ${breaks.length} explained, 0 broken`;
      });
    }
  });
}
