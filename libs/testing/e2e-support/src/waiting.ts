import { performance } from "node:perf_hooks";
import { setTimeout as delay } from "node:timers/promises";

export interface WaitOptions {
  /** Default: four minutes, or until shortly before the timeout of the running test. */
  readonly timeoutMs?: number;
  /** The pause between two attempts. Default: a twentieth of the time waited so far, from 2 to 250 ms. */
  readonly intervalMs?: number;
}

type Condition<T> = () => Promise<T | false | undefined> | T | false | undefined;

/** Ends only what hangs: a busy machine may be many times slower than an idle one. */
const TIMEOUT_MS = 240_000;

/** How long a wait may take if it is to fail with its own message, and not with Jest's "Exceeded timeout". */
export function defaultTimeoutMs(): number {
  // Set by the repository's Jest environment.
  const { testDeadlineMs = Infinity } = globalThis as { testDeadlineMs?: number };
  return Math.max(0, Math.min(TIMEOUT_MS, Math.floor(testDeadlineMs - performance.now() - 1_000)));
}

/**
 * Polls until `condition` returns something truthy, and returns it. An error of `condition` ends the wait at once.
 * A timeout reports `what`, or else the source text of the condition.
 */
export function until<T>(condition: Condition<T>): Promise<T>;
export function until<T>(what: string | (() => string), condition: Condition<T>, options?: WaitOptions): Promise<T>;
export async function until(
  ...args: [Condition<unknown>] | [string | (() => string), Condition<unknown>, WaitOptions?]
): Promise<unknown> {
  const [what, condition, options] = args.length === 1 ? [String(args[0]), args[0]] : args;
  const found = await poll(condition, options);
  if (found) return found;
  throw new Error(`timed out waiting until ${typeof what === "string" ? what : what()}`);
}

/** Like `until`, for a program that goes on to its verdict after a timeout. Returns whether the condition held in time. */
export async function holdsWithin(
  condition: Condition<boolean>,
  timeoutMs: number,
  intervalMs = 100,
): Promise<boolean> {
  return (await poll(condition, { timeoutMs, intervalMs })) !== undefined;
}

async function poll<T>(condition: Condition<T>, options?: WaitOptions): Promise<T | undefined> {
  const pause = pauses(options);
  do {
    const found = await condition();
    if (found) return found;
  } while (await pause());
  return undefined;
}

/** Repeats `attempt` until it does not throw, and returns its result. @throws its last error */
export async function eventually<T>(attempt: () => Promise<T> | T, options?: WaitOptions): Promise<T> {
  for (const pause = pauses(options); ;) {
    try {
      return await attempt();
    } catch (error) {
      if (!(await pause())) throw error;
    }
  }
}

/** Returns a function that waits for the next attempt, and returns false after the timeout. */
function pauses({ timeoutMs = defaultTimeoutMs(), intervalMs }: WaitOptions = {}): () => Promise<boolean> {
  const startMs = performance.now();
  return async () => {
    const waitedMs = performance.now() - startMs;
    return waitedMs <= timeoutMs && delay(intervalMs ?? Math.min(Math.max(waitedMs / 20, 2), 250), true);
  };
}
