import type { Mutant } from "../mutant";

const CORE = "libs/cores/share-partition/src";
const BROKER = "libs/roles/broker/src/share";
const CLIENT = "libs/sdk/client/src/share";
const inModelTest = { arena: "cluster", profile: "queue" } as const;

/** Faults against the promises of a job queue: only a job's own failure counts, no worker idles, and every job ends once. */
export const queueMutants: readonly Mutant[] = [
  {
    name: "queue-counts-returned-jobs",
    ...inModelTest,
    file: `${CORE}/transitions.ts`,
    find: "range.deliveryCount--;",
    replace: "",
    breaks: ["queue-attempt-without-failure"],
    why: "a job that was only prefetched or postponed has not failed",
  },
  {
    name: "queue-blames-neighbors-of-a-crash",
    ...inModelTest,
    file: `${CORE}/transitions.ts`,
    find: 'if (range.holding === "alone")',
    replace: "if (range.interruptions > 0)",
    breaks: ["queue-attempt-without-failure"],
    why: "any job of the worker may have crashed it",
  },
  {
    name: "queue-fails-jobs-in-registry-outage",
    ...inModelTest,
    file: `${CLIENT}/deserialize-job.ts`,
    find: "retriable === true || ",
    replace: "",
    breaks: ["queue-attempt-without-failure", "queue-idle-worker"],
    why: "an outage of the registry says nothing about a job",
  },
  {
    name: "queue-expires-locks-of-computing-handlers",
    ...inModelTest,
    file: `${CORE}/transitions.ts`,
    find: " + range.extraLockMs",
    replace: "",
    breaks: ["queue-repeated-job"],
    why: "a handler that computes cannot renew its lock",
  },
  {
    name: "queue-divides-partitions-among-workers",
    ...inModelTest,
    file: `${CLIENT}/share-member.ts`,
    find: "takesAllPartitions: worker !== undefined",
    replace: "takesAllPartitions: false",
    breaks: ["queue-idle-worker"],
    why: "the jobs of a busy worker's partitions would wait for it",
  },
  {
    name: "queue-hoards-fetched-jobs",
    ...inModelTest,
    file: `${CLIENT}/share-member.ts`,
    find: "if (lease.extensions && lease.acquiredAtMs < beforeMs)",
    replace: "if (this.closing)",
    breaks: ["queue-idle-worker"],
    why: "a fetched job would wait for a long one",
  },
  {
    name: "queue-counts-waiting-jobs-as-locks",
    ...inModelTest,
    file: `${CORE}/share-partition.ts`,
    find: "this.counts.acquired - this.counts.archiving;",
    replace: "this.#window.unfinished;",
    breaks: ["queue-idle-worker"],
    why: "delayed jobs would use up the locks",
  },
  {
    name: "queue-repeats-dead-letters",
    ...inModelTest,
    file: `${BROKER}/unique-dead-letters.ts`,
    find: "if (repeated === 0) return bytes;",
    replace: "return bytes;",
    breaks: ["queue-dead-letter"],
    why: "an append that has timed out may be in the log",
  },
  {
    name: "queue-keeps-large-job-forever",
    ...inModelTest,
    file: `${BROKER}/dead-letter-writer.ts`,
    find: "if (drafts.length > 1) return;",
    replace: "return;",
    breaks: ["queue-lost-job"],
    why: "a dead letter is larger than its job",
  },
  {
    name: "queue-skip-forgets-finished-jobs",
    ...inModelTest,
    file: "libs/cores/share-state/src/share-state-machine.ts",
    find: "const keeps = keepFinished &&",
    replace: "const keeps = false &&",
    breaks: ["queue-redrive"],
    why: "any number of jobs after the skipped one may be finished",
  },
  {
    name: "queue-new-leader-ignores-running-jobs",
    ...inModelTest,
    file: `${CORE}/durable-state.ts`,
    find: "batch.member && settings.ordersByKey",
    replace: "false",
    breaks: ["queue-key-order"],
    why: "a job of the previous leader may still be running",
  },
];
