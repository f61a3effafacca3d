// Finds the ACLs, users and quotas that a cluster stores although they can never apply. Kafka's protocol accepts them, so the
// console, the `moldau` command and `moldau apply` check what a person has written before they send it.

type ResourceType = "topic" | "group" | "cluster" | "transactional-id" | "delegation-token" | "user";
type Operation =
  | ("all" | "read" | "write" | "create" | "delete" | "alter" | "describe" | "describe-configs" | "alter-configs")
  | ("cluster-action" | "idempotent-write" | "create-tokens" | "describe-tokens" | "two-phase-commit");

/** What can be allowed on each type of resource, besides "all". Source: org.apache.kafka.security.authorizer.AclEntry. */
export const operationsOn: Readonly<Record<ResourceType, readonly Operation[]>> = {
  topic: ["read", "write", "create", "describe", "delete", "alter", "describe-configs", "alter-configs"],
  group: ["read", "describe", "delete", "describe-configs", "alter-configs"],
  cluster: ["create", "cluster-action", "describe-configs", "alter-configs", "idempotent-write", "alter", "describe"],
  "transactional-id": ["describe", "write", "two-phase-commit"],
  "delegation-token": ["describe"],
  user: ["create-tokens", "describe-tokens"],
};

type Pattern = { resourceName: string; patternType: "literal" | "prefixed" };
type AclNames = Record<"principal" | "host" | "resourceType" | "resourceName" | "patternType", string>;

const USER_TYPE = /^\s*user\s*:/i;

/** Turns `alice` and `user:alice` into `User:alice`. A name with another principal type stays as it is. */
export function principalOf(typed: string): string {
  if (USER_TYPE.test(typed)) return typed.replace(USER_TYPE, "User:");
  return /^[A-Z]\w*:/.test(typed) ? typed : `User:${typed}`;
}

/** Turns `orders-*` into a prefix. Any other name is literal, including the wildcard `*`. */
export function patternOf(typed: string): Pattern {
  return typed.length > 1 && typed.endsWith("*")
    ? { resourceName: typed.slice(0, -1), patternType: "prefixed" }
    : { resourceName: typed, patternType: "literal" };
}

/** Why no request would ever match the ACL, with the remedy; undefined if it can take effect. */
export function aclMistake({ principal, host, resourceType, resourceName, patternType }: AclNames): string | undefined {
  return (
    principalMistake(principal) ??
    patternMistake(resourceName, patternType) ??
    (resourceType === "topic" ? topicMistake(resourceName) : undefined) ??
    hostMistake(host)
  );
}

/** Why a user, or the user of a quota, must not have this name; undefined if the name is fine. */
export function userMistake(user: string): string | undefined {
  if (USER_TYPE.test(user)) return `the user "${user}" is written as a principal; omit "${USER_TYPE.exec(user)![0]}"`;
  // The subject of a certificate may have asterisks and commas, as in CN=*.example.com,O=Shop.
  return (
    spaceMistake("user", user) ??
    (user.includes("=") ? undefined : (wildcardMistake("user", user) ?? listMistake(user)))
  );
}

/** Why a quota would apply to no client; undefined if it can take effect. Null stands for the default entity. */
export function quotaMistake(entity: Partial<Record<"user" | "clientId", string | null>>): string | undefined {
  const { user, clientId } = entity;
  const ofClient = clientId
    ? (spaceMistake("client id", clientId) ?? wildcardMistake("client id", clientId))
    : undefined;
  return (user ? userMistake(user) : undefined) ?? ofClient;
}

function principalMistake(principal: string): string | undefined {
  if (principal.startsWith("User:")) {
    if (principal === "User:") return "the principal needs a name, as in User:alice";
    return principal === "User:*" ? undefined : userMistake(principal.slice("User:".length));
  }
  // The authorizers of other clusters may know further types, such as Group.
  return USER_TYPE.test(principal)
    ? `the principal "${principal}" matches no user; write ${principalOf(principal)}`
    : spaceMistake("principal", principal);
}

function patternMistake(name: string, patternType: string): string | undefined {
  if (name === "*")
    return patternType === "literal" ? undefined : 'the prefix "*" matches nothing; the literal name "*" matches all';
  const { resourceName: prefix } = patternOf(name);
  if (prefix.includes("*")) return `the name "${name}" matches nothing; an ACL needs a whole name, a prefix or "*"`;
  if (prefix !== name) return `the name "${name}" matches nothing; make it a prefix pattern with the name "${prefix}"`;
  return spaceMistake("name", name);
}

/** Other characters that no topic has are accepted, because a topic's ACL also governs the subject of its name, such as `:.eu:a/b.proto`. */
function topicMistake(name: string): string | undefined {
  return /[,\s]/.test(name)
    ? `the name "${name}" matches no topic, because a topic's name has no commas or spaces; add one ACL for each topic`
    : undefined;
}

function listMistake(user: string): string | undefined {
  return user.includes(",") ? `the user "${user}" is taken as one name, and not as a list; name one user` : undefined;
}

/** Kafka compares the host with the text of the client's address, in which IPv6 has all eight groups. */
function hostMistake(host: string): string | undefined {
  if (/^(\*|(\d+\.){3}\d+|([\da-f]+:){7}[\da-f]+|[\da-fA-F.:]+\/\d+)$/.test(host)) return undefined;
  return `the host "${host}" matches no client; write "*", an address such as 10.0.0.7 or 0:0:0:0:0:0:0:1, or a range such as 10.0.0.0/8`;
}

function spaceMistake(noun: string, name: string): string | undefined {
  return name === name.trim() ? undefined : `the ${noun} "${name}" begins or ends with a space; remove it`;
}

function wildcardMistake(noun: string, name: string): string | undefined {
  return name.includes("*")
    ? `the ${noun} "${name}" is taken literally, and not as a pattern; name one ${noun}`
    : undefined;
}
