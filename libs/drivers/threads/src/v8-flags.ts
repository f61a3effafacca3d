// Every flag of V8 that Moldau sets at run time; a lint rule rejects such calls in other files. A flag applies to all threads of the
// process. V8 reports a flag that it does not know on standard error and keeps its default, and `v8-flags.spec.ts` then fails.
import { setFlagsFromString } from "node:v8";

/**
 * Makes V8 allocate every object in the young generation. Otherwise, once most objects from one place in the code have survived a
 * collection, as requests and records do while they wait, it allocates the later ones as old. Each then keeps its strings and buffers
 * alive until the next full collection, which makes the collections of the young generation slower.
 */
export function allocateYoung(): void {
  setFlagsFromString("--no-allocation-site-pretenuring");
}

/** Sets how much the heap may grow between two full collections, in percent of what the last one left. V8's own choice is up to 300. */
export function setHeapGrowth(percent: number): void {
  setFlagsFromString(`--heap-growing-percent=${percent}`);
}

/** Clears `--max-old-space-size`, which would take precedence over the `resourceLimits` of new threads. Existing heaps keep their limit. */
export function clearHeapLimit(): void {
  setFlagsFromString("--max-old-space-size=0");
}
