import type { Access, Requester } from "./access";
import { AclOperation, AclResourceType, CLUSTER_NAME } from "./acl-codes";

interface NamedAcl {
  readonly operation: keyof typeof AclOperation;
  readonly type: keyof typeof AclResourceType;
  readonly name?: string;
  readonly quiet?: boolean;
}

/** Checks the ACLs that the table of extension calls names. */
export function aclCheck(access: Pick<Access, "allows">, requester: Requester): (acl: NamedAcl) => boolean {
  return ({ operation, type, name = CLUSTER_NAME, quiet = false }) =>
    access.allows(requester, AclOperation[operation], AclResourceType[type], name, { quiet });
}
