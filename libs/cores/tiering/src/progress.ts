/**
 * Brokers report where their logs end. A manifest cannot show whether its partition was idle or had later records, and a
 * restore needs to know that to compare partitions with each other.
 */

/** The log ended at this offset at this time. */
export interface EndSample {
  readonly endOffset: number;
  readonly atMs: number;
}

export interface PartitionProgress {
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly endOffset: number;
  /** Only transaction markers follow this offset, if all producers are idempotent. */
  readonly dataEndOffset: number;
  /** Where the manifest ended, as far as the broker knew. */
  readonly uploadedOffset?: number;
  /** Where the tail ends, if the broker has uploaded one at its stop. A tail has the records after the last stable offset. */
  readonly tailOffset?: number | undefined;
  /** Nothing was appended after this time. */
  readonly changedMs: number;
  /** Earlier ends, for a bucket that does not reach `endOffset`. */
  readonly earlier: readonly EndSample[];
}

export interface ProgressReport {
  readonly atMs: number;
  /** Whether the broker wrote the report at a clean stop. */
  readonly isFinal: boolean;
  readonly partitions: readonly PartitionProgress[];
}

/** Returns the prefix of the progress reports. A report's key is this prefix, the broker's id and `.json`. */
export function progressPrefix(generation: number): string {
  return `cluster/progress/${generation}-`;
}

/** Keeps the latest sample that the bucket reaches, and the latest of the next end. The samples are in time order. */
export function usefulSamples(samples: readonly EndSample[], uploadedEndOffset: number): EndSample[] {
  const nextEnd = samples.find(({ endOffset }) => endOffset > uploadedEndOffset)?.endOffset;
  return [
    samples.findLast(({ endOffset }) => endOffset <= uploadedEndOffset) ?? [],
    samples.findLast(({ endOffset }) => endOffset === nextEnd) ?? [],
  ].flat();
}
