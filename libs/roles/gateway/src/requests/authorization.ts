import { AclOperation, AclResourceType, CLUSTER_NAME, denialFor } from "@moldau/security";
import type { Gateway } from "../gateway";
import type { Call } from "./call";

export const { TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID } = AclResourceType;
export const TOPIC_DENIED = denialFor[TOPIC].errorCode;
export const CLUSTER_DENIED = denialFor[CLUSTER].errorCode;

/** Whether the client may do this with the topic, existing or not. */
export function mayUse(call: Call, { access }: Gateway, operation: AclOperation, topic: string): boolean {
  return access.allows(call.requester, operation, TOPIC, topic);
}

/** Whether the client may do this with the cluster. `quiet`: another right may allow the request as well. */
export function mayUseCluster(
  call: Call,
  { access }: Gateway,
  operation: AclOperation,
  options?: { quiet: boolean },
): boolean {
  return access.allows(call.requester, operation, CLUSTER, CLUSTER_NAME, options);
}
