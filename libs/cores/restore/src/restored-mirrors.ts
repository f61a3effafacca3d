// A restored cluster copies from the source of a mirror, and writes to it, only after an administrator has resumed the mirror.
import {
  emptyImage,
  isFollowing,
  type MetadataImage,
  type MetadataRecord,
  type Mirror,
  mirrorRecord,
  mirrorsOf,
  mirrorSourceOf,
  mirrorSourceRecords,
} from "@moldau/metadata";

/**
 * Returns the records that pause the mirrors. They follow the former cluster's records, from which the mirrors' sources must
 * have been removed.
 */
export function restoredMirrors(
  former: MetadataImage,
  { isReadOnly }: { isReadOnly: boolean },
): { records: MetadataRecord[]; notes: string[] } {
  const records: MetadataRecord[] = [];
  const notes: string[] = [];
  for (const [name, mirror] of mirrorsOf(former)) {
    // Without the source's address, a rehearsal can neither forward writes nor change the offsets of groups there.
    const source = isReadOnly ? undefined : mirrorSourceOf(former, name);
    records.push(...mirrorSourceRecords(emptyImage(), name, source ?? { bootstrap: [] }));
    if (!isFollowing(mirror)) continue;
    records.push(mirrorRecord(name, paused(mirror)));
    const update = source === undefined ? `set its source with \`moldau mirror update ${name}\`, then ` : "";
    const resume = `To continue it, ${update}run \`moldau mirror resume ${name}\`, and resync the topics that stop. `;
    notes.push(
      `The mirror ${name} is paused, and forwards no writes. ${isReadOnly ? "" : resume}` +
        `To write to its topics, run \`moldau mirror failover ${name}\`.`,
    );
  }
  return { records, notes };
}

function paused({ promotion, ...mirror }: Mirror): Mirror {
  const hasEnded = promotion?.state === "declined";
  return { ...mirror, phase: "mirroring", isPaused: true, ...(hasEnded && { promotion }) };
}
