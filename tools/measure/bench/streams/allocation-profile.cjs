// Loaded into the measured application. SIGUSR2 starts to sample allocations, including those that the garbage collector frees, and the
// next SIGUSR2 writes the functions that have allocated most to CPU_PROFILE_DIR/<pid>.allocations.
"use strict";
const { Session } = require("node:inspector");
const { renameSync, writeFileSync } = require("node:fs");
const { basename, join } = require("node:path");

const FUNCTIONS = 25;

function summaryOf(head) {
  const bytes = new Map();
  const visit = ({ callFrame: { functionName, url, lineNumber }, selfSize, children }, caller) => {
    const own = `${functionName || "(anonymous)"} ${basename(url)}:${lineNumber + 1}`;
    const name = url === "" ? `${functionName} in ${caller}` : own;
    bytes.set(name, (bytes.get(name) ?? 0) + selfSize);
    for (const child of children) visit(child, name);
  };
  visit(head, "");
  const total = [...bytes.values()].reduce((sum, each) => sum + each, 0);
  const top = [...bytes].sort((a, b) => b[1] - a[1]).slice(0, FUNCTIONS);
  const lines = top.map(([name, size]) => `${((100 * size) / total).toFixed(1).padStart(5)}%  ${name}`);
  return [`${Math.round(total / 1e6)} MB were allocated on the heap:`, ...lines].join("\n");
}

let session;
process.on("SIGUSR2", () => {
  if (session === undefined) {
    session = new Session();
    session.connect();
    const freed = { includeObjectsCollectedByMinorGC: true, includeObjectsCollectedByMajorGC: true };
    session.post("HeapProfiler.startSampling", { samplingInterval: 16_384, ...freed });
    return;
  }
  session.post("HeapProfiler.stopSampling", (_, { profile }) => {
    const path = join(process.env.CPU_PROFILE_DIR, `${process.pid}.allocations`);
    writeFileSync(`${path}.part`, summaryOf(profile.head));
    renameSync(`${path}.part`, path);
  });
});
