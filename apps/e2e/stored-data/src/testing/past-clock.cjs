// Sets the clock of a recording back by five years. Each fixture is then old from its first day, so a spec that passes today
// does not begin to fail when a retention or an expiry ends.
"use strict";
const SHIFT_MS = 5 * 365 * 86_400_000;
const realNow = Date.now;
const now = () => realNow() - SHIFT_MS;

Date.now = now;
globalThis.Date = new Proxy(Date, {
  construct: (target, args, newTarget) => Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
});
Object.defineProperty(performance, "timeOrigin", { value: performance.timeOrigin - SHIFT_MS });
