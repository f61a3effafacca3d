// The choices of the form for ACLs, in the words of the client library.
export const aclResourceTypes = ["topic", "group", "cluster", "transactional-id", "delegation-token", "user"];
export const aclOperations = [
    "read",
    "write",
    "describe",
    "create",
    "delete",
    "alter",
    "describe-configs",
    "alter-configs",
    "cluster-action",
    "idempotent-write",
    "create-tokens",
    "describe-tokens",
    "two-phase-commit",
    "all",
];
//# sourceMappingURL=acl-words.js.map