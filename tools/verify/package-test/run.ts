// Installs the package into empty projects, as a user would, and uses it there.
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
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
import { nestExample, nestPackages, serviceExamples } from "./examples";
import { toolchain, withBun, withNpm, withPnpm } from "./installers";
import { compileStreamsExamples, ordersExample, testDriver, wordCountExample } from "./streams";
import { testingGuide } from "./testing-guide";

const help = `Packs this repository, installs it into empty projects, and uses it there: the command, the client from programs of both module
systems, the declarations, and a cluster in a test.

  npm run package-test -- [options]

  --brief        the tarball only, with this Node only
  --node LIST    versions of Node (default: 20,22,24,26)
  --git LIST     only these installations from git: npm, pnpm, bun, and clone for npm ci in a clone
  --keep         keep the projects, and print where they are
`;

const { values } = parseArgs({
  options: {
    brief: { type: "boolean", default: false },
    node: { type: "string", default: "20,22,24,26" },
    git: { type: "string" },
    keep: { type: "boolean", default: false },
    help: { type: "boolean", short: "h", default: false },
  },
});
if (values.help) {
  console.log(help);
  process.exit(0);
}

const root = join(__dirname, "../../..");
const work = mkdtempSync(join(tmpdir(), "moldau-package-"));
const here: Place = { folder: work, node: process.execPath };
const ownVersion = process.versions.node.split(".")[0]!;
/** What a user's tests need. Vitest 3 is the last one for Node 20. */
const testTools = ["@types/node@20", "jest@30", "kafkajs@2", "typescript@6", "vitest@3"];
const counts = { passed: 0, failed: 0, skipped: 0 };

async function report(where: string, what: string, attempt: () => Promise<string | void>): Promise<boolean> {
  const began = performance.now();
  try {
    const said = await attempt();
    const seconds = ((performance.now() - began) / 1000).toFixed(1);
    console.log(`ok       ${where}: ${what}${said ? `: ${said}` : ""} (${seconds} s)`);
    counts.passed++;
    return true;
  } catch (error) {
    console.log(`FAILED   ${where}: ${what}: ${(error as Error).message}`);
    counts.failed++;
    return false;
  }
}

/** Installs a package as the only one of a project, then runs the checks there. */
async function inProject(where: string, name: string, node: string, install: Check, checks: Check[]): Promise<void> {
  const place: Place = { folder: join(work, name), node };
  mkdirSync(place.folder);
  writeFileSync(join(place.folder, "package.json"), "{}\n");
  if (!(await report(where, install.what, () => install.run(place)))) return;
  cpSync(join(__dirname, "project"), place.folder, { recursive: true });
  cpSync(join(root, "docs/examples"), join(place.folder, "examples"), { recursive: true });
  for (const kind of ["cts", "mts"]) cpSync(join(place.folder, "typed.ts"), join(place.folder, `typed.${kind}`));
  for (const check of checks) await report(where, check.what, () => check.run(place));
}

/** The path of this version's `node`, from the packages that hold Node's binaries; undefined if it cannot be had. */
async function nodeOf(version: string): Promise<string | undefined> {
  if (version === ownVersion) return process.execPath;
  const system = process.platform === "win32" ? "win" : process.platform;
  const name = `node-${system}-${process.arch}`;
  const folder = join(work, `node-${version}`);
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), "{}\n");
  try {
    await run({ ...here, folder }, "npm", ["install", `${name}@${version}`]);
    const node = join(folder, "node_modules", name, "bin", process.platform === "win32" ? "node.exe" : "node");
    await run({ ...here, folder }, node, ["--version"]);
    return node;
  } catch (error) {
    console.log(`SKIPPED  Node ${version}: ${(error as Error).message.split("\n")[0]}`);
    counts.skipped++;
    return undefined;
  }
}

async function fromTarball(): Promise<void> {
  const isPacked = await report("repository", "npm pack", async () => {
    await run({ ...here, folder: root }, "npm", ["pack", "--pack-destination", work]);
  });
  const tarball = readdirSync(work).find((name) => name.endsWith(".tgz"));
  if (!isPacked || tarball === undefined) return;
  writeFileSync(join(work, "package.json"), "{}\n");
  await run(here, "npm", ["install", ...testTools, ...(values.brief ? [] : nestPackages)]);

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
  ];
  const once = [
    speed,
    serviceExamples,
    compileStreamsExamples,
    wordCountExample({ judgesTime: !values.brief }),
    ordersExample,
  ];
  if (!values.brief) once.push(testDriver, nestExample, processes, olderTypes);
  for (const version of values.brief ? [ownVersion] : values.node.split(",")) {
    const node = await nodeOf(version);
    if (node === undefined) continue;
    const checks = version === ownVersion ? [...all, ...once, openTelemetry] : all;
    await inProject(`tarball, Node ${version}`, `tarball-${version}`, node, withNpm(join(work, tarball)), checks);
  }
}

async function fromGit(): Promise<void> {
  const clone = join(work, "clone");
  await run(here, "git", ["clone", "--quiet", root, clone]);
  const url = `git+${pathToFileURL(clone).href}`;
  const uses = [commands, programs];
  const attempts: Record<string, (name: string) => Promise<unknown>> = {
    npm: (name) => inProject("git URL, npm", name, here.node, withNpm(url), [size, ...uses]),
    pnpm: (name) => inProject("git URL, pnpm", name, here.node, withPnpm(url), uses),
    bun: (name) => inProject("git URL, Bun", name, here.node, withBun(url), uses),
    clone: () => report("clone", toolchain.what, () => toolchain.run({ ...here, folder: clone })),
  };
  for (const name of values.git?.split(",") ?? Object.keys(attempts)) {
    if (!Object.hasOwn(attempts, name))
      throw new Error(`--git ${name}: choose from ${Object.keys(attempts).join(", ")}`);
    await attempts[name]!(`git-${name}`);
  }
}

async function main(): Promise<void> {
  if (values.git === undefined) await fromTarball();
  if (values.git !== undefined || !values.brief) await fromGit();
}

function cleanUp(): void {
  endAll();
  if (values.keep) console.log(`The projects are in ${work}`);
  else rmSync(work, { recursive: true, force: true });
}

for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.on(signal, () => {
    cleanUp();
    process.exit(1);
  });
}
void main()
  .catch((error: unknown) => {
    console.error(error);
    counts.failed++;
  })
  .finally(() => {
    cleanUp();
    console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
    process.exitCode = counts.failed > 0 ? 1 : 0;
  });
