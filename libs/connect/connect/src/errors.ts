// The kind of an error decides what the worker does. An error of no kind restarts the task after a pause, from its last offsets.

export type ErrorKind = "data" | "retriable" | "config";

/** A record is at fault, and another attempt would fail too. Only such errors can send a record to the dead-letter topic. */
export class DataError extends Error {
  override readonly name = "DataError";
  readonly connectErrorKind = "data";
}

/** The target system is unavailable or full. The worker passes the same records to the same sink task again, after growing pauses. */
export class RetriableError extends Error {
  override readonly name = "RetriableError";
  readonly connectErrorKind = "retriable";
  /** The shortest pause, if the target named one. */
  readonly retryAfterMs: number | undefined;

  constructor(message: string, options?: ErrorOptions & { retryAfterMs?: number | undefined }) {
    super(message, options);
    this.retryAfterMs = options?.retryAfterMs;
  }
}

/** A setting, or the setup of the other system, is wrong. The message names the remedy. */
export class ConfigError extends Error {
  override readonly name = "ConfigError";
  readonly connectErrorKind = "config";
  /** The key beside which validation reports the error. */
  readonly key: string | undefined;

  constructor(message: string, options?: ErrorOptions & { key?: string }) {
    super(message, options);
    this.key = options?.key;
  }
}

/**
 * Returns the kind of a Connect error. A plug-in has its own copy of this library, so `instanceof` would not recognize its
 * errors.
 */
export function errorKindOf(error: unknown): ErrorKind | undefined {
  return (error as { connectErrorKind?: ErrorKind } | null | undefined)?.connectErrorKind;
}
