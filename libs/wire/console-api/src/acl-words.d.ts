export declare const aclResourceTypes: readonly ["topic", "group", "cluster", "transactional-id", "delegation-token", "user"];
export declare const aclOperations: readonly ["read", "write", "describe", "create", "delete", "alter", "describe-configs", "alter-configs", "cluster-action", "idempotent-write", "create-tokens", "describe-tokens", "two-phase-commit", "all"];
