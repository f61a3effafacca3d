import type { MetadataImage } from "@moldau/metadata";
import { type Access, AclOperation, CLUSTER_NAME, type Requester } from "@moldau/security";
import { tenantOf } from "@moldau/tenants";
import { CLUSTER, GROUP, TOPIC } from "../requests/authorization";
import { permissionsOf } from "../workloads/permitted";
import type { Viewer } from "./select-clients";

const { DESCRIBE } = AclOperation;

/**
 * Every caller sees the clients of its own principal. Describe on the cluster shows all clients, but a tenant's user has that
 * permission only within its tenant. The names of topics and groups need Describe on them.
 */
export function viewerOf(requester: Requester, access: Pick<Access, "allows">, image: MetadataImage): Viewer {
  const may = permissionsOf(requester, access);
  const describesCluster = may(DESCRIBE, CLUSTER, CLUSTER_NAME);
  const tenant = tenantOf(image, requester.principal)?.name;
  const isInScope = (principal: string) => tenant === undefined || tenantOf(image, principal)?.name === tenant;
  return {
    seesNodes: describesCluster && tenant === undefined,
    seesClientsOf: memoized(
      (principal) => principal === requester.principal || (describesCluster && isInScope(principal)),
    ),
    seesTopic: memoized((name) => may(DESCRIBE, TOPIC, name)),
    seesGroup: memoized((name) => may(DESCRIBE, GROUP, name)),
  };
}

/** Thousands of clients have the same few names. */
function memoized(decide: (name: string) => boolean): (name: string) => boolean {
  const decided = new Map<string, boolean>();
  return (name) => {
    if (!decided.has(name)) decided.set(name, decide(name));
    return decided.get(name)!;
  };
}
