// `npm run verify -- releases`: checks that what worked with a release still works with this checkout.
import assert from "node:assert/strict";
import { Command, Option } from "commander";
import { check, describeUnless, temporaryFolder } from "../../support/suites";
import { Behavior } from "./behavior";
import { compareNames, type Comparison, type Explanation, isExplained } from "./comparison";
import { compareCompiled, compilePrograms } from "./compiled-programs";
import { compareConfigKeys } from "./config-keys";
import explained from "./explained.json";
import { compareExportedTypes } from "./exported-types";
import { flagsOf } from "./flags";
import { runReleasedSpecs } from "./released-specs";
import { checkoutTree, entryOf, hasCommit, releases, releaseTree, type Tree } from "./releases";
import { observeCluster } from "./running-cluster";
import { compareSerializedValues } from "./serialized-values";

const kinds = ["types", "compiles", "flags", "keys", "routes", "metrics", "values", "specs", "programs"] as const;
type Kind = (typeof kinds)[number];
type Check = (release: Tree, minor: number) => Comparison | Promise<Comparison>;

const options = new Command("npm run verify -- releases")
  .description("Checks that programs, scripts and dashboards written against a release work with this checkout.")
  .addOption(new Option("--release <commits...>", "the releases to compare with").choices(releases).default(releases))
  .addOption(new Option("--only <kinds...>", "what to compare").choices(kinds).default(kinds))
  .option("--brief", "run only the main specs of the client", false)
  .addHelpText(
    "after",
    "\nExamples:\n  npm run verify -- releases\n  npm run verify -- releases --release 211cb3f --only types flags",
  )
  .parse()
  .opts<{ release: string[]; only: Kind[]; brief: boolean }>();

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
  return {
    types: (release) => compareExportedTypes(modulesOf(release)),
    compiles: (release) => compareCompiled({ released: compiled(release), current: compiled(current) }),
    programs: (release, minor) => behavior.compare(release, minor),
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
    specs: (release) => runReleasedSpecs(release, current, scratch, options.brief),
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
    for (const kind of options.only) {
      check(kind, async () => {
        if (kind === "values" && entryOf(tree, "serdes") === undefined) return "This release has no serializers.";
        const { checked, breaks } = await checks[kind](tree, releases.indexOf(release) + 1);
        const reasons = (explained as Explanation[]).filter((each) => each.release === release && each.kind === kind);
        const unexplained = breaks.filter((line) => !isExplained(line, reasons));
        assert(unexplained.length === 0, `${unexplained.length} of ${checked} are broken:\n${unexplained.join("\n")}`);
        assert(checked > 0, "Nothing was compared.");
        return `${release} ${kind}: ${checked} checked, ${breaks.length} explained, 0 broken`;
      });
    }
  });
}
