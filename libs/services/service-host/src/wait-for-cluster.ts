import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";

const RETRY_MS = 250;
const NOTICE_MS = 30_000;

interface Start<T> {
  /** Rejects while no broker accepts connections. */
  reach(): Promise<void>;
  start(): Promise<T>;
  /** Gets the reason for the wait: at once, and then twice a minute. */
  report(reason: string): void;
}

/** Repeats a start for as long as the cluster is unavailable. Other failures are passed on. */
export async function startWhenClusterIsUp<T>(steps: Start<T>): Promise<T> {
  for (let reportedMs = -Infinity; ; await delay(timerMs(RETRY_MS))) {
    let isReachable = false;
    try {
      await steps.reach();
      isReachable = true;
      return await steps.start();
    } catch (error) {
      // `instanceof` would not work here, because each bundle has its own class for the client's errors.
      if (isReachable && (error as { retriable?: boolean }).retriable !== true) throw error;
      if (performance.now() - reportedMs < NOTICE_MS) continue;
      reportedMs = performance.now();
      steps.report((error as Error).message);
    }
  }
}
