import { type AclOperation, AclResourceType } from "./acl-codes";
import { operationBits, operationsOf } from "./operation-bits";

/** The sender of a request. */
export interface Requester {
  /** The type and the name, such as "User:alice". It is "User:ANONYMOUS" without authentication. */
  readonly principal: string;
  /** The client's address as Java writes it: "10.0.0.1", "0:0:0:0:0:0:0:1". */
  readonly host: string;
  /** The tenant to whose names a gateway has confined the request. Only then can a tenant's user have permissions on the cluster. */
  readonly tenant?: string | undefined;
}

/** The principal for what a role does on its own behalf. No client has it, because all their principals begin with "User:". */
export const NODE_PRINCIPAL = "Node:moldau";

/**
 * The authorizer that a role consults before it acts for a client. Until this process has loaded the cluster's ACLs, every check
 * throws `AclsUnknown`, except for super users, because a client would take a denial as final.
 */
export interface Access {
  /** Whether ACLs apply, which can change while the process runs. Otherwise all operations are allowed. */
  readonly isOn: boolean;
  /** With `quiet`, a denial is not logged, because another permission decides about the request. */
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

/** The ACLs have not been loaded yet. The request must get a retriable error. */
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
