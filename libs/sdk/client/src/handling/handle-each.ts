import type { EachOptions, Handler } from "../api";
import { inTraceOf } from "../spans";
import type { Delivery } from "./delivery";

/**
 * Handles records until the delivery ends: by `close`, the signal, or a failure that `onFailure` does not absorb. Rejects with
 * the first such failure.
 */
export async function handleEach(delivery: Delivery, handle: Handler, options: EachOptions): Promise<void> {
  const { concurrency = 1, signal: asked, onFailure } = options;
  const { signal } = delivery;
  const failures: unknown[] = [];
  const end = (isFailed = false): void => {
    // The second call of `delivery.end` below collects this error.
    delivery.end({ isFailed }).catch(() => undefined);
  };
  const endAsAsked = (): void => end();
  const handleInTurn = async (): Promise<void> => {
    for (let work = await delivery.next(); work !== undefined; work = await delivery.next()) {
      const { record } = work;
      let isHandled = false;
      try {
        try {
          await inTraceOf(record, () => handle(record, { signal }));
        } catch (error) {
          if (onFailure === undefined || signal.aborted) throw error;
          await onFailure(record, error);
        }
        isHandled = true;
      } catch (error) {
        // A handler that stops because it was asked to has not failed.
        if (!signal.aborted) failures.push(error);
        end(true);
      } finally {
        delivery.done(work, isHandled);
      }
    }
  };
  if (asked?.aborted) end();
  asked?.addEventListener("abort", endAsAsked);
  try {
    await Promise.all(Array.from({ length: Math.max(1, concurrency) }, handleInTurn));
    await delivery.end().catch((error: unknown) => failures.push(error));
  } finally {
    asked?.removeEventListener("abort", endAsAsked);
  }
  if (failures.length > 0) throw failures[0];
}
