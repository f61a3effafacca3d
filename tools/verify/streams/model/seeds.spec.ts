import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundleModel } from "./bundle";

const directory = mkdtempSync(join(tmpdir(), "moldau-streams-model-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

it("the runtime gives the results of a batch computation", async () => {
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [await bundleModel(directory), "--from", "2", "--seeds", "4"],
    { encoding: "utf8" },
  );
  expect(stdout + stderr).toMatch(/^4 seeds: 4 equal, 0 failed/);
}, 180_000);
