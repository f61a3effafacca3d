// The errors with which a job handler controls what happens to its job. `instanceof` would miss those from another copy of this package,
// so the worker recognizes them by a registered symbol, which subclasses inherit. It falls back to `name` for copies that set no symbol.
import { inspect } from "node:util";
import { JOB_FAILURE_LENGTH_MAX } from "@moldau/extensions";

const DELAY_MS_MAX = 0x7fff_ffff;
const CAUSES_MAX = 3;
const KIND = Symbol.for("moldau.jobError");

/** Thrown by a handler to reject its job, which then gets no further attempt. */
export class RejectedJobError extends Error {
  override readonly name = "RejectedJobError";
}

/** Thrown by a handler to run its job again after `delayMs` (at most 24 days), without using up an attempt. */
export class RetryLaterError extends Error {
  override readonly name = "RetryLaterError";
  readonly delayMs: number;

  constructor(delayMs: number) {
    super(`the job is to run again in ${delayMs} ms`);
    if (typeof delayMs !== "number" || !(delayMs >= 0 && delayMs <= DELAY_MS_MAX)) {
      throw new RangeError(`RetryLaterError: expected milliseconds from 0 to ${DELAY_MS_MAX}, not ${inspect(delayMs)}`);
    }
    this.delayMs = Math.ceil(delayMs);
  }
}

Object.defineProperty(RejectedJobError.prototype, KIND, { value: "RejectedJobError" });
Object.defineProperty(RetryLaterError.prototype, KIND, { value: "RetryLaterError" });

function kindOf(error: unknown): unknown {
  const { [KIND]: kind, name } = (error ?? {}) as { [KIND]?: unknown; name?: unknown };
  return kind ?? name;
}

export function isRejectedJob(error: unknown): boolean {
  return kindOf(error) === "RejectedJobError";
}

/**
 * Recognizes a `RetryLaterError`. It checks the delay too, because an application may have an error of its own with this
 * name.
 */
export function isRetryLater(error: unknown): error is RetryLaterError {
  const { delayMs = NaN } = (error ?? {}) as Partial<RetryLaterError>;
  return kindOf(error) === "RetryLaterError" && Number.isInteger(delayMs) && delayMs >= 0 && delayMs <= DELAY_MS_MAX;
}

/** The failure of an attempt that has exceeded the worker's `jobTimeoutMs`, and the reason of its aborted signal. */
export class JobTimeoutError extends Error {
  override readonly name = "JobTimeoutError";
}

/** What a dead letter says about a thrown value. */
export function failureText(error: unknown): string {
  const { cause, errors } = (error ?? {}) as Partial<AggregateError>;
  const causes: unknown[] = Array.isArray(errors) ? errors.slice(0, CAUSES_MAX) : [];
  const text = [error, ...causes, ...(cause === undefined ? [] : [cause])].map(textOf).join("; caused by ");
  return text.slice(0, JOB_FAILURE_LENGTH_MAX);
}

function textOf(error: unknown): string {
  const { name, message } = (error ?? {}) as Partial<Error>;
  if (typeof name === "string" && typeof message === "string") return message === "" ? name : `${name}: ${message}`;
  return typeof error === "string" ? error : inspect(error, { breakLength: Infinity });
}
