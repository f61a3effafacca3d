import { constants, PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics, getHeapStatistics } from "node:v8";

const MIB = 1024 * 1024;
/** V8 includes the young generation in the limit that it reports. */
const YOUNG_BYTES_MAX = 192 * MIB;

/** The old generation of this process, which is what runs out. */
export interface Heap {
  readonly limitBytes: number;
  /** Returns the used bytes, including garbage. */
  usedBytes(): number;
  /** Calls `listener` after each full garbage collection. Returns a function that unsubscribes it. */
  afterFullCollection(listener: () => void): () => void;
}

export function processHeap(): Heap {
  return {
    limitBytes: oldGenerationLimit(),
    usedBytes: () =>
      getHeapSpaceStatistics().reduce(
        (sum, each) => (each.space_name.startsWith("new_") ? sum : sum + each.space_used_size),
        0,
      ),
    afterFullCollection(listener) {
      const observer = new PerformanceObserver((list) => {
        const details = list.getEntries().map((entry) => (entry as { detail?: { kind: number } }).detail);
        if (details.some((detail) => detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR)) listener();
      });
      observer.observe({ entryTypes: ["gc"] });
      return () => observer.disconnect();
    },
  };
}

function oldGenerationLimit(): number {
  const options = `${process.env.NODE_OPTIONS ?? ""} ${process.execArgv.join(" ")}`;
  const givenMib = Number([...options.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1]);
  const { heap_size_limit: bothBytes } = getHeapStatistics();
  return givenMib > 0 ? givenMib * MIB : Math.max(bothBytes - YOUNG_BYTES_MAX, bothBytes / 2);
}
