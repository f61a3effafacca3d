// Takes the place of node:timers/promises in the package's libraries. Vitest's fake timers replace that module's
// functions, but not those of its scheduler.
import type { TimerOptions } from "node:timers";
import { scheduler } from "node:timers/promises";

export async function setTimeout<T>(delayMs?: number, value?: T, options?: TimerOptions): Promise<T | undefined> {
  await scheduler.wait(delayMs ?? 1, options);
  return value;
}

export async function setImmediate<T>(value?: T): Promise<T | undefined> {
  await scheduler.yield();
  return value;
}
