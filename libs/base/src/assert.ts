/** A broken invariant: a bug, never a user's mistake. It stops the shard or the process in which it occurs. */
export class InvariantError extends Error {
  override name = "InvariantError";
}

/** Throws InvariantError unless `condition` is true. For expected failures return a value with a KafkaErrorCode instead. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new InvariantError(message);
}

/** Call this in the `default` of an exhaustive switch, which then does not compile if a case is missing. */
export function unreachable(value: never, what: string): never {
  throw new InvariantError(`${what}: ${String(value)}`);
}
