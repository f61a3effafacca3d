import { spawn } from "node:child_process";
import { once } from "node:events";
import { until } from "@moldau/e2e-support";
import { anonymousMb, PeakMemory } from "./memory";

(process.platform === "linux" ? test : test.skip)("the peak of a process outlasts the process", async () => {
  const child = spawn(process.execPath, ["-e", "globalThis.kept = Buffer.alloc(200e6, 1); process.stdin.resume()"]);
  const peak = new PeakMemory(child.pid!);
  try {
    await until("the buffer is counted", () => peak.mb > 200);
  } finally {
    child.stdin.end();
  }
  await once(child, "exit");
  expect(anonymousMb(child.pid!)).toBe(0);
  expect(peak.mb).toBeGreaterThan(200);
});
