// Two habits of V8 that are costly in a server, where nearly all objects live as long as a request.
import { executionAsyncResource } from "node:async_hooks";
import { setFlagsFromString } from "node:v8";

const kept: object[] = [];

/**
 * Makes V8 allocate every object in the young generation. Otherwise, once most objects from one place in the code have survived a
 * collection, as during a pause of the disk, it allocates the later ones as old. Each then keeps its whole request alive until the
 * next full collection, and collections of the young generation take two to three times as long.
 */
export function allocateYoung(): void {
  setFlagsFromString("--no-allocation-site-pretenuring");
}

/**
 * Keeps `process.nextTick` fast, which Node's streams call several times for each request. It builds an object with computed keys. If no
 * such object is alive during a few full collections, V8 forgets their shape, takes the next one for a second shape, and from then on
 * builds them by its slow path, in four times the time. One object that stays alive prevents that.
 */
export function keepTicksFast(): void {
  process.nextTick(() => kept.push(executionAsyncResource()));
}
