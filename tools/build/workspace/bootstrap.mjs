// Runs `npm start`, `npm test` and most other scripts: installs and builds only if necessary. It needs no package, since it must run
// in a fresh clone.
//   node tools/build/workspace/bootstrap.mjs start|programs|bundle|build|test|test:long|verify|generate|run [arguments]
// `start` and `programs` omit the test and lint tools. `programs` and `bundle` only install and build.
import "../../../apps/cli/bin/require-node.cjs";
import { spawn, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { choose, generators, suites } from "./commands.mjs";
import { ensureInstalled } from "./install.mjs";
import { longSpecs, meansWholeRun, withoutLongSpecs } from "./long-specs.cjs";
import { readPackages, root } from "./packages.mjs";

function run(command, args, options = {}) {
  const result = spawnSync(command, args, { cwd: root, stdio: "inherit", ...options });
  if (result.status !== 0) process.exit(result.status ?? 1);
}

/** When the newest source in a folder was changed, in ms. */
export function newestSource(dir, newest = 0) {
  for (const entry of readdirSync(dir, { withFileTypes: true })) {
    if (entry.name === "dist" || entry.name === "node_modules" || entry.name === "testdata") continue;
    const path = join(dir, entry.name);
    if (entry.isDirectory()) newest = newestSource(path, newest);
    else if (/\.(tsx?|json|css|html|svg)$/.test(entry.name)) newest = Math.max(newest, statSync(path).mtimeMs);
  }
  return newest;
}

/** Apps that are programs; each becomes one bundle, without third-party packages. */
export const programs = [
  "controller",
  "broker",
  "coordinator",
  "gateway",
  "standalone",
  "cli",
  "registry",
  "rest",
  "sql",
  "connect",
  "kafka-image",
];
export const bundleOf = (app) => join(root, "apps", app, "dist", `${app}.cjs`);

/** Bundles the programs if any source is newer than the bundles. Source maps would triple their size, so they are optional. */
function ensureBuilt({ sourceMaps = false } = {}) {
  const stamp = join(root, "apps/cli/dist/.bundled");
  const newest = Math.max(newestSource(join(root, "libs")), newestSource(join(root, "apps")));
  if (!existsSync(stamp)) console.error("Building the programs …");
  else if (statSync(stamp).mtimeMs > newest && (!sourceMaps || readFileSync(stamp, "utf8") === "maps")) return;
  const external = readPackages().flatMap(({ dependencies }) =>
    dependencies.filter((name) => !name.startsWith("@moldau/")),
  );
  const { buildSync } = createRequire(join(root, "package.json"))("esbuild");
  const read = (name) => JSON.parse(readFileSync(join(root, "tools/build/workspace", name), "utf8"));
  buildSync({
    ...read("console-bundles.json").browser,
    absWorkingDir: root,
    outdir: "libs/services/console/dist/console",
  });
  const { folders, threads } = read("late-bundles.json");
  const late = Object.keys(folders);
  const lateBundleOf = (name) => `${folders[name]}/dist/${name}.cjs`;
  const toLate = Object.fromEntries(late.map((name) => [`@moldau/${name}`, `../../../${lateBundleOf(name)}`]));
  const threadBundles = Object.entries(threads).flatMap(([name, { source, startedBy }]) =>
    startedBy.map((folder) => [source, `${folder}/dist/${name}.cjs`]),
  );
  // The testkit's child processes need the files beside the standalone program.
  const testkit = ["libs/testing/testkit/src/index.ts", "apps/standalone/dist/testkit.cjs"];
  // `moldau test-cluster` loads that bundle instead of containing the roles again.
  const testCluster = ["apps/test-cluster/src/main.ts", relative(root, bundleOf("test-cluster"))];
  const toTestkit = { ...toLate, "@moldau/testkit": "../../standalone/dist/testkit.cjs" };
  // Bundles of one build share the parsing of their sources.
  const builds = [
    [late.map((name) => [`${folders[name]}/src/index.ts`, lateBundleOf(name)])],
    [[...programs.map((app) => [`apps/${app}/src/main.ts`, relative(root, bundleOf(app))]), testkit], toLate],
    [threadBundles],
    // A native import() would first scan the whole bundle for its exports.
    [[testCluster], toTestkit, { "dynamic-import": false }],
  ];
  for (const [bundles, alias, supported] of builds) {
    buildSync({
      absWorkingDir: root,
      entryPoints: bundles.map(([source, file]) => ({ in: source, out: file.replace(/\.cjs$/, "") })),
      outdir: root,
      outExtension: { ".js": ".cjs" },
      bundle: true,
      platform: "node",
      target: "node26",
      format: "cjs",
      conditions: ["@moldau/source"],
      alias,
      supported,
      external: [...external, "*/testkit.cjs", ...late.map((name) => `*/${name}.cjs`)],
      sourcemap: sourceMaps,
      logLevel: "warning",
    });
  }
  mkdirSync(dirname(stamp), { recursive: true });
  writeFileSync(stamp, sourceMaps ? "maps" : "");
}

function tsc(...args) {
  run(process.execPath, [join(root, "tools/build/workspace/tsc.mjs"), ...args]);
}

function jest(args) {
  // Specs download nothing, and additional CA certificates cost each start of Node 0.2 s.
  delete process.env.NODE_EXTRA_CA_CERTS;
  run(process.execPath, [join(root, "node_modules/jest/bin/jest.js"), ...args]);
}

const FROM_SOURCES = ["--conditions=@moldau/source", "--import", "tsx"];

/** Runs a file of `tools` that needs the bundles, and exits with its status. */
function runTool(args) {
  // The measuring tools attribute CPU profiles to the sources.
  ensureBuilt({ sourceMaps: args[0].startsWith("tools/measure/") });
  const child = spawn(process.execPath, [...FROM_SOURCES, ...args], { cwd: root, stdio: "inherit" });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill("SIGTERM"));
  child.on("exit", (code, signal) => process.exit(signal ? 1 : (code ?? 1)));
}

async function main([command, ...args]) {
  // A list or a misspelled name needs no installation.
  let chosen;
  if (command === "verify") chosen = choose(command, suites, args[0]);
  if (command === "generate" && args.length > 0) chosen = choose(command, generators, args[0]);
  process.chdir(root);
  await ensureInstalled({ toolchain: command !== "start" && command !== "programs" });
  switch (command) {
    case "start":
      ensureBuilt();
      process.argv.splice(1, process.argv.length - 1, bundleOf("standalone"), "up", ...args);
      await import(pathToFileURL(bundleOf("standalone")).href);
      return;
    case "test":
      ensureBuilt();
      if (!meansWholeRun(args)) return jest(args);
      // The first project has all code for Node. A build of each package would check it a second time.
      tsc("tsconfig.spec.json", "libs/services/console-ui");
      return jest([...args, ...withoutLongSpecs]);
    case "test:long":
      ensureBuilt();
      return jest([...longSpecs, ...args]);
    case "programs":
    case "bundle":
      ensureBuilt();
      return;
    case "build":
      tsc();
      ensureBuilt({ sourceMaps: true });
      return;
    case "run":
      return runTool(args);
    case "verify":
      return runTool([...chosen.run, ...args.slice(1)]);
    case "generate":
      // A generator must run while its outdated output cannot be bundled.
      for (const generator of chosen ? [chosen] : Object.values(Object.values(generators)[0]))
        run(process.execPath, [...FROM_SOURCES, ...generator.run, ...args.slice(1)]);
      return;
    default:
      console.error(`bootstrap.mjs: unknown command ${command}; the top of this file lists the commands`);
      process.exit(2);
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await main(process.argv.slice(2));
