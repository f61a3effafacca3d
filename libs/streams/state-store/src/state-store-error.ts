import { constants } from "node:os";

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
  return new StateStoreError("IO", `Cannot use ${path}: ${messageOf(cause)}. ${remedyFor(cause)}`, { cause });
}

/**
 * Returns the remedy for a storage error. The errors of Node have the name of an errno as their code. Those of LMDB have its
 * number, or a negative number of their own.
 */
function remedyFor(cause: unknown): string {
  const { code } = cause as { code?: unknown };
  const is = (name: keyof typeof constants.errno): boolean =>
    code === name || (code === constants.errno[name] && process.platform !== "win32");
  if (is("EMFILE") || is("ENFILE")) return "Raise the limit of open files.";
  if (is("ENOMEM")) return "Raise the limit of memory, or of address space (ulimit -v).";
  const isFromSystem = typeof code === "number" ? code > 0 : /^E[A-Z]+$/.test(String(code));
  if (isFromSystem) return "Check the free space and the permissions, or choose another stateDir.";
  return "The operating system has reported no error. If it recurs, delete the file to restore the state from the changelogs.";
}
