// A view that is computed for the first time has no result yet. Most clients never show a warning, so its readers wait or fail.
import { setTimeout as delay } from "node:timers/promises";
import { backoffMs, timerMs } from "@moldau/base";
import { HttpError } from "@moldau/services-kit";
import { quoteName, type Source } from "@moldau/sql";
import type { QueryHost } from "../host";
import { NOT_COMPUTED } from "./view-snapshots";

const WAIT_MS_MAX = 15_000;
const BACKOFF = { firstMs: 10, maxMs: 250 };

type Host = Pick<QueryHost, "progressOf">;

/** Repeats `hasResult` until it is true. Rejects with 409 if the view's query has stopped, or takes too long. */
export async function untilComputed(
  view: Source,
  host: Host,
  signal: AbortSignal,
  hasResult: (waitedMs: number) => boolean | Promise<boolean>,
): Promise<void> {
  for (let waitedMs = 0, retries = 0; !(await hasResult(waitedMs)); retries++) {
    const name = quoteName(view.name);
    const obstacle = host.progressOf(view.name)?.obstacle;
    if (obstacle !== undefined)
      throw new HttpError(NOT_COMPUTED, `The view ${name} has no result, because ${obstacle}`);
    if (waitedMs >= WAIT_MS_MAX)
      throw new HttpError(
        NOT_COMPUTED,
        `The view ${name} is still being computed. Try again later; SHOW VIEWS shows its lag.`,
      );
    const waitMs = backoffMs(BACKOFF, retries, Math.random());
    waitedMs += waitMs;
    await delay(timerMs(waitMs), undefined, { signal }).catch(() => signal.throwIfAborted());
  }
}

/** Waits for the views that this server has yet to compute for the first time. */
export async function untilBuilt(sources: readonly Source[], host: Host, signal: AbortSignal): Promise<void> {
  for (const source of sources)
    if (isBuilding(source, host)) await untilComputed(source, host, signal, () => !isBuilding(source, host));
}

/** Whether the view has no result yet. A replaced view does not count, because it still has the rows of its former query. */
export function isBuilding({ name, view }: Source, host: Host): boolean {
  return view !== undefined && !view.generation && host.progressOf(name)?.isNew === true;
}
