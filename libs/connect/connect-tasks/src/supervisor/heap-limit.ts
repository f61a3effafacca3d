import { clearHeapLimit } from "@moldau/threads";

/**
 * Makes V8 apply a limit to the heaps of new threads, and returns the limit that holds.
 * The option `--max-old-space-size` takes precedence over a thread's `resourceLimits` (Heap::ConfigureHeap). A lower value therefore
 * stays in force. A higher one is cleared, which does not affect the heaps that exist.
 */
export function applyHeapLimit(
  limitMb: number,
  options = [process.env.NODE_OPTIONS ?? "", ...process.execArgv],
): number {
  const processMb = Number([...options.join(" ").matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1] ?? 0);
  if (processMb > limitMb) clearHeapLimit();
  return Math.min(limitMb, processMb || Infinity);
}
