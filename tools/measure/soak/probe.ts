// Runs inside the watched server, and answers each message with its memory. It forces no garbage collection: that would free the very
// memory whose growth is to be seen.
import { constants, PerformanceObserver } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import { isMainThread } from "node:worker_threads";

/** Unit: bytes, except for `cpuMs`. */
export interface Probed {
  /** V8's spaces, with their garbage and their free room. */
  heap: number;
  /** What the last full collection left of the heap, and of the memory outside it (buffers). */
  collectedHeap: number;
  external: number;
  cpuMs: number;
}

if (isMainThread) {
  let collected = getHeapStatistics();
  let external = collected.external_memory;
  new PerformanceObserver((list) => {
    const kinds = list.getEntries().map((entry) => (entry as { detail?: { kind: number } }).detail?.kind);
    const now = getHeapStatistics();
    if (kinds.includes(constants.NODE_PERFORMANCE_GC_MAJOR)) [collected, external] = [now, Infinity];
    // Buffers are freed a moment after the collection that found them dead.
    external = Math.min(external, now.external_memory);
  }).observe({ entryTypes: ["gc"] });

  process.on("message", () => {
    const { user, system } = process.cpuUsage();
    const probed: Probed = {
      heap: getHeapStatistics().total_physical_size,
      collectedHeap: collected.used_heap_size,
      external,
      cpuMs: (user + system) / 1000,
    };
    process.send!(probed);
  });
  process.on("disconnect", () => process.kill(process.pid, "SIGTERM"));
}
