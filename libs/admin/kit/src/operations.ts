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
