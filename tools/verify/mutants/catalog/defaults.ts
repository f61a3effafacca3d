import type { Mutant } from "../mutant";

const inProfile = { arena: "cluster", profile: "power" } as const;

/** Faults against the promise that acks=all survives the power failure of one machine without any setting. */
export const defaultsMutants: readonly Mutant[] = [
  {
    name: "never-syncs-by-default",
    ...inProfile,
    file: "libs/cores/config-keys/src/definitions/moldau-definitions.ts",
    find: 'default: "auto",\n    documentation:\n      "When records are synced',
    replace: 'default: "buffer",\n    documentation:\n      "When records are synced',
    breaks: ["lost-write", "read-then-truncated"],
    why: "the page cache of one machine does not survive its power failure",
  },
  {
    name: "only-single-replicas-sync",
    ...inProfile,
    file: "libs/cores/partition/src/leader-steps.ts",
    find: "syncedEnd < writtenEnd && this.isAlone",
    replace: "syncedEnd < writtenEnd && this.isAlone && this.replicationFactor === 1",
    breaks: ["lost-write", "read-then-truncated"],
    why: "an ISR can shrink to one replica, and several replicas can share a machine",
  },
  {
    name: "one-replica-by-default",
    ...inProfile,
    file: "libs/cores/metadata/src/replication-factors.ts",
    find: "Math.min(DEFAULT_REPLICAS, brokerCountOf(image))",
    replace: "1",
    breaks: ["too-few-replicas"],
    why: "the loss of one disk would lose the topic",
  },
  {
    name: "topics-never-grow",
    ...inProfile,
    file: "libs/cores/balancer/src/next-moves.ts",
    find: "yield* addReplicas(layout);",
    replace: "",
    breaks: ["too-few-replicas"],
    why: "the topics of a cluster's first seconds would keep one replica",
  },
];
