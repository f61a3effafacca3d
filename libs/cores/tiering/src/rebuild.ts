/**
 * Rebuilds a list of segments from the segments that a bucket has. These include failed uploads and earlier copies, so
 * the list is built backwards from its last segment. Offsets that no segment has get an entry without objects, which is
 * then reported as lost: without it, the segments before the gap would be deleted as orphans.
 */
import { objectName, parseObjectName } from "./keys";
import type { EpochStart, Manifest, RemoteSegment } from "./manifest";
import type { SegmentOrigin } from "./segment-index";

/** A segment whose index is lost, or has no `origin`, has only the required fields. */
export type FoundSegment = Pick<SegmentOrigin, "segment" | "epochs"> &
  Partial<SegmentOrigin> & { readonly isLost?: boolean };

export type RebuiltLog = Pick<Manifest, "logStartOffset" | "endOffset" | "cleanOffset" | "epochs" | "segments">;

/**
 * A claim is a leader's takeover of the manifest, and its number is part of each object's name. The comparators below sort the
 * latest first.
 */
const claimOf = ({ segment }: FoundSegment) => parseObjectName(segment.name)?.claimNumber ?? 0;
const byClaim = (a: FoundSegment, b: FoundSegment) => claimOf(b) - claimOf(a);
const byEnd = (a: FoundSegment, b: FoundSegment) => b.segment.endOffset - a.segment.endOffset;
const byTime = (a: FoundSegment, b: FoundSegment) => b.segment.uploadedMs - a.segment.uploadedMs;

/**
 * The most recent log that the segments form. Returns undefined if none reaches the end of `known`, which is an earlier
 * version of the manifest. `found` must include the segments of that version.
 */
export function rebuiltLog(
  found: readonly FoundSegment[],
  { mode, known }: { mode: "tiered" | "copy"; known?: Pick<Manifest, "logStartOffset" | "endOffset"> | undefined },
): RebuiltLog | undefined {
  // A copy that ends before its compacted records do was interrupted, and lacks keys.
  const ends = found.filter(
    ({ segment, cleanOffset = 0 }) => segment.endOffset >= Math.max(cleanOffset, known?.endOffset ?? 0),
  );
  // After an unclean election or a restore, a failed upload of an earlier claim may have other records.
  ends.sort((a, b) => (mode === "tiered" ? byClaim(a, b) : 0) || byEnd(a, b) || byClaim(a, b) || byTime(a, b));
  const logs = ends
    .filter(({ segment }) => segment.endOffset === ends[0]!.segment.endOffset)
    .map((last) => {
      const startOffset = Math.max(last.logStartOffset ?? 0, known?.logStartOffset ?? 0);
      // Retention may have deleted the first segments of a tiered partition since the last upload.
      return { last, startOffset, chain: chainTo(last, found, { startOffset, mayBeginLater: mode === "tiered" }) };
    });
  const complete = mode === "copy" ? logs.find(({ chain }) => !chain.some(({ isLost }) => isLost)) : undefined;
  const chosen = complete ?? logs[0];
  if (!chosen) return undefined;
  const { last, startOffset, chain } = chosen;
  return {
    logStartOffset: Math.max(startOffset, chain[0]!.segment.baseOffset),
    endOffset: last.segment.endOffset,
    cleanOffset: last.cleanOffset ?? 0,
    epochs: risingEpochs(chain.flatMap(({ epochs }) => epochs)),
    segments: chain.map(({ segment }) => segment),
  };
}

/**
 * Rebuilds the entries of a lost page, which is an object that lists a manifest's older segments. `next` is the segment after
 * the page.
 */
export function rebuiltPage(
  found: readonly FoundSegment[],
  { startOffset, next }: { startOffset: number; next: FoundSegment },
): RemoteSegment[] {
  const chain = chainTo(next, found, { startOffset, mayBeginLater: false });
  return chain.slice(0, -1).map(({ segment }) => segment);
}

/**
 * Follows the segments backwards from `last` to `startOffset`, and returns them oldest first. Gaps get placeholders. With
 * `mayBeginLater`, the chain ends without one when no earlier segment exists.
 */
function chainTo(
  last: FoundSegment,
  found: readonly FoundSegment[],
  { startOffset, mayBeginLater }: { startOffset: number; mayBeginLater: boolean },
): FoundSegment[] {
  const latestFirst = found
    .filter(({ segment }) => segment.endOffset > startOffset)
    .sort((a, b) => byEnd(a, b) || byClaim(a, b) || byTime(a, b));
  const chain = [last];
  // The chain grows backwards from `last`. A `previous` of null marks the log's first segment.
  for (let first = last, at = 0; first.segment.baseOffset > startOffset && first.previous !== null; chain.push(first)) {
    const { baseOffset } = first.segment;
    const adjacent: FoundSegment[] = [];
    for (; at < latestFirst.length && latestFirst[at]!.segment.endOffset >= baseOffset; at++) {
      if (latestFirst[at]!.segment.endOffset === baseOffset) adjacent.push(latestFirst[at]!);
    }
    const previous = previousOf(first, adjacent);
    const earlier = latestFirst[at];
    if (!previous && !earlier && mayBeginLater) break;
    first = previous ?? lostBefore(first, earlier?.segment.endOffset ?? startOffset);
  }
  return chain.reverse();
}

/**
 * Chooses among the segments that end where `next` begins: the one that its index names, or else one of the same or an earlier
 * claim.
 */
function previousOf(next: FoundSegment, adjacent: readonly FoundSegment[]): FoundSegment | undefined {
  const named = adjacent.find(({ segment }) => segment.name === next.previous);
  if (named || next.previous !== undefined) return named;
  return adjacent.find((each) => claimOf(each) <= claimOf(next));
}

/**
 * Returns a placeholder for the lost segment before `next`. It has the lost segment's name if that is known, so that its
 * objects can be put back.
 */
function lostBefore(next: FoundSegment, gapOffset: number): FoundSegment {
  const name = next.previous ?? objectName({ baseOffset: gapOffset, claimNumber: claimOf(next), random: 0 });
  const { baseOffset } = parseObjectName(name)!;
  const segment = { ...next.segment, name, baseOffset, endOffset: next.segment.baseOffset, sizeBytes: 0 };
  return { segment, epochs: [], isLost: true };
}

function risingEpochs(all: readonly EpochStart[]): EpochStart[] {
  const epochs: EpochStart[] = [];
  for (const each of all) if (each.epoch > (epochs.at(-1)?.epoch ?? -1)) epochs.push(each);
  return epochs;
}
