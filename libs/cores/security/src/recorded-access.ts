import type { Access, Requester } from "./access";
import { AclOperation, AclResourceType } from "./acl-codes";
import { nameOfCode } from "./code-names";
import { type AuthorizingRole, apiPermissions } from "./api-permissions";
import { operationBits, operationsOf } from "./operation-bits";

/**
 * An `Access` for tests of roles. It allows the permissions in `granted`, such as "READ TOPIC orders", or "READ TOPIC" for all
 * topics. It records each checked permission in `asked`, as "READ TOPIC".
 */
export class RecordedAccess implements Access {
  readonly isOn = true;
  readonly granted = new Set<string>();
  readonly asked = new Set<string>();

  allows(_who: Requester, operation: AclOperation, type: AclResourceType, name: string): boolean {
    const right = `${nameOfCode(AclOperation, operation)} ${nameOfCode(AclResourceType, type)}`;
    this.asked.add(right);
    return this.granted.has(right) || this.granted.has(`${right} ${name}`);
  }

  allowsAny(_who: Requester, operation: AclOperation, type: AclResourceType): boolean {
    const right = `${nameOfCode(AclOperation, operation)} ${nameOfCode(AclResourceType, type)}`;
    this.asked.add(right);
    return [...this.granted].some((each) => each.startsWith(right));
  }

  /** Records nothing in `asked`, because the client only wants to know its permissions. */
  operationBits(_who: Requester, type: AclResourceType, name: string): number {
    return operationBits(
      operationsOf.get(type)!.filter((operation) => {
        const right = `${nameOfCode(AclOperation, operation)} ${nameOfCode(AclResourceType, type)}`;
        return this.granted.has(right) || this.granted.has(`${right} ${name}`);
      }),
    );
  }
}

/** What `apiPermissions` says of an API and a role, in the words of `RecordedAccess.asked`. */
export function listedPermissions(apiKey: number, role: AuthorizingRole): Set<string> {
  return new Set(
    apiPermissions
      .get(apiKey)!
      .needs.filter((each) => each.role === role)
      .map(({ operation, type }) => `${nameOfCode(AclOperation, operation)} ${nameOfCode(AclResourceType, type)}`),
  );
}
