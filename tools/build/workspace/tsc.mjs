// Runs TypeScript 7's compiler, installed under an alias. It is 5 times faster than version 6, which the lint rules need for its
// API.
import { spawnSync } from "node:child_process";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";

const manifest = createRequire(import.meta.url).resolve("typescript7/package.json");
const args = process.argv.slice(2);
const run = spawnSync(
  process.execPath,
  [join(dirname(manifest), "bin/tsc"), ...(args[0]?.startsWith("-") ? [] : ["-b"]), ...args],
  {
    stdio: "inherit",
    // The compiler takes its directory from PWD, which can contain a symbolic link, but resolves packages to their real paths.
    // It would then read a file under two names, and treat each class in it as two types.
    env: { ...process.env, PWD: process.cwd() },
  },
);
process.exit(run.status ?? 1);
