import { AclOperation, AclResourceType, BITS_NOT_REQUESTED, CLUSTER_NAME } from "@moldau/security";
import type { Gateway } from "./gateway";
import type { Call } from "./requests/call";

/** The operations on a topic that the client may do, as a bit field of KIP-430. */
export function topicOperations({ requester }: Call, { access }: Gateway, name: string): number {
  return access.operationBits(requester, AclResourceType.TOPIC, name);
}

/** Returns the operations that a client may perform on the cluster, as bits. They are 0 if it may not describe the cluster. */
export function clusterOperations({ requester }: Call, { access }: Gateway): number {
  return access.allows(requester, AclOperation.DESCRIBE, AclResourceType.CLUSTER, CLUSTER_NAME)
    ? access.operationBits(requester, AclResourceType.CLUSTER, CLUSTER_NAME)
    : 0;
}

/** The value of such a bit field if it was not requested. */
export const noOperations = BITS_NOT_REQUESTED;
