/**
 * - IN_USE: another instance holds the state directory.
 * - FORMAT: a later release wrote the state directory.
 * - LAYOUT: a store was written with another layout.
 * - UNAVAILABLE: LMDB cannot be loaded.
 * - DAMAGED: an open task's file is damaged. Close the task and open it again; it is then empty.
 * - IO: the operating system reported an error. Close the task; its file holds the state of an earlier commit.
 */
export type StateStoreErrorCode = "IN_USE" | "FORMAT" | "LAYOUT" | "UNAVAILABLE" | "DAMAGED" | "IO";

export class StateStoreError extends Error {
  override name = "StateStoreError";
  constructor(
    readonly code: StateStoreErrorCode,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

export function ioError(path: string, cause: unknown): StateStoreError {
  if (cause instanceof StateStoreError) return cause;
  const remedy = "Check the free space and the permissions, or choose another stateDir.";
  return new StateStoreError("IO", `Cannot use ${path}: ${messageOf(cause)}. ${remedy}`, { cause });
}
