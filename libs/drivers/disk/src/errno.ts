import { constants } from "node:os";

/** The operating system's name of an error, for example ENOENT; undefined if it is not an error of the system. */
export function errnoOf(error: unknown): string | undefined {
  if (typeof error !== "object" || error === null || !("code" in error)) return undefined;
  return typeof error.code === "string" ? error.code : undefined;
}

/** Whether an error means that the file or directory does not exist. */
export function isMissing(error: unknown): boolean {
  return errnoOf(error) === "ENOENT";
}

/** Whether an error means that the file system is full, or this user's quota on it is used up. */
export function isOutOfSpace(error: unknown): boolean {
  const errno = errnoOf(error);
  // Older versions of libuv have no name for EDQUOT.
  return errno === "ENOSPC" || errno === "EDQUOT" || errno === `Unknown system error -${constants.errno.EDQUOT}`;
}
