import { once } from "node:events";
import { join } from "node:path";
import { startThread } from "./start-thread";

it("runs a program from its source, also in threads that start together", async () => {
  const program = { bundle: "doubling-thread", source: join(__dirname, "testing/doubling-thread.ts") };
  const results = [1, 2].map((workerData) => once(startThread(program, { workerData }), "message"));
  expect(await Promise.all(results)).toEqual([[2], [4]]);
});

it("runs a text within its limits", async () => {
  const code = "const t = require('node:worker_threads'); t.parentPort.postMessage(t.resourceLimits);";
  const resourceLimits = { maxOldGenerationSizeMb: 77 };
  expect(await once(startThread({ code }, { resourceLimits }), "message")).toMatchObject([resourceLimits]);
});
