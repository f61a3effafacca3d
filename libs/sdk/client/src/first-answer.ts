import { timerMs } from "@moldau/base";

/**
 * Asks one after the other, the next when the one before it has failed or has been silent for `patienceMs`. The first answer counts; those
 * asked earlier may still give it. Rejects with `all` errors when everybody has failed, or at once with an error that `isFinal`.
 */
export function firstAnswer<T>(
  ask: readonly (() => Promise<T>)[],
  {
    patienceMs,
    isFinal = () => false,
    failed,
  }: { patienceMs: number; isFinal?: (error: unknown) => boolean; failed: (all: readonly unknown[]) => Error },
): Promise<T> {
  return new Promise((resolve, reject) => {
    const errors: unknown[] = [];
    let asked = 0;
    let timer: NodeJS.Timeout | undefined;
    let isOver = false;
    const next = (): void => {
      clearTimeout(timer);
      const one = ask[asked];
      if (isOver || one === undefined) return;
      const number = ++asked;
      if (asked < ask.length) timer = setTimeout(next, timerMs(patienceMs));
      one().then(
        (answer) => {
          isOver = true;
          clearTimeout(timer);
          resolve(answer);
        },
        (error: unknown) => {
          errors.push(error);
          if (isFinal(error)) {
            isOver = true;
            clearTimeout(timer);
            reject(failed([error]));
          } else if (errors.length === ask.length) reject(failed(errors));
          // Those asked before the last one were given up already.
          else if (number === asked) next();
        },
      );
    };
    if (ask.length === 0) reject(failed([]));
    else next();
  });
}
