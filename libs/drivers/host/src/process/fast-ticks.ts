import { executionAsyncResource } from "node:async_hooks";

const kept: object[] = [];

/**
 * Keeps `process.nextTick` fast, which Node's streams call several times for each request. It builds an object with computed keys. If no
 * such object is alive during a few full collections, V8 forgets their shape, takes the next one for a second shape, and from then on
 * builds them by its slow path, in four times the time. One object that stays alive prevents that.
 */
export function keepTicksFast(): void {
  process.nextTick(() => kept.push(executionAsyncResource()));
}
