import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundleModel } from "./bundle";
import { drawPlan } from "./plan";

const directory = mkdtempSync(join(tmpdir(), "moldau-streams-model-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
let program: string;
beforeAll(async () => (program = await bundleModel(directory)), 180_000);

function run(from: number, seeds: number, ...flags: string[]): string {
  const args = [program, "--from", String(from), "--seeds", String(seeds), ...flags];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  return stdout + stderr;
}

it("the runtime gives the results of a batch computation", () => {
  expect(run(2, 4)).toMatch(/^4 seeds: 4 equal, 0 failed/);
}, 180_000);

it("with at-least-once, two lookups in one table find their rows after a rollback", () => {
  const seed = 558;
  expect(drawPlan(seed)).toMatchObject({ pipelines: [{ kind: "twoLookups" }], events: [{ kind: "rejectWrites" }] });
  expect(run(seed, 1, "--at-least-once")).toMatch(/^1 seeds: 1 equal, 0 failed/);
}, 180_000);

it("a stop during a sample of progress causes no warning", () => {
  expect(run(904, 1, "--at-least-once")).toMatch(/^1 seeds: 1 equal, 0 failed/);
}, 180_000);
