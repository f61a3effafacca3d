import type { Mutant } from "../mutant";

/** Faults in groups; most of them assign a partition to two members at once. */
export const groupMutants: readonly Mutant[] = [
  {
    name: "group-gives-what-is-not-given-up",
    arena: "cluster",
    profile: "groups",
    file: "libs/cores/groups/src/consumer/reconcile.ts",
    find: "const gets = missing.filter((partition) => !group.isOwned(topicId, partition));",
    replace: "const gets = missing;",
    breaks: ["double-assignment"],
    why: "a member would get its target assignment while the former owner still uses the partitions",
  },
  {
    name: "group-frees-without-waiting",
    arena: "cluster",
    profile: "groups",
    file: "libs/cores/groups/src/consumer/reconcile.ts",
    find: "if (revoked.size > 0 && stillOwns(owned, revoked)) {",
    replace: "if (revoked.size < 0) {",
    breaks: ["double-assignment"],
    why: "a revoked partition would be free at once, and not after the member has confirmed it",
  },
  {
    name: "group-forgets-what-is-being-given-up",
    arena: "cluster",
    profile: "groups",
    file: "libs/cores/groups/src/consumer/owned-partitions.ts",
    find: "mergeLists(held?.assigned.get(topicId) ?? [], held?.pendingRevocation.get(topicId) ?? [])",
    replace: "mergeLists(held?.assigned.get(topicId) ?? [], [])",
    breaks: ["double-assignment"],
    why: "partitions that a member still has to give up would count as free",
  },
  {
    name: "group-forgets-a-call-that-is-asked-again",
    arena: "cluster",
    profile: "groups",
    file: "libs/cores/groups/src/classic/waiting-calls.ts",
    find: "return [...waiting, call];",
    replace: "return [call];",
    breaks: ["request-unanswered"],
    why: "a waiting JoinGroup or SyncGroup would never be answered if its member sends another one",
  },
];
