/**
 * - settings: the location, a key, an option or a configuration file is invalid.
 * - credentials: no source has credentials, or a source failed.
 * - denied: the store does not accept the credentials, or they lack a permission.
 * - unavailable: the store is unreachable, too slow or overloaded. A later call may succeed.
 * - unsupported: the store lacks a feature that the call needs.
 * - missing, changed: the object does not exist, or was replaced while it was read.
 * - rejected: any other failure.
 */
export type FailureKind =
  | "settings"
  | "credentials"
  | "denied"
  | "unavailable"
  | "unsupported"
  | "missing"
  | "changed"
  | "rejected";

/** A cause that stores report with several kinds: the store is out of space or quota, or the object is archived. */
export type FailureReason = "full" | "archived";

/** An expected failure. The message names the cause and the remedy, and never contains a secret. */
export class ObjectStoreError extends Error {
  override readonly name = "ObjectStoreError";
  readonly reason: FailureReason | undefined;

  constructor(
    readonly kind: FailureKind,
    message: string,
    options?: ErrorOptions & { reason?: FailureReason | undefined },
  ) {
    super(message, options);
    this.reason = options?.reason;
  }
}

export function isFailure(error: unknown, kind: FailureKind): error is ObjectStoreError {
  return error instanceof ObjectStoreError && error.kind === kind;
}
