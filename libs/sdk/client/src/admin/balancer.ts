import { KafkaError } from "@moldau/base";
import type { BalancerStatus, DecommissionRequest, DecommissionResult } from "@moldau/extensions";
import { BALANCER_STATUS_TAG, DECOMMISSION_TAG, jsonTag, readJsonTag } from "@moldau/protocol";
import { calls } from "../calls";
import { check, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { onController } from "./on-controller";

export async function describeBalancer(cluster: Cluster): Promise<BalancerStatus | undefined> {
  let status: unknown;
  await onController(cluster, async (ask) => {
    const unknownTags = [jsonTag(BALANCER_STATUS_TAG, true)];
    const response = await ask(calls.listPartitionReassignments, {
      timeoutMs: cluster.timeoutMs,
      topics: [],
      unknownTags,
    });
    check("the balancer", response.errorCode, response.errorMessage);
    status = readJsonTag(response.unknownTags, BALANCER_STATUS_TAG);
  });
  return (status ?? undefined) as BalancerStatus | undefined;
}

export async function decommissionBroker(cluster: Cluster, request: DecommissionRequest): Promise<DecommissionResult> {
  const what = `decommission broker ${request.brokerId}`;
  let result: unknown;
  await onController(cluster, async (ask) => {
    const unknownTags = [jsonTag(DECOMMISSION_TAG, request)];
    const response = await ask(calls.alterPartitionReassignments, {
      timeoutMs: cluster.timeoutMs,
      topics: [],
      unknownTags,
    });
    check(what, response.errorCode, response.errorMessage);
    result = readJsonTag(response.unknownTags, DECOMMISSION_TAG);
  });
  if (result) return result as DecommissionResult;
  const remedy = `move the replicas with moldau rebalance apply --remove ${request.brokerId}`;
  throw refused(
    what,
    KafkaError.UNSUPPORTED_VERSION,
    `the controller is Apache Kafka or an earlier release; ${remedy}`,
  );
}
