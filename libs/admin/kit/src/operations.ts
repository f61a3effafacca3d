import type { AclOperation, AclResourceType } from "@moldau/client";

/** What can be allowed on each type of resource, besides "all". Source: org.apache.kafka.security.authorizer.AclEntry. */
export const operationsOn: Readonly<Record<AclResourceType, readonly AclOperation[]>> = {
  topic: ["read", "write", "create", "describe", "delete", "alter", "describe-configs", "alter-configs"],
  group: ["read", "describe", "delete", "describe-configs", "alter-configs"],
  cluster: ["create", "cluster-action", "describe-configs", "alter-configs", "idempotent-write", "alter", "describe"],
  "transactional-id": ["describe", "write", "two-phase-commit"],
  "delegation-token": ["describe"],
  user: ["create-tokens", "describe-tokens"],
};

/** The name of the only resource of type cluster. */
export const CLUSTER = "kafka-cluster";

/** The permissions of a program that writes, or reads, as kafka-acls --producer and --consumer give them. */
export const roles = {
  producer: {
    topic: ["write", "describe", "create"],
    "transactional-id": ["write", "describe"],
  },
  consumer: {
    topic: ["read", "describe"],
    group: ["read"],
  },
} as const;
