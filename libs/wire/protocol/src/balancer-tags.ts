// Moldau's tagged fields for the balancer. Their requests name no partitions, so Apache Kafka does nothing. Their data are JSON.
import type { DecommissionRequest } from "@moldau/extensions";
import { readJsonTag } from "./pipeline-tags";
import type { TaggedField } from "./reader";

/** ListPartitionReassignments: `true` in a request, and a `BalancerStatus` in its response. */
export const BALANCER_STATUS_TAG = 77_046;
/** AlterPartitionReassignments: a `DecommissionRequest` in a request, and a `DecommissionResult` in its response. */
export const DECOMMISSION_TAG = 77_045;

const REQUEST_BYTES_MAX = 1_000;

/** Undefined if the tag is absent; null if it is invalid. */
export function readDecommissionTag(tags: readonly TaggedField[] | undefined): DecommissionRequest | null | undefined {
  const value = readJsonTag(tags, DECOMMISSION_TAG, REQUEST_BYTES_MAX);
  if (value === undefined || value === null) return value;
  const { brokerId, action } = value as DecommissionRequest;
  const isId = Number.isInteger(brokerId) && brokerId >= 0 && brokerId < 2 ** 31;
  return isId && ["start", "check", "cancel"].includes(action) ? { brokerId, action } : null;
}
