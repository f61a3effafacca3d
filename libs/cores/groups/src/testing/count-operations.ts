// Measures work exactly, unlike CPU time. It slows down the whole process for good, so it runs in a process of its own.
import { Session } from "node:inspector";

type Method = (this: ArrayLike<unknown>, ...args: unknown[]) => unknown;

/**
 * Counts the functions and blocks that run, and the elements that built-in methods visit.
 * @param prepare returns the work to count. V8 counts blocks only in functions that have not run before this call.
 */
export function countOperations(prepare: () => () => void): number {
  const session = new Session();
  session.connect();
  session.post("Profiler.enable");
  session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
  const work = prepare();
  let operations = 0;
  watchBuiltIns((elements) => (operations += elements));
  // This resets V8's counters. A session with its own thread responds synchronously.
  session.post("Profiler.takePreciseCoverage");
  operations = 0;
  work();
  let total = operations;
  session.post("Profiler.takePreciseCoverage", (_error, { result }) => {
    for (const { count } of result.flatMap(({ functions }) => functions).flatMap(({ ranges }) => ranges))
      total += count;
  });
  return total;
}

/** Methods with a callback are not listed, because V8 counts its calls. Iterators also serve spreads and copies of sets and maps. */
function watchBuiltIns(visit: (elements: number) => void): void {
  const watch = (prototype: unknown, names: string[], cost: (self: ArrayLike<unknown>, result: unknown) => number) => {
    const methods = prototype as Record<string, Method | undefined>;
    for (const name of names) {
      const original = methods[name];
      if (original === undefined) continue;
      methods[name] = function (...args) {
        const result = original.apply(this, args);
        visit(cost(this, result));
        return result;
      };
    }
  };
  const scans = "includes indexOf lastIndexOf join fill reverse sort splice shift unshift".split(" ");
  const copies = "slice concat flat with toReversed toSorted toSpliced".split(" ");
  for (const prototype of [Array.prototype, Object.getPrototypeOf(Int32Array.prototype) as unknown]) {
    watch(prototype, scans, (self) => self.length);
    watch(prototype, copies, (_self, result) => (result as unknown[]).length);
  }
  for (const collection of [[], new Set(), new Map()])
    watch(Object.getPrototypeOf(collection.values()), ["next"], () => 1);
}
