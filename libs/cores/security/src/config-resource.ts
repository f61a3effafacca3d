import { ConfigResourceType } from "@moldau/metadata";
import { AclResourceType, CLUSTER_NAME } from "./acl-codes";

/** The resource whose ACLs protect a configuration: a topic or a group itself, and the cluster for all others. */
export function aclResourceOfConfig(resourceType: number, resourceName: string) {
  if (resourceType === ConfigResourceType.TOPIC) return { type: AclResourceType.TOPIC, name: resourceName };
  if (resourceType === ConfigResourceType.GROUP) return { type: AclResourceType.GROUP, name: resourceName };
  return { type: AclResourceType.CLUSTER, name: CLUSTER_NAME };
}
