/**
 * Why code that has this `setTimeout` would hang; undefined if it is a real one. Jest's and Vitest's fakes have a
 * `clock`. The built package keeps the real timers (tools/build/package/runtime), so only code that runs from its sources sees fakes.
 */
export function fakeTimersProblem(setTimeout: object): string | undefined {
  if (!("clock" in setTimeout)) return undefined;
  return (
    "fake timers are installed, and Moldau's sources use the global timers; " +
    "use real timers, or import the built package (without the condition @moldau/source), which works under fake timers"
  );
}
