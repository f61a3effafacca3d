import { KafkaError } from "@moldau/base";
import type { BalancerStatus, DecommissionRequest, DecommissionResult } from "@moldau/extensions";
import { callTag, readResponseTag } from "@moldau/protocol";
import { calls } from "../calls";
import { check, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { onController } from "./on-controller";

export function describeBalancer(cluster: Cluster): Promise<BalancerStatus | undefined> {
  return onController(cluster, async (ask) => {
    const unknownTags = [callTag("balancerStatus", true)];
    const response = await ask(calls.listPartitionReassignments, {
      timeoutMs: cluster.timeoutMs,
      topics: [],
      unknownTags,
    });
    check("the balancer", response.errorCode, response.errorMessage);
    return readResponseTag("balancerStatus", response.unknownTags);
  });
}

export async function decommissionBroker(cluster: Cluster, request: DecommissionRequest): Promise<DecommissionResult> {
  const what = `decommission broker ${request.brokerId}`;
  const result = await onController(cluster, async (ask) => {
    const unknownTags = [callTag("decommission", request)];
    const response = await ask(calls.alterPartitionReassignments, {
      timeoutMs: cluster.timeoutMs,
      topics: [],
      unknownTags,
    });
    check(what, response.errorCode, response.errorMessage);
    return readResponseTag("decommission", response.unknownTags);
  });
  if (result) return result;
  const remedy = `move the replicas with moldau rebalance apply --remove ${request.brokerId}`;
  throw refused(what, KafkaError.UNSUPPORTED_VERSION, `the controller is Apache Kafka; ${remedy}`);
}
