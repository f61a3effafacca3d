// npm run verify -- streams-model. The test runs as a bundle, in which the state directory is replaced by one in memory.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundleModel, bundleRelease } from "./bundle";

const directory = mkdtempSync(join(tmpdir(), "moldau-streams-model-"));
void bundleModel(directory)
  .then(async (program) => {
    if (process.argv.includes("--upgrade") || process.argv.includes("--release")) await bundleRelease(directory);
    process.exitCode =
      spawnSync(process.execPath, [program, ...process.argv.slice(2)], { stdio: "inherit" }).status ?? 1;
  })
  .finally(() => rmSync(directory, { recursive: true, force: true }));
