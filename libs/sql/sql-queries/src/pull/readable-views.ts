// A view cannot be read while it is being computed, stands still, or is known to be wrong. Most clients never show a warning, so its readers wait, and
// then fail.
import { setTimeout as delay } from "node:timers/promises";
import { backoffMs, timerMs } from "@moldau/base";
import { HttpError } from "@moldau/services-kit";
import { quoteName, type Source } from "@moldau/sql";
import type { QueryHost } from "../host";
import { NOT_COMPUTED } from "./view-snapshots";

const COMPUTING_MS_MAX = 15_000;
/** A migration often corrects the rows with its next commit, and the server widens a column within this time. */
const FAULT_MS_MAX = 2_000;
const BACKOFF = { firstMs: 10, maxMs: 250 };

type Host = Pick<QueryHost, "progressOf" | "whyUnreadable">;

/** Waits before the next attempt. */
export async function backOff(retries: number, signal: AbortSignal): Promise<void> {
  const waitMs = backoffMs(BACKOFF, retries, Math.random());
  await delay(timerMs(waitMs), undefined, { signal }).catch(() => signal.throwIfAborted());
}

/** Repeats `hasResult` until it is true. Rejects with 409 if the view stays wrong or stopped, or takes too long. */
export async function untilResult(
  view: Source,
  host: Host,
  signal: AbortSignal,
  hasResult: () => boolean | Promise<boolean>,
): Promise<void> {
  const startMs = performance.now();
  const failure = (text: string) => new HttpError(NOT_COMPUTED, `The view ${quoteName(view.name)} ${text}`);
  for (let retries = 0; !(await hasResult()); retries++) {
    const waitedMs = performance.now() - startMs;
    const { obstacle, isNew } = host.progressOf(view.name) ?? {};
    const fault = host.whyUnreadable(view);
    if (fault !== undefined && waitedMs >= (isNew ? COMPUTING_MS_MAX : FAULT_MS_MAX))
      throw failure(`cannot be read, because ${fault}`);
    if (obstacle !== undefined && isNew) throw failure(`has no result, because ${obstacle}`);
    if (waitedMs >= COMPUTING_MS_MAX)
      throw failure("is still being computed. Try again later; SHOW VIEWS shows its lag.");
    await backOff(retries, signal);
  }
}

/** Waits for the views that are not readable, as far as this server knows. */
export async function untilReadable(sources: readonly Source[], host: Host, signal: AbortSignal): Promise<void> {
  for (const source of sources)
    if (!isReadable(source, host)) await untilResult(source, host, signal, () => isReadable(source, host));
}

/** False only for a view. */
export function isReadable(source: Source, host: Host): boolean {
  return !source.view || (host.progressOf(source.name)?.isNew !== true && host.whyUnreadable(source) === undefined);
}
