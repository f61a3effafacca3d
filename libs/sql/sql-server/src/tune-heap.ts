import { setFlagsFromString } from "node:v8";

/** How much the heap may grow between two full garbage collections. V8's own choice is up to 300. */
const HEAP_GROWTH_PERCENT = 50;

/**
 * For a process that runs a server. With many queries, records wait long enough to reach the old generation, and V8's
 * defaults then let garbage take several times the memory of the live objects.
 */
export function tuneHeap(): void {
  setFlagsFromString(`--heap-growing-percent=${HEAP_GROWTH_PERCENT}`);
  setFlagsFromString("--no-allocation-site-pretenuring");
}
