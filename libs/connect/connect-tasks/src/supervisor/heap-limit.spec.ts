import { once } from "node:events";
import { setFlagsFromString } from "node:v8";
import { Worker } from "node:worker_threads";
import { applyHeapLimit } from "./heap-limit";

async function heapMbOfThread(): Promise<number> {
  const code =
    'require("node:worker_threads").parentPort.postMessage(require("node:v8").getHeapStatistics().heap_size_limit)';
  const resourceLimits = { maxOldGenerationSizeMb: 64, maxYoungGenerationSizeMb: 24 };
  const [bytes] = (await once(new Worker(code, { eval: true, resourceLimits, execArgv: [] }), "message")) as [number];
  return bytes / 2 ** 20;
}

test("a thread's limit holds in a process with a larger --max-old-space-size", async () => {
  const option = "--max-old-space-size=2048";
  setFlagsFromString(option);
  expect(applyHeapLimit(64, [option])).toBe(64);
  expect(await heapMbOfThread()).toBeLessThan(256);
});

test("a smaller limit of the process holds, and the last option counts", () => {
  expect(applyHeapLimit(512, ["--max-old-space-size=900", "--max_old_space_size=128"])).toBe(128);
  expect(applyHeapLimit(512, [""])).toBe(512);
});
