import { join } from "node:path";
import type { Environment } from "../environment";
import { FileSuffix, segmentFileName } from "../files/file-names";
import type { Segment } from "./segment";
import { isMissing } from "../storage-error";

/**
 * Renames the files of segments to `.deleted`, in the given order, and returns the new paths. A crash in between must not leave a gap in
 * the log: truncation has to begin with the last segment, retention with the first.
 */
export async function markDeleted(
  environment: Environment,
  directory: string,
  segments: readonly Segment[],
): Promise<string[]> {
  const marked: string[] = [];
  for (const { baseOffset } of segments) {
    for (const kind of ["log", "index", "timeIndex", "txnIndex"] as const) {
      const path = join(directory, segmentFileName(baseOffset, kind));
      try {
        await environment.disk.rename(path, path + FileSuffix.deleted);
        marked.push(path + FileSuffix.deleted);
      } catch (error) {
        if (!isMissing(error)) throw error;
      }
    }
  }
  return marked;
}

/** Removes a segment from the caches. Reads in progress can finish; new ones fail. */
export function detachSegment(environment: Environment, segment: Segment): void {
  segment.removed = true;
  environment.files.forget(segment.logPath);
  environment.indexes.drop(segment);
  environment.transactions.delete(segment.transactions);
}
