import { timerMs } from "@moldau/base";

/**
 * Hedges a request: starts the next of `requests` when the previous one has failed or has not responded within
 * `hedgeDelayMs`. Resolves with the first response, which may come from an earlier request. Rejects when all requests
 * have failed, or immediately on an error for which `isFinal` is true.
 */
export function firstResponse<T>(
  requests: readonly (() => Promise<T>)[],
  {
    hedgeDelayMs,
    isFinal = () => false,
    failed,
  }: { hedgeDelayMs: number; isFinal?: (error: unknown) => boolean; failed: (all: readonly unknown[]) => Error },
): Promise<T> {
  return new Promise((resolve, reject) => {
    const errors: unknown[] = [];
    let sent = 0;
    let timer: NodeJS.Timeout | undefined;
    let isOver = false;
    const next = (): void => {
      clearTimeout(timer);
      const request = requests[sent];
      if (isOver || request === undefined) return;
      const number = ++sent;
      if (sent < requests.length) timer = setTimeout(next, timerMs(hedgeDelayMs));
      request().then(
        (response) => {
          isOver = true;
          clearTimeout(timer);
          resolve(response);
        },
        (error: unknown) => {
          errors.push(error);
          if (isFinal(error)) {
            isOver = true;
            clearTimeout(timer);
            reject(failed([error]));
          } else if (errors.length === requests.length) reject(failed(errors));
          // If an earlier request fails, its successor has already been started.
          else if (number === sent) next();
        },
      );
    };
    if (requests.length === 0) reject(failed([]));
    else next();
  });
}
