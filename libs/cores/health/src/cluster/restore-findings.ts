import { type HealthFinding, STOPPED_BY_RESTORE } from "@moldau/extensions";
import { finding } from "@moldau/problems";

/** This name repeats the one in marker.ts of the package `backup`, which is too large to load for a name. */
const RESTORE_MARKER = "moldau-restore-unfinished-";

/** A restore marks its unfinished work with topics. */
export function* restoreFindings(topics: Iterable<string>): Generator<HealthFinding> {
  for (const subject of topics) {
    if (subject.startsWith(RESTORE_MARKER)) yield finding("restore-unfinished", { subject });
    if (subject.endsWith(STOPPED_BY_RESTORE)) yield finding("stopped-by-restore", { subject });
  }
}
