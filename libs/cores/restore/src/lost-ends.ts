// If a manifest is lost together with its last segments, or with all of them, only the brokers' progress reports show that.
import {
  type BucketPartition,
  bucketPartitionOf,
  manifestKey,
  type PartitionProgress,
  type ProgressReport,
} from "@moldau/tiering";

export type LostEndFinder = (
  partition: BucketPartition,
  endOffset: number,
  /** `withTail` is for an end that includes the partition's tail. */
  options?: { withTail: boolean },
) => { key: string; defect: string } | undefined;

/** The reports must have been read before the manifests. */
export function lostEndFinder(reports: readonly ProgressReport[]): LostEndFinder {
  const endOf = (each: PartitionProgress | undefined, withTail = true) =>
    (withTail ? each?.tailOffset : undefined) ?? each?.uploadedOffset ?? 0;
  const latest = new Map<string, PartitionProgress>();
  for (const each of reports.flatMap(({ partitions }) => partitions)) {
    const key = manifestKey(bucketPartitionOf(each));
    const other = latest.get(key);
    const isLater = !other || (each.leaderEpoch - other.leaderEpoch || endOf(each) - endOf(other)) > 0;
    if (isLater) latest.set(key, each);
  }
  return (partition, endOffset, { withTail } = { withTail: false }) => {
    const key = manifestKey(partition);
    const uploadedOffset = endOf(latest.get(key), withTail);
    if (endOffset >= uploadedOffset) return undefined;
    return {
      key,
      defect: `lacks offsets ${endOffset} to ${uploadedOffset - 1}, which were uploaded, and whose segments are lost`,
    };
  };
}
