// Whether ACLs apply is a property of the cluster, so that a node whose configuration lacks the authorizer does not open it.
import { BALANCER_RESOURCE_TYPE } from "./balancer-intent";
import type { MetadataImage } from "./image";
import { type MetadataRecord, record } from "./records";

/** The values of `super.users` and `allow.everyone.if.no.acl.found`. */
export interface AclPolicy {
  readonly superUsers: readonly string[];
  readonly opensUncovered: boolean;
}

/** Every release applies records of the balancer's resource type, and no client can read or change them. */
const KEY = { resourceType: BALANCER_RESOURCE_TYPE, resourceName: "security", name: "acls" };

/** The controllers' policy; undefined if they have no authorizer. */
export function storedAclPolicy(image: Pick<MetadataImage, "configs">): AclPolicy | undefined {
  const text = image.configs(KEY.resourceType, KEY.resourceName).get(KEY.name);
  return text === undefined ? undefined : (JSON.parse(text) as AclPolicy);
}

export function isSameAclPolicy(a: AclPolicy | undefined, b: AclPolicy | undefined): boolean {
  return a?.opensUncovered === b?.opensUncovered && a?.superUsers.join(";") === b?.superUsers.join(";");
}

export function aclPolicyRecord(policy: AclPolicy | undefined): MetadataRecord {
  return record("ConfigRecord", { value: policy === undefined ? null : JSON.stringify(policy), ...KEY });
}
