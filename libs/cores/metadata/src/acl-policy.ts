// Whether ACLs apply is a property of the cluster, so that a node whose configuration lacks the authorizer does not open it.
import type { MetadataImage } from "./image";
import type { MetadataRecord } from "./records";
import type { AclPolicy } from "./stored/schemas";
import { storedDocuments } from "./stored/stored-documents";

/** The controllers' policy; undefined if they have no authorizer. */
export function storedAclPolicy(image: Pick<MetadataImage, "configs">): AclPolicy | undefined {
  return storedDocuments.security.aclPolicy.read(image);
}

export function isSameAclPolicy(a: AclPolicy | undefined, b: AclPolicy | undefined): boolean {
  return a?.opensUncovered === b?.opensUncovered && a?.superUsers.join(";") === b?.superUsers.join(";");
}

export function aclPolicyRecord(policy: AclPolicy | undefined): MetadataRecord {
  return storedDocuments.security.aclPolicy.record(policy);
}
