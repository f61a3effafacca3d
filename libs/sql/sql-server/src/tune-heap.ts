import { setHeapGrowth } from "@moldau/threads";

/** How much the heap may grow between two full garbage collections. */
const HEAP_GROWTH_PERCENT = { usual: 50, building: 100 };

/** Undefined in a process that only embeds a server, whose flags are not ours to set. */
let growthPercent: number | undefined;

/**
 * Limits the growth of the heap in a process that runs a server. With many queries, records wait long enough to reach the old generation, and V8's
 * defaults then let garbage take several times the memory of the live objects.
 */
export function tuneHeap(): void {
  setHeapGrowth((growthPercent = HEAP_GROWTH_PERCENT.usual));
}

/** While views are built in memory, the heap grows by rows that stay, so a full collection marks much and frees little. */
export function noteBuilding(isBuilding: boolean): void {
  const percent = HEAP_GROWTH_PERCENT[isBuilding ? "building" : "usual"];
  if (growthPercent !== undefined && growthPercent !== percent) setHeapGrowth((growthPercent = percent));
}
