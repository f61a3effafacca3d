import type { Mutant } from "../mutant";

const CORE = "libs/cores/share-partition/src";
const BROKER = "libs/roles/broker/src/share";
const inSimulation = { arena: "cluster", profile: "share" } as const;

/** Faults in the records of share groups. */
export const shareGroupMutants: readonly Mutant[] = [
  {
    name: "share-releases-records-of-other-sessions",
    ...inSimulation,
    file: `${BROKER}/share-service.ts`,
    find: "(each) => each === holder",
    replace: "() => true",
    breaks: ["share-two-holders"],
    why: "the other members are still working on their records",
  },
  {
    name: "share-expires-all-locks-together",
    ...inSimulation,
    file: `${CORE}/window.ts`,
    find: "filter(({ dueMs }) => dueMs <= nowMs)",
    replace: "slice()",
    breaks: ["share-two-holders"],
    why: "the one timer fires for the earliest lock only",
  },
  {
    name: "share-confirms-accept-before-write",
    ...inSimulation,
    file: `${BROKER}/led-share-partition.ts`,
    find: "return durable;",
    replace: "return undefined;",
    breaks: ["share-returned-after-accept"],
    why: "the next leader knows only what the share coordinator has stored",
  },
  {
    name: "share-forgets-finished-ranges",
    ...inSimulation,
    file: `${CORE}/durable-state.ts`,
    find: "this.#finished.filter(({ lastOffset }) => lastOffset >= startOffset)",
    replace: "this.#finished.slice(0, 0)",
    breaks: ["share-returned-after-accept"],
    why: "the start offset does not cover records that were accepted after a slow one",
  },
  {
    name: "share-restores-unwritten-ranges-as-finished",
    ...inSimulation,
    file: `${CORE}/durable-state.ts`,
    find: "window.extend(firstOffset - 1);",
    replace: "window.endOffset = firstOffset;",
    breaks: ["share-lost-job"],
    why: "acquiring is not written, so the holes of a stored state are records that were out",
  },
  {
    name: "share-drops-dead-letter-after-failed-append",
    ...inSimulation,
    file: `${BROKER}/dead-letter-writer.ts`,
    find: "this.#problem = (error as Error).message;",
    replace: "for (const { offset } of letters) state.records.onDeadLetterWritten(offset);",
    breaks: ["share-lost-job"],
    why: "a record stays unfinished until the dead-letter topic has it",
  },
  {
    name: "share-delivers-aborted-batches",
    ...inSimulation,
    file: `${BROKER}/read-page.ts`,
    find: " && !isAborted(header, skipped)",
    replace: "",
    breaks: ["share-aborted-delivery"],
    why: "a share consumer gets no list of aborted transactions",
  },
];
