// glibc keeps the memory of each peak, so that a process creeps upwards although nothing leaks. Source: mallopt(3), malloc_trim(3).
// - Each thread has an arena, whose free end is returned only above a threshold. That rises with each large block, up to 64 MB.
// - Free pages between blocks in use are returned only on request.
import { createRequire } from "node:module";
import { performance } from "node:perf_hooks";
import type Koffi from "koffi";

const M_TRIM_THRESHOLD = -1;
const M_MMAP_THRESHOLD = -3;
/** What an arena may keep at its end. */
const KEPT_BYTES = 4 * 1024 * 1024;
/**
 * Setting either threshold stops glibc from adjusting both. Smaller blocks, such as all of `BufferPool`, are to be reused instead
 * of mapped each time.
 */
const MAPPED_BYTES = 8 * 1024 * 1024;
const EVERY_MS = 10_000;
/** A busy process would need the pages again at once, so it returns them only in every 30th round. */
const BUSY_SHARE = 0.5;
const BUSY_ROUNDS = 30;

/** Makes the allocator return free memory to the system, from ten seconds after the start on. Does nothing without glibc. */
export function returnFreeMemory(load: () => (() => void) | undefined = loadTrim): void {
  let trim: ReturnType<typeof load>;
  let before = performance.eventLoopUtilization();
  let rounds = 0;
  const timer = setInterval(() => {
    trim ??= load();
    if (trim === undefined) return clearInterval(timer);
    if (++rounds % BUSY_ROUNDS === 0 || performance.eventLoopUtilization(before).utilization < BUSY_SHARE) trim();
    before = performance.eventLoopUtilization();
  }, EVERY_MS).unref();
}

/** Fixes the thresholds, and returns the call that gives free pages back, on another thread. */
function loadTrim(): (() => void) | undefined {
  if (process.platform !== "linux") return undefined;
  try {
    const libc = (createRequire(__filename)("koffi") as typeof Koffi).load(null);
    const trim = libc.func("int malloc_trim(size_t pad)");
    const mallopt = libc.func("int mallopt(int parameter, int value)");
    mallopt(M_MMAP_THRESHOLD, MAPPED_BYTES);
    mallopt(M_TRIM_THRESHOLD, KEPT_BYTES);
    let isRunning = false;
    return () => {
      // A stalled disk can block all threads, and koffi throws when too many calls wait.
      if (!isRunning) trim.async(0, () => (isRunning = false));
      isRunning = true;
    };
  } catch {
    // Another C library, or no prebuilt koffi.
    return undefined;
  }
}
