#!/usr/bin/env node
// The `moldau` command. The commands that run a cluster or inspect its files are in the standalone program, and test-cluster
// is a program of its own. All other commands are Kafka clients, in the cli program. They are separate bundles, so that each starts fast.
"use strict";
require("./require-node.cjs");
const { spawnSync } = require("node:child_process");
const { existsSync } = require("node:fs");
const { enableCompileCache } = require("node:module");
const { basename, dirname, join } = require("node:path");

const root = join(__dirname, "..", "..", "..");
// Started through a link with the name of a Kafka tool, it is that tool: ln -s "$(which moldau)" kafka-topics
const called = basename(process.argv[1]);
if (called.startsWith("kafka-")) process.argv.splice(2, 0, called);
const local = ["up", "status", "down"];
const server = [
  ...local,
  "server",
  "init",
  "cert",
  "import",
  "log",
  "bucket",
  "recover-quorum",
  "kafka-dump-log",
  "kafka-storage",
];
const programOf = new Map([...server.map((name) => [name, "standalone"]), ["test-cluster", "test-cluster"]]);
// The cli program does not know the options of the other programs.
if (process.argv[2] === "help" && programOf.has(process.argv[3])) {
  process.argv.splice(2, 1);
  process.argv.push("--help");
}
const command = process.argv[2];
// Shell completion calls `moldau __complete -- WORDS`, and the flags are defined where the command is.
const completesLocal = command === "__complete" && local.includes(process.argv[4]) && process.argv.length > 5;
const program = completesLocal ? "standalone" : (programOf.get(command) ?? "cli");
// A checkout has its own bundles, and builds them if necessary. An installed package has all its bundles in one folder.
const bootstrap = join(root, "tools", "build", "workspace", "bootstrap.mjs");
const isCheckout = existsSync(bootstrap) && basename(dirname(root)) !== "node_modules";
const bundle = join(root, ...(isCheckout ? ["apps", program, "dist"] : ["dist"]), `${program}.cjs`);
// In a checkout, DuckDB is installed with the test tools, which `npm start` omits.
const lacksDuckDb = isCheckout && command === "query" && !existsSync(join(root, "node_modules", "@duckdb"));
if (!existsSync(bundle) || lacksDuckDb) {
  if (!isCheckout) {
    console.error(
      'moldau: the package is not built, because the package manager did not run its "prepare" script.\n' +
        'With Bun, run "bun pm trust moldau". Otherwise, install it again with scripts allowed, or from a tarball.',
    );
    process.exit(1);
  }
  const build = spawnSync(process.execPath, [bootstrap, lacksDuckDb ? "bundle" : "programs"], {
    stdio: ["ignore", 2, 2],
  });
  if (build.status !== 0) process.exit(build.status ?? 1);
}
// A program starts a third faster when its code was compiled before. The cache lies with the program, because whoever can
// write it can change what runs.
if (!isCheckout) enableCompileCache(join(root, "dist", ".cache"));
require(bundle);
