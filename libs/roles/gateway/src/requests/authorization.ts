import { AclOperation, AclResourceType, CLUSTER_NAME, denialFor } from "@moldau/security";
import type { Gateway } from "../gateway";
import type { Call } from "./call";

export const { TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID } = AclResourceType;
export const TOPIC_DENIED = denialFor[TOPIC].errorCode;
export const CLUSTER_DENIED = denialFor[CLUSTER].errorCode;

/** Whether the client is authorized for `operation` on the topic, whether or not the topic exists. */
export function mayUse(call: Call, { access }: Gateway, operation: AclOperation, topic: string): boolean {
  return access.allows(call.requester, operation, TOPIC, topic);
}

/**
 * Whether the client is authorized for `operation` on the cluster. Set `quiet` if another permission may allow the request, so
 * that a denial is not logged.
 */
export function mayUseCluster(
  call: Call,
  { access }: Gateway,
  operation: AclOperation,
  options?: { quiet: boolean },
): boolean {
  return access.allows(call.requester, operation, CLUSTER, CLUSTER_NAME, options);
}
