import type { InputRecord, RecordFailure } from "./ports";

/** A topology that cannot run, such as one with a missing serde or name. The call that adds the step throws it. */
export class TopologyError extends Error {
  override readonly name = "TopologyError";
}

/** An error that stops a task. If a record caused it, `cause` is what the step or serde threw. */
export class StreamsError extends Error {
  override readonly name = "StreamsError";
  readonly step: string | undefined;
  readonly topic: string | undefined;
  readonly partition: number | undefined;
  readonly offset: number | undefined;

  constructor(message: string, details: { step?: string; record?: InputRecord; cause?: unknown } = {}) {
    super(message, "cause" in details ? { cause: details.cause } : undefined);
    this.step = details.step;
    this.topic = details.record?.topic;
    this.partition = details.record?.partition;
    this.offset = details.record?.offset;
  }
}

/** A mistake in the application that would affect every record, so that skipping records is no remedy. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/** A store has met bytes whose schema its serde has not loaded. The task must be rolled back, and can continue after `load`. */
export class SchemaNotLoaded extends UsageError {
  constructor(
    topic: string,
    readonly load: () => PromiseLike<unknown> | undefined,
  ) {
    super(`a schema of ${topic} is still being loaded`);
  }
}

export function messageOf(error: unknown): string {
  const message = (error as { message?: unknown } | null | undefined)?.message;
  return typeof message === "string" ? message : String(error);
}

const VERBS = { deserialization: "decode", processing: "process", serialization: "encode a result of" } as const;

export function errorOf({ stage, step, record, error }: RecordFailure): StreamsError {
  const subject = record
    ? `the record at topic ${record.topic}, partition ${record.partition}, offset ${record.offset}`
    : "a punctuation";
  const hint = record?.value === null && stage === "processing" ? " (the record's value is null)" : "";
  const message = `Step ${step} failed to ${VERBS[stage]} ${subject}${hint}: ${messageOf(error)}`;
  return new StreamsError(message, { step, record, cause: error });
}

/** Accepts the promises of other realms and libraries. */
export function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof value === "object" && value !== null && typeof (value as PromiseLike<unknown>).then === "function";
}

/** The result of a function that must not be asynchronous, because the task would commit before it has finished. */
export function synchronous<T>(result: T): T {
  if (!isPromise(result)) return result;
  abandon(result);
  throw new UsageError(
    "its function returned a promise, but the step is synchronous. Use a step such as mapValuesAsync or foreachAsync.",
  );
}

/** Keeps the rejection of a promise that nothing waits for from ending the process. */
export function abandon(promise: PromiseLike<unknown>): void {
  promise.then(undefined, () => {});
}

/** Checks a duration or count when the topology is built. */
export function integerAtLeast(min: number, name: string, value: number): number {
  if (Number.isSafeInteger(value) && value >= min) return value;
  throw new TopologyError(`${name} must be an integer of at least ${min}, but is ${value}.`);
}
