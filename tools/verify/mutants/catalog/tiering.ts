import type { Mutant } from "../mutant";

const core = "libs/cores/tiering/src";
const broker = "libs/roles/broker/src/tiering";
const tiering = { arena: "cluster", profile: "tiering" } as const;

/** Faults in tiered storage. */
export const tieringMutants: readonly Mutant[] = [
  {
    name: "local-retention-before-upload",
    ...tiering,
    file: `${core}/retention.ts`,
    find: "Math.min(manifest.endOffset, log.highWatermark)",
    replace: "log.highWatermark",
    breaks: ["position-out-of-range", "lost-write", "bucket-gap"],
    why: "a segment that is not in the manifest would be deleted from the only places that have it",
  },
  {
    name: "upload-beyond-last-stable-offset",
    ...tiering,
    file: `${broker}/led-partition.ts`,
    find: "const { highWatermark, lastStableOffset } = replica;",
    replace: "const { highWatermark, highWatermark: lastStableOffset } = replica;",
    breaks: ["aborted-read", "twin-reads"],
    why: "the index of a remote segment would lack the transactions that are aborted after its upload",
  },
  {
    name: "deposed-leader-claims-manifest",
    ...tiering,
    file: `${core}/manifest.ts`,
    find: "if (claim.leaderEpoch > claimant.leaderEpoch)",
    replace: "if (claim.leaderEpoch > Infinity)",
    breaks: ["bucket-fencing"],
    direct: "a deposed leader does not write the manifest",
    why: "a leader that has not heard of its successor would take the manifest back",
  },
  {
    name: "manifest-written-unconditionally",
    ...tiering,
    file: `${broker}/partition-objects.ts`,
    find: "    const version = await this.store.call(",
    replace:
      "    expected = expected && ((await this.manifestIfAny())?.version ?? null);\n    const version = await this.store.call(",
    breaks: ["bucket-fencing", "bucket-gap"],
    direct: "a deposed leader does not write the manifest",
    why: "a former leader would overwrite what its successor has added",
  },
  {
    name: "failed-swap-counts-as-not-applied",
    ...tiering,
    file: `${broker}/manifest-writer.ts`,
    find: "    this.#version = undefined;\n",
    replace: "",
    breaks: ["bucket-gap", "twin-reads"],
    direct: "a leader learns of a write whose response was lost",
    why: "a write may take effect after its caller gave up, and the sweep would then delete a listed segment",
  },
  {
    name: "upload-not-verified",
    ...tiering,
    file: `${broker}/upload-segment.ts`,
    find: "if (sizeBytes > 0) await",
    replace: "if (sizeBytes < 0) await",
    breaks: ["bucket-gap"],
    why: "a body that was cut on its way would replace the local segment",
  },
  {
    name: "sweep-deletes-listed-pages",
    ...tiering,
    file: `${broker}/expiry.ts`,
    find: "page.endOffset <= endOffset",
    replace: "page.endOffset <= endOffset && endOffset < Infinity",
    breaks: ["bucket-gap"],
    why: "a page that is not counted as referenced is an orphan",
  },
  {
    name: "failed-uploads-stay",
    ...tiering,
    file: `${core}/keys.ts`,
    find: "Number(match[1]) <= holder.claimNumber",
    replace: "Number(match[1]) === holder.claimNumber",
    breaks: ["bucket-orphan"],
    why: "the unlisted uploads of earlier leaders would be billed for ever",
  },
  {
    name: "remote-read-without-aborted",
    ...tiering,
    file: `${core}/segment-index.ts`,
    find: "markerOffset >= from && firstOffset < to",
    replace: "markerOffset >= from && markerOffset < to && firstOffset < to",
    breaks: ["aborted-read", "twin-reads"],
    why: "a transaction's marker may follow the records that a fetch returns",
  },
  {
    name: "new-replica-without-producers",
    ...tiering,
    file: `${broker}/catch-up.ts`,
    find: "await hosted.restartAt(endOffset, producers);",
    replace: "await hosted.restartAt(endOffset, producers.slice(0, 0));",
    breaks: ["twin-reads", "duplicate", "aborted-read"],
    why: "a replica that skips the remote segments would not know the sequences and open transactions in them",
  },
];
