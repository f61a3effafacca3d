import type { RecordLoss, ReplicaComparison } from "@moldau/extensions";
import { callTag, readResponseTag } from "@moldau/protocol";
import { calls } from "../calls";
import { check } from "../client-error";
import type { Cluster } from "../cluster";
import { onController } from "./on-controller";

export function compareReplicas(cluster: Cluster, topics: readonly string[]): Promise<ReplicaComparison | undefined> {
  return onController(cluster, async (ask) => {
    const response = await ask(calls.listPartitionReassignments, {
      timeoutMs: cluster.timeoutMs,
      topics: [],
      unknownTags: [callTag("compareReplicas", topics)],
    });
    check("compare replicas", response.errorCode, response.errorMessage);
    return readResponseTag("compareReplicas", response.unknownTags);
  });
}

/** The request names no partitions, so a controller that does not know the tag elects no leader. */
export function acknowledgeLosses(cluster: Cluster, topics: readonly string[]): Promise<RecordLoss[] | undefined> {
  return onController(cluster, async (ask) => {
    const response = await ask(calls.electLeaders, {
      timeoutMs: cluster.timeoutMs,
      topicPartitions: [],
      unknownTags: [callTag("acknowledgeLosses", topics)],
    });
    check("acknowledge losses", response.errorCode);
    return readResponseTag("acknowledgeLosses", response.unknownTags);
  });
}
