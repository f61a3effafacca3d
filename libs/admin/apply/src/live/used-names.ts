import { DEAD_LETTER_KEY } from "../cluster/groups";
import { aclOf, credentialOf, entityOf } from "../planner/names";
import type { Resource } from "../planner/resource";

/** Something that a document changes or gives access to. `cluster` stands for all that no single name confines. */
export interface UsedName {
  readonly type: "topic" | "group" | "transactional-id" | "user" | "subject" | "connector" | "sql" | "cluster";
  readonly name: string;
}

/**
 * Returns the names that a resource uses. The principal of an ACL is not among them, so the owner of a topic can share it
 * with any user.
 */
export function namesUsedBy({ type, name, fields, needs = [] }: Omit<Resource, "at">): UsedName[] {
  switch (type) {
    case "queue":
    case "group": {
      const deadLetters = fields[DEAD_LETTER_KEY];
      return [{ type: "group", name }, ...(deadLetters ? [{ type: "topic", name: deadLetters } as const] : [])];
    }
    case "user":
      return [{ type, name: credentialOf(name).user }];
    case "quota": {
      const { user } = entityOf(name);
      return [user ? { type: "user", name: user } : { type: "cluster", name: `the quota of ${name}` }];
    }
    case "acl": {
      const { resourceType, resourceName } = aclOf(name);
      return resourceType === "topic" || resourceType === "group" || resourceType === "transactional-id"
        ? [{ type: resourceType, name: resourceName }]
        : [{ type: "cluster", name: `an ACL for the type ${resourceType}` }];
    }
    case "tenant":
    case "member":
    case "policy":
    case "offer":
    case "alias":
      return [{ type: "cluster", name: `the ${type} ${name}` }];
    case "schema":
      return [name, ...needs].map((subject) => ({ type: "subject", name: subject }));
    case "topic":
    case "sql":
    case "connector":
      return [{ type, name }];
  }
}
