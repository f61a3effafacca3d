// Takes the place of the global timers and clocks in the package's libraries. A cluster and its clients talk over real
// sockets, so they need real time, also in a test that has fake timers.

// This module is injected into all others, so an import would be circular.
const timers = process.getBuiltinModule("node:timers");
const realPerformance = process.getBuiltinModule("node:perf_hooks").performance;

/**
 * `object[name]` as it is without fake timers, which a setup file may have installed before this module is loaded. Jest
 * and Vitest use @sinonjs/fake-timers, whose replacements have a `clock` that keeps the original as `_name`.
 */
function original<O, K extends keyof O & string>(object: O, name: K): O[K] {
  const { clock } = object[name] as { clock?: Record<string, O[K] | undefined> };
  return clock?.[`_${name}`] ?? object[name];
}

const realSetTimeout = original(timers, "setTimeout");
const realClearTimeout = original(timers, "clearTimeout");
const realSetInterval = original(timers, "setInterval");
const realClearInterval = original(timers, "clearInterval");
const realSetImmediate = original(timers, "setImmediate");
const realClearImmediate = original(timers, "clearImmediate");
const realQueueMicrotask = original(globalThis, "queueMicrotask");
const RealDate = original(globalThis, "Date");
const realNextTick = original(process, "nextTick");
const realHrtime = original(process, "hrtime");

export {
  RealDate as Date,
  realClearImmediate as clearImmediate,
  realClearInterval as clearInterval,
  realClearTimeout as clearTimeout,
  realHrtime as "process.hrtime",
  realNextTick as "process.nextTick",
  realPerformance as performance,
  realQueueMicrotask as queueMicrotask,
  realSetImmediate as setImmediate,
  realSetInterval as setInterval,
  realSetTimeout as setTimeout,
};
