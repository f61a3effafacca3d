import { setHeapGrowth } from "@moldau/threads";

/** How much the heap may grow between two full garbage collections. */
const HEAP_GROWTH_PERCENT = 50;

/**
 * Limits the growth of the heap in a process that runs a server. With many queries, records wait long enough to reach the old generation, and V8's
 * defaults then let garbage take several times the memory of the live objects.
 */
export function tuneHeap(): void {
  setHeapGrowth(HEAP_GROWTH_PERCENT);
}
