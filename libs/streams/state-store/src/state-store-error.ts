/**
 * - IN_USE: another instance holds the state directory.
 * - FORMAT: a later release wrote the state directory.
 * - LAYOUT: a store was written with another layout.
 * - UNAVAILABLE: the runtime has no SQLite.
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

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

export function ioError(path: string, cause: unknown): StateStoreError {
  if (cause instanceof StateStoreError) return cause;
  return new StateStoreError("IO", `Cannot use ${path}: ${messageOf(cause)}. ${remedyFor(cause)}`, { cause });
}

/** SQLite does not pass on the errno of a failed system call, so its result codes stand for several. Source: sqlite3.h. */
const SQLITE = { perm: 3, busy: 5, noMemory: 7, readOnly: 8, io: 10, full: 13, cannotOpen: 14 };

/** Returns the remedy for a storage error. The errors of Node have the name of an errno as their code. */
function remedyFor(cause: unknown): string {
  const { code, errcode = 0 } = cause as { code?: unknown; errcode?: number };
  const result = errcode & 0xff;
  if (code === "EMFILE" || code === "ENFILE") return "Raise the limit of open files.";
  if (code === "ENOMEM" || result === SQLITE.noMemory)
    return "Raise the limit of memory, or of address space (ulimit -v).";
  if (result === SQLITE.busy) return "Close the other program that has the file open.";
  if (result === SQLITE.cannotOpen) return "Check the free space, the permissions and the limit of open files.";
  if (/^E[A-Z]+$/.test(String(code)) || [SQLITE.perm, SQLITE.readOnly, SQLITE.io, SQLITE.full].includes(result)) {
    return "Check the free space and the permissions, or choose another stateDir.";
  }
  return "The operating system has reported no error. If it recurs, delete the file to restore the state from the changelogs.";
}
