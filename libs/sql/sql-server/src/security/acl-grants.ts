// A persistent query runs with the server's credentials, and outlives the request that has proved its owner's
// permissions. The server notices revoked permissions by evaluating the cluster's ACLs as Kafka's standard authorizer
// does, except that it does not know its own address, and so ignores DENY for single hosts.
import type { Acl } from "@moldau/client";

export interface Access {
  readonly operation: "read" | "write";
  readonly topic: string;
}

export interface Grant extends Access {
  /** The topic had no ACLs, and was open to everyone (`allow.everyone.if.no.acl.found`). */
  readonly wasOpen?: boolean;
}

/**
 * Returns the accesses that a later change of ACLs can revoke, among those that the cluster has just allowed. An access that no
 * ACL explains is omitted, because the principal is then a super user.
 */
export function grantsOf(
  acls: readonly Acl[],
  { principal, isAdministrator }: { principal: string; isAdministrator: boolean },
  accesses: readonly Access[],
): Grant[] {
  return accesses.flatMap((access): Grant[] => {
    const verdict = evaluate(acls, principal, access);
    if (verdict === "allowed") return [access];
    return verdict === "noAcls" && !isAdministrator ? [{ ...access, wasOpen: true }] : [];
  });
}

export function findRevoked(acls: readonly Acl[], principal: string, grants: readonly Grant[]): Grant | undefined {
  return grants.find((grant) => {
    const verdict = evaluate(acls, principal, grant);
    return verdict === "denied" || (verdict === "noAcls" && !grant.wasOpen);
  });
}

function evaluate(acls: readonly Acl[], principal: string, { operation, topic }: Access) {
  const ofTopic = acls.filter(({ patternType, resourceName }) =>
    patternType === "prefixed" ? topic.startsWith(resourceName) : resourceName === topic || resourceName === "*",
  );
  if (ofTopic.length === 0) return "noAcls";
  const matching = ofTopic.filter(
    (acl) => [principal, "User:*"].includes(acl.principal) && [operation, "all"].includes(acl.operation),
  );
  const isDenied = matching.some(({ permission, host }) => permission === "deny" && host === "*");
  return !isDenied && matching.some(({ permission }) => permission === "allow") ? "allowed" : "denied";
}
