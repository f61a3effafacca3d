import { createHash } from "node:crypto";
import { isReservedOnWindows } from "@moldau/disk";

const NAME_CHARACTERS_MAX = 100;

/**
 * A file name for an application or task id. Different ids have different names even if the file system ignores case. An id that is
 * not a valid lower-case name on every system is simplified, and a hash of it is appended.
 */
export function fileNameOf(id: string): string {
  const isPlain = /^[a-z0-9_-]([a-z0-9._-]*[a-z0-9_-])?$/.test(id) && !isReservedOnWindows(id);
  if (isPlain && id.length <= NAME_CHARACTERS_MAX) return id;
  const readable = id.replace(/[^\w-]/g, "_").slice(0, NAME_CHARACTERS_MAX);
  return `${readable}+${createHash("sha256").update(id, "utf16le").digest("hex").slice(0, 16)}`;
}
