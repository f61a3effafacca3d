import type { Mutant } from "../mutant";

const BROKER = "libs/roles/broker/src";
const CONTROL = "libs/cores/control/src";
const RAFT = "libs/cores/raft/src";
const inProfile = { arena: "cluster", profile: "damage" } as const;

/** Faults against the promise that one intact replica is enough. */
export const damageMutants: readonly Mutant[] = [
  {
    name: "elects-without-waiting",
    ...inProfile,
    file: `${CONTROL}/replicas/recover-leaders.ts`,
    find: "if (comparison.awaited.length === 0) return",
    replace: "if (comparison.best) return",
    breaks: ["record-missing", "copy-erased"],
    why: "a replica that is still down may be the only complete one",
  },
  {
    name: "elects-first-log",
    ...inProfile,
    file: `${CONTROL}/replicas/recover-leaders.ts`,
    find: "mostComplete(known, wasEligible)",
    replace: "known[0]",
    breaks: ["record-missing", "copy-erased", "false-alarm"],
    why: "the other replicas would truncate their logs to a shorter one",
  },
  {
    name: "comparison-counts-as-unclean",
    ...inProfile,
    file: `${CONTROL}/replicas/recover-leaders.ts`,
    find: "unclean: !isComplete",
    replace: "unclean: true",
    breaks: ["false-alarm"],
    why: "an election that loses nothing must not raise the alert for data loss",
  },
  {
    name: "shortened-log-stays-eligible",
    ...inProfile,
    file: `${CONTROL}/nodes/registration.ts`,
    find: " || lost.has(`${name}-${partition}`)",
    replace: "",
    breaks: ["record-missing", "copy-erased"],
    why: "a clean stop says nothing about what happened to the files afterwards",
  },
  {
    name: "killed-replica-stays-eligible",
    ...inProfile,
    file: `${CONTROL}/nodes/registration.ts`,
    find: "previousIncarnationIds.length > 0 && !trustsKilled",
    replace: "false",
    breaks: ["record-missing", "copy-erased"],
    why: "an outdated snapshot of a disk looks like the disk of a killed broker",
  },
  {
    name: "voter-ignores-its-lost-entries",
    ...inProfile,
    file: `${RAFT}/election.ts`,
    find: " && (lostEnd === undefined || !isBehind({ index, term }, lostEnd))",
    replace: "",
    breaks: ["metadata-lost"],
    direct: "a voter with a shortened log votes as if it were complete",
    why: "it would help elect a leader without committed entries",
  },
  {
    name: "restarted-majority-elects-at-once",
    ...inProfile,
    file: `${RAFT}/election.ts`,
    find: " && !awaitsAllVoters(state, state.role.votes)",
    replace: "",
    breaks: ["metadata-lost"],
    direct: "a restarted majority waits for the remaining voter",
    why: "voters on outdated disks would overrule a running voter with the whole log",
  },
  {
    name: "broker-follows-older-metadata",
    ...inProfile,
    file: `${BROKER}/directories/applied-metadata.ts`,
    find: "if (observer.isRolledBack) return this.onRollback();",
    replace: "",
    breaks: ["metadata-lost", "copy-erased"],
    why: "it would delete the logs of all newer topics",
  },
  {
    name: "broker-registers-with-older-metadata",
    ...inProfile,
    file: "libs/roles/controller/src/nodes/node-services.ts",
    find: "await lacksMetadataOf(request)",
    replace: "false",
    breaks: ["metadata-lost"],
    why: "an outdated ISR would choose the leader",
  },
];
