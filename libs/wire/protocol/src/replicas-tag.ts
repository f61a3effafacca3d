import { readJsonTag } from "./pipeline-tags";
import type { TaggedField } from "./reader";

/** ListPartitionReassignments without partitions: topic names in a request, and a `ReplicaComparison` in its response, as JSON. */
export const COMPARE_REPLICAS_TAG = 77_064;

const REQUEST_BYTES_MAX = 256 * 1024;

/** Undefined if the tag is absent; null if it is invalid. */
export function readCompareReplicasTag(tags: readonly TaggedField[] | undefined): string[] | null | undefined {
  const value = readJsonTag(tags, COMPARE_REPLICAS_TAG, REQUEST_BYTES_MAX);
  if (value === undefined) return value;
  return Array.isArray(value) && value.every((each) => typeof each === "string") ? value : null;
}
