import type { ReplicaComparison } from "@moldau/extensions";
import { COMPARE_REPLICAS_TAG, jsonTag, readJsonTag } from "@moldau/protocol";
import { calls } from "../calls";
import { check } from "../client-error";
import type { Cluster } from "../cluster";
import { onController } from "./on-controller";

export function compareReplicas(cluster: Cluster, topics: readonly string[]): Promise<ReplicaComparison | undefined> {
  return onController(cluster, async (ask) => {
    const response = await ask(calls.listPartitionReassignments, {
      timeoutMs: cluster.timeoutMs,
      topics: [],
      unknownTags: [jsonTag(COMPARE_REPLICAS_TAG, topics)],
    });
    check("compare replicas", response.errorCode, response.errorMessage);
    return (readJsonTag(response.unknownTags, COMPARE_REPLICAS_TAG) ?? undefined) as ReplicaComparison | undefined;
  });
}
