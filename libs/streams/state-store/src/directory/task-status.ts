// Writes to a task's state file are not synced. They survive the end of the process, but a power failure can leave any mixture of old and
// new pages. The status file tells these cases apart: before the first write it durably names the current boot of the operating system,
// and when the task is closed, the state file is synced and the boot is removed. A file that was open in another boot is discarded.
import { closeSync, fstatSync, openSync, writeSync } from "node:fs";
import { uptime } from "node:os";
import { isMissing, nodeDisk, readText } from "@moldau/disk";
import { type ChangelogOffsets, offsetsFromJson, type OffsetsJson, offsetsToJson } from "../offsets";

export const STATUS_SUFFIX = ".task.json";
/** Adjustments of the clock move the calculated time of the boot. */
const BOOT_TIME_TOLERANCE_MS = 10_000;

/** Linux has an id for each boot. Elsewhere the time of the boot identifies it. */
export type Boot = string | number;

export interface TaskStatus {
  readonly taskId: string;
  /** The boot in which the task was opened. Absent if the task was closed. */
  readonly openIn?: Boot | undefined;
  /** A copy for the assignor, which must not wait until the state file is verified. */
  readonly offsets: ChangelogOffsets;
  /** What was found to be wrong with the state file while the task was open. */
  readonly damage?: string | undefined;
}

export async function currentBoot(): Promise<Boot> {
  return (await nodeDisk.bootId()) || Math.round(Date.now() - uptime() * 1000);
}

/** Whether all writes to the task's state file are still there. */
export function isComplete({ openIn }: TaskStatus, boot: Boot): boolean {
  if (typeof openIn === "number" && typeof boot === "number") return Math.abs(openIn - boot) < BOOT_TIME_TOLERANCE_MS;
  return openIn === undefined || openIn === boot;
}

/** Returns undefined if the file is missing or damaged. */
export async function readStatus(path: string): Promise<TaskStatus | undefined> {
  const text = await readText(nodeDisk, path).catch((error: unknown) => {
    if (isMissing(error)) return "";
    throw error;
  });
  try {
    const stored = JSON.parse(text) as Omit<TaskStatus, "openIn" | "offsets"> & {
      openIn: Boot | null;
      offsets: OffsetsJson;
    };
    if (typeof stored.taskId !== "string" || stored.openIn === undefined) return undefined;
    return { ...stored, openIn: stored.openIn ?? undefined, offsets: offsetsFromJson(stored.offsets) };
  } catch {
    return undefined;
  }
}

/** Overwrites the file with one call, which a killed process cannot leave half done. Does not sync. */
export function writeStatus(path: string, status: TaskStatus, { create = false } = {}): void {
  const text = Buffer.from(
    JSON.stringify({ ...status, openIn: status.openIn ?? null, offsets: offsetsToJson(status.offsets) }),
  );
  const descriptor = openSync(path, create ? "w" : "r+");
  try {
    const padded = Buffer.alloc(Math.max(text.length, fstatSync(descriptor).size), " ");
    text.copy(padded);
    for (let done = 0; done < padded.length;) done += writeSync(descriptor, padded, done, padded.length - done, done);
  } finally {
    closeSync(descriptor);
  }
}
