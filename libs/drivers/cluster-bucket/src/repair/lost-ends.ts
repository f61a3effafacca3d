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

/** The reports must have been read before the manifests. `withTails` is for ends that include the partition's tail. */
export function lostEndFinder(reports: readonly ProgressReport[], { withTails = false } = {}): LostEndFinder {
  const endOf = (each?: PartitionProgress) => (withTails ? each?.tailOffset : undefined) ?? each?.uploadedOffset ?? 0;
  const latest = new Map<string, PartitionProgress>();
  for (const each of reports.flatMap(({ partitions }) => partitions)) {
    const key = manifestKey(bucketPartitionOf(each));
    const other = latest.get(key);
    const isLater = !other || (each.leaderEpoch - other.leaderEpoch || endOf(each) - endOf(other)) > 0;
    if (isLater) latest.set(key, each);
  }
  return (partition, endOffset) => {
    const key = manifestKey(partition);
    const uploadedOffset = endOf(latest.get(key));
    if (endOffset >= uploadedOffset) return undefined;
    return {
      key,
      defect: `lacks offsets ${endOffset} to ${uploadedOffset - 1}, which were uploaded, and whose segments are lost`,
    };
  };
}
