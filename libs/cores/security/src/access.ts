import { type AclOperation, AclResourceType } from "./acl-codes";
import { operationBits, operationsOf } from "./operation-bits";

/** Who sent a request. */
export interface Requester {
  /** Type and name: "User:alice"; "User:ANONYMOUS" without a login. */
  readonly principal: string;
  /** The client's address as Java writes it: "10.0.0.1", "0:0:0:0:0:0:0:1". */
  readonly host: string;
  /** The tenant to whose names a gateway has confined the request. Only then can a tenant's user have permissions on the cluster. */
  readonly tenant?: string | undefined;
}

/** The requester of what a role does on its own behalf. No client has such a principal: all of theirs begin with "User:". */
export const NODE_PRINCIPAL = "Node:moldau";

/**
 * What a role asks before it acts for a client. While this process does not know the cluster's ACLs, all questions about others than
 * super users throw `AclsUnknown`: a client would take a denial as final.
 */
export interface Access {
  /** Whether ACLs apply, which can change while the process runs. Otherwise all operations are allowed. */
  readonly isOn: boolean;
  /** `quiet`: a denial is not logged, since the request is allowed or denied by another right. */
  allows(
    who: Requester,
    operation: AclOperation,
    type: AclResourceType,
    name: string,
    options?: { quiet?: boolean },
  ): boolean;
  /** Whether the operation is allowed on any resource of the type, existing or not. */
  allowsAny(who: Requester, operation: AclOperation, type: AclResourceType): boolean;
  /** The operations that are allowed on a resource, as a bit field (KIP-430). */
  operationBits(who: Requester, type: AclResourceType, name: string): number;
}

/** The ACLs have not been loaded yet. The request is to be answered with an error after which clients try again. */
export class AclsUnknown extends Error {
  override name = "AclsUnknown";
}

const allBits = new Map(
  Object.values(AclResourceType).map((type) => [type, operationBits(operationsOf.get(type) ?? [])]),
);

/** A cluster without an authorizer. */
export const openAccess: Access = {
  isOn: false,
  allows: () => true,
  allowsAny: () => true,
  operationBits: (_who, type) => allBits.get(type)!,
};
