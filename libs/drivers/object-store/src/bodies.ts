import type { Body, ByteRange } from "./object-store";
import { ObjectStoreError } from "./object-store-error";

/** Stops waiting when the signal is aborted. The work itself continues. */
export function unlessAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (!signal) return work;
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason as Error);
    signal.addEventListener("abort", abort);
    void work.then(resolve, reject).finally(() => signal.removeEventListener("abort", abort));
    if (signal.aborted) abort();
  });
}

/** The chunks of a body. A signal also ends the wait for a source that has stalled. */
export async function* chunksOf(body: Body, signal: AbortSignal | undefined): AsyncGenerator<Uint8Array> {
  if (!(Symbol.asyncIterator in body)) return yield body;
  const source = body[Symbol.asyncIterator]();
  try {
    for (;;) {
      const next = await unlessAborted(source.next(), signal);
      if (next.done) return;
      yield next.value;
    }
  } finally {
    // A stalled source would not finish this call either.
    void source.return?.().catch(() => undefined);
  }
}

/** `end` is exclusive, and Infinity for the rest of the object. */
export function boundsOf({ offset, length = Infinity }: ByteRange = { offset: 0 }): { start: number; end: number } {
  const isValidOffset = Number.isSafeInteger(offset) && offset >= 0;
  const isValidLength = length === Infinity || (Number.isSafeInteger(length) && length >= 1);
  if (!isValidOffset || !isValidLength) {
    throw new ObjectStoreError(
      "settings",
      `a range needs an offset from 0 and a length from 1, not ${offset} and ${length}`,
    );
  }
  return { start: offset, end: offset + length };
}
