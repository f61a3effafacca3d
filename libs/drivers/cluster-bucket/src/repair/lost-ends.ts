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
) => { key: string; defect: string } | undefined;

/** The reports must have been read before the manifests. */
export function lostEndFinder(reports: readonly ProgressReport[]): LostEndFinder {
  const latest = new Map<string, PartitionProgress>();
  for (const each of reports.flatMap(({ partitions }) => partitions)) {
    const key = manifestKey(bucketPartitionOf(each));
    const other = latest.get(key);
    const isLater =
      !other || (each.leaderEpoch - other.leaderEpoch || (each.uploadedOffset ?? 0) - (other.uploadedOffset ?? 0)) > 0;
    if (isLater) latest.set(key, each);
  }
  return (partition, endOffset) => {
    const key = manifestKey(partition);
    const uploadedOffset = latest.get(key)?.uploadedOffset ?? 0;
    if (endOffset >= uploadedOffset) return undefined;
    return {
      key,
      defect: `lacks offsets ${endOffset} to ${uploadedOffset - 1}, which were uploaded, and whose segments are lost`,
    };
  };
}
