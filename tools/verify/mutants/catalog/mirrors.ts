import type { Mutant } from "../mutant";

const copy = "libs/services/mirror-agent/src/copy";
const mirror = { arena: "cluster", profile: "mirror" } as const;

export const mirrorMutants: readonly Mutant[] = [
  {
    name: "mirror-no-epoch-raise",
    ...mirror,
    file: `${copy}/append-pieces.ts`,
    find: "await raiseEpochs(local, name, pieces);",
    replace: "",
    breaks: ["unfinished"],
    why: "followers drop batches of a later epoch, so the leader rejects them, and the copy would stand still after elections at the source",
  },
  {
    name: "mirror-no-producer-reset",
    ...mirror,
    file: "libs/cores/partition/src/producer-state.ts",
    find: "producerId >= marker.firstKeptId && producerId < marker.endKeptId",
    replace: "producerId >= 0",
    breaks: ["mirror-lost-write", "mirror-write-failed"],
    why: "the batches of a local producer with the id of a mirrored one would be acknowledged as duplicates",
  },
  {
    name: "mirror-no-offset-cap",
    ...mirror,
    file: "libs/cores/mirror/src/group-offsets.ts",
    find: "Math.min(each.offset, end)",
    replace: "each.offset",
    breaks: ["mirror-offset-beyond-end", "mirror-group-skips"],
    why: "after a failover, a group would skip the records that producers write next",
  },
  {
    name: "mirror-early-acknowledgement",
    ...mirror,
    file: `${copy}/forwarder.ts`,
    find: "await this.#awaitCopies(",
    replace: "void this.#awaitCopies(",
    breaks: ["mirror-lost-write"],
    why: "a takeover would lose the forwarded writes that only the source has",
  },
];
