import type { KeyDeclarations } from "./definition";
import { javaClass } from "./java-classes";

/** The authorizers that use Kafka's ACLs, including those of former Kafka versions. */
export const authorizers: readonly string[] = [
  "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "kafka.security.authorizer.AclAuthorizer",
  "kafka.security.auth.SimpleAclAuthorizer",
];

/** Validates a list of principals. Each principal must include its type, because a name alone matches no principal. */
function principals(value: string): string | undefined {
  const wrong = value
    .split(";")
    .map((each) => each.trim())
    .find((each) => each !== "" && !each.includes(":"));
  return wrong === undefined ? undefined : `"${wrong}" is not TYPE:NAME, e.g. User:admin`;
}

/** Configuration keys for ACLs. Source: ServerConfigs, StandardAuthorizer. */
export const accessRows = {
  "authorizer.class.name": {
    type: "string",
    default: "",
    documentation: `The authorizer. ${authorizers[0]} enforces ACLs; if empty, the other nodes' settings apply, and without those all operations are allowed.`,
    importance: "low",
    check: javaClass(authorizers, `${authorizers[0]} enforces ACLs`),
  },
  "super.users": {
    type: "string",
    default: "",
    documentation: "Super users, who are exempt from ACLs, separated by semicolons, e.g. User:admin.",
    onlyWhenSet: true,
    check: principals,
  },
  "allow.everyone.if.no.acl.found": {
    type: "boolean",
    default: false,
    documentation: "Whether all users may access a resource that has no ACLs.",
    onlyWhenSet: true,
  },
} as const satisfies KeyDeclarations;
