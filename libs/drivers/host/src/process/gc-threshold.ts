import { PerformanceObserver } from "node:perf_hooks";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { resourceLimits } from "./resource-limits";

/** How much memory, buffers included, may be allocated between two full garbage collections. Larger values are no faster. */
export const GC_THRESHOLD_BYTES = 64 * 1024 * 1024;

/**
 * Makes V8 run full garbage collections less often. V8 counts the memory of buffers against a limit that it derives from the size
 * of the heap alone: a process with a heap of 12 MB that moves 64 KB buffers, nearly all dead a millisecond later, has a full
 * collection after every 6 to 20 MB of them. That costs a third of its processor time when producing and half when fetching. This
 * raises the limit to `GC_THRESHOLD_BYTES`. Collections of the young generation do not change, nor does V8's own limit of 64 MB
 * of new buffers. A heap that is itself larger than the threshold is left to V8. Under a low memory limit, the threshold is an
 * eighth of that limit.
 *
 * The flag is relative to the heap that remained after a collection and is read at each full one, so it is adjusted as the heap
 * changes. The command line's `--initial-old-space-size` has the same effect, but cannot be set by a running program, or in
 * NODE_OPTIONS.
 */
export function raiseGcThreshold(): void {
  const thresholdBytes = Math.min(GC_THRESHOLD_BYTES, resourceLimits().memoryBytes / 8);
  let percent = -1;
  const follow = (): void => {
    const wanted = heapGrowingPercent(getHeapStatistics().used_heap_size, thresholdBytes);
    // Ignores small changes.
    if (percent >= 0 && Math.abs(wanted - percent) * 10 < percent) return;
    percent = wanted;
    setFlagsFromString(`--heap-growing-percent=${percent}`);
  };
  follow();
  new PerformanceObserver(follow).observe({ entryTypes: ["gc"] });
}

/** How much a heap of this size may grow before a full collection, in percent of its size; 0 leaves it to V8. */
export function heapGrowingPercent(usedBytes: number, thresholdBytes = GC_THRESHOLD_BYTES): number {
  return usedBytes >= thresholdBytes ? 0 : Math.round((100 * thresholdBytes) / Math.max(usedBytes, 1024 * 1024));
}
