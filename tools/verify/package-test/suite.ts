// Installs the package into empty projects, as a user would, and uses it there.
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { argumentsOf, check, includesLong, isBrief, temporaryFolder } from "../../support/suites";
import { declareGuide } from "../test-cluster/in-project";
import { bundledClient, bundledTestkit, openTelemetry } from "./bundles";
import {
  type Check,
  commands,
  connect,
  jest,
  lateModules,
  olderTypes,
  processes,
  programs,
  serdes,
  sql,
  size,
  speed,
  types,
  vitest,
} from "./checks";
import { endAll, type Place, run } from "./command";
import { pipelineExample, serviceExamples } from "./examples";
import { toolchain, withBun, withNpm, withPnpm } from "./installers";
import { readme } from "./readme";
import { runtimes } from "./runtimes";
import { compileStreamsExamples, ordersExample, testDriver, wordCountExample } from "./streams";
import { testingGuide } from "./testing-guide";

const help = `Packs this repository, installs it into empty projects, and uses it there: the command, the client from programs of both module
systems, the declarations, and a cluster in a test.

  npm run verify -- package [options]

  --brief        the tarball only
  --git LIST     only these installations from git: npm, pnpm, bun, and clone for npm ci in a clone
  --keep         keep the projects, and print where they are
`;

const { values } = argumentsOf(help, {
  git: { type: "string" },
  keep: { type: "boolean", default: false },
});

const root = join(__dirname, "../../..");
const work = mkdtempSync(join(tmpdir(), "moldau-package-"));
const here: Place = { folder: work };
/** What a user's tests need. */
const testTools = ["@types/node@26", "jest@30", "kafkajs@2", "typescript@6", "vitest@5"];

/** Installs a package as the only one of a project, then runs the checks there. */
function inProject(name: string, install: () => Check, checks: Check[]): void {
  describe(name, () => {
    const place = { folder: join(work, name.toLowerCase().replace(/\W+/g, "-")) };
    beforeAll(async () => {
      mkdirSync(place.folder);
      writeFileSync(join(place.folder, "package.json"), "{}\n");
      console.log(`${name}: ${(await install().run(place)) ?? "installed"}`);
      cpSync(join(__dirname, "project"), place.folder, { recursive: true });
      cpSync(join(root, "docs/examples"), join(place.folder, "examples"), { recursive: true });
      for (const kind of ["cts", "mts"]) cpSync(join(place.folder, "typed.ts"), join(place.folder, `typed.${kind}`));
    });
    for (const each of checks) check(each.what, () => each.run(place));
  });
}

function fromTarball(): void {
  beforeAll(async () => {
    await run({ folder: root }, "npm", ["pack", "--pack-destination", work]);
    writeFileSync(join(work, "package.json"), "{}\n");
    await run(here, "npm", ["install", ...testTools]);
  });
  const install = () =>
    withNpm(
      join(
        work,
        readdirSync(work).find((name) => name.endsWith(".tgz"))!,
      ),
    );

  const all = [
    size,
    lateModules,
    commands,
    programs,
    serdes,
    sql,
    connect,
    types,
    jest,
    vitest,
    testingGuide,
    bundledClient,
    bundledTestkit,
    speed,
    serviceExamples,
    compileStreamsExamples,
    wordCountExample({ judgesTime: !isBrief }),
    ordersExample,
  ];
  if (!isBrief) all.push(testDriver, pipelineExample, processes, olderTypes);
  inProject("Node", install, [...all, openTelemetry]);
  // The test tools in the folder above would hide a step that the README omits.
  describe("a new project", () => {
    const place = { folder: temporaryFolder("new-project") };
    beforeAll(async () => {
      await run(place, "npm", ["init", "--yes"]);
      await install().run(place);
    });
    check(readme.what, () => readme.run(place));
    if (includesLong) describe("test-cluster", () => declareGuide(() => join(place.folder, "node_modules")));
  });
  if (includesLong) inProject("other runtimes", install, runtimes);
}

function fromGit(): void {
  const clone = join(work, "clone");
  beforeAll(() => run(here, "git", ["clone", "--quiet", root, clone]));
  const url = `git+${pathToFileURL(clone).href}`;
  const uses = [commands, programs];
  const installations: Record<string, () => void> = {
    npm: () => inProject("with npm", () => withNpm(url), [size, ...uses]),
    pnpm: () => inProject("with pnpm", () => withPnpm(url), uses),
    bun: () => inProject("with Bun", () => withBun(url), uses),
    clone: () => describe("as a clone", () => check(toolchain.what, () => toolchain.run({ folder: clone }))),
  };
  for (const name of values.git?.split(",") ?? Object.keys(installations)) {
    if (!Object.hasOwn(installations, name))
      throw new Error(`--git ${name}: choose from ${Object.keys(installations).join(", ")}`);
    installations[name]!();
  }
}

if (values.git === undefined) describe("the tarball", fromTarball);
if (values.git !== undefined || !isBrief) describe("the git URL", fromGit);

process.once("exit", () => {
  endAll();
  if (values.keep) console.log(`The projects are in ${work}`);
  else rmSync(work, { recursive: true, force: true });
});
