/** An index entry stores the distance from the segment's base offset as an int32. */
const RELATIVE_OFFSET_MAX = 0x7fff_ffff;

/** A segment, as far as the grouping depends on it. */
export interface GroupedSegment {
  baseOffset: number;
  sizeBytes: number;
  offsetIndexBytes: number;
  timeIndexBytes: number;
}

/**
 * Groups neighbouring segments that compaction joins into one, so that segments do not become smaller and smaller. A group has at most
 * `segmentBytes` and `indexBytes`, and its offsets fit into the 32 bits of index entries. `endOffset` (exclusive) is the end of the last
 * one. Source: Cleaner.groupSegmentsBySize.
 */
export function groupSegments<S extends GroupedSegment>(
  segments: readonly S[],
  limits: { segmentBytes: number; indexBytes: number; endOffset: number },
): S[][] {
  const groups: S[][] = [];
  let group: S[] | undefined;
  let sum = { sizeBytes: 0, offsetIndexBytes: 0, timeIndexBytes: 0 };
  for (const [i, segment] of segments.entries()) {
    const { sizeBytes, offsetIndexBytes, timeIndexBytes } = segment;
    const lastOffset = (segments[i + 1]?.baseOffset ?? limits.endOffset) - 1;
    const bytesFit =
      sum.sizeBytes + sizeBytes <= limits.segmentBytes &&
      sum.offsetIndexBytes + offsetIndexBytes <= limits.indexBytes &&
      sum.timeIndexBytes + timeIndexBytes <= limits.indexBytes;
    const offsetsFit =
      group !== undefined && (sizeBytes === 0 || lastOffset - group[0]!.baseOffset <= RELATIVE_OFFSET_MAX);
    if (!bytesFit || !offsetsFit) {
      group = [];
      groups.push(group);
      sum = { sizeBytes: 0, offsetIndexBytes: 0, timeIndexBytes: 0 };
    }
    group!.push(segment);
    sum.sizeBytes += sizeBytes;
    sum.offsetIndexBytes += offsetIndexBytes;
    sum.timeIndexBytes += timeIndexBytes;
  }
  return groups;
}
