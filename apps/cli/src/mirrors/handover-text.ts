// The report of `moldau mirror failover`: which records may be missing, now that this cluster has taken over the topics that it
// copied from another one (the source). A partition's handover holds its offsets at that moment, and its `stop` says why its
// copy had stopped earlier, if it had.
import { plural, table } from "@moldau/admin-kit";
import type { MirrorHandover, MirroredTopicStatus, MirrorOptions } from "@moldau/extensions";
import { namesText, paragraphs, secondsCell } from "./words";

export async function handoverText(
  topics: readonly MirroredTopicStatus[],
  { deletedTopics }: MirrorOptions,
): Promise<string> {
  // The mirror took such a topic over when the source deleted it, so it is a loss only if the copy was behind then.
  const wasDeletedAtSource = ({ partitions }: MirroredTopicStatus) =>
    deletedTopics === "keep" &&
    partitions.some(({ handover }) => handover?.stop?.kind === "deleted") &&
    !partitions.some(({ handover }) => handover && missingRecords(handover));
  const kept = topics.filter(wasDeletedAtSource).map(({ name }) => name);
  const keptText =
    kept.length > 0 && `The source had deleted these topics, and their copies were kept: ${namesText(kept)}.`;
  const all = topics
    .filter((topic) => !wasDeletedAtSource(topic))
    .flatMap(({ name, partitions }) =>
      partitions.flatMap(({ partition, handover }) => (handover ? [{ name, partition, ...handover }] : [])),
    );
  if (all.length === 0) return keptText || "";
  const rows = all.map((each) => [
    each.name,
    each.partition,
    each.endOffset,
    missingRecords(each),
    secondsCell(each.lagSeconds),
    abortedText(each),
  ]);
  const missing = all.reduce((sum, each) => sum + (missingRecords(each) ?? 0), 0);
  const aborted = all.filter((each) => abortedText(each) !== undefined).length;
  const stopped = all.flatMap(({ name, partition, stop }) => (stop ? `${name}-${partition} (${stop.kind})` : []));
  return paragraphs(
    await table(["TOPIC", "PARTITION", "COPIED TO", "KNOWN MISSING", "LAG", "ABORTED TRANSACTIONS"], rows),
    [
      `Known to be missing: ${stopped.length > 0 ? "at least " : ""}${plural(missing, "record")}. Whatever the source accepted after the last fetch is missing too.`,
      stopped.length > 0 &&
        `The copy of ${plural(stopped.length, "partition")} had stopped, so all later records are missing: ${namesText(stopped)}.`,
      aborted > 0 &&
        `Open transactions were aborted in ${plural(aborted, "partition")}. They may have been committed in others.`,
    ]
      .filter(Boolean)
      .join("\n"),
    keptText,
  );
}

function missingRecords({ endOffset, sourceEndOffset, stop }: MirrorHandover): number | undefined {
  // The source's last known end may be from before the stop.
  if (stop && (sourceEndOffset ?? 0) <= endOffset) return undefined;
  return sourceEndOffset === null ? undefined : Math.max(0, sourceEndOffset - endOffset);
}

function abortedText({ endOffset, stableOffset, abortedProducerIds: ids }: MirrorHandover): string | undefined {
  if (stableOffset >= endOffset) return undefined;
  const producers = ids.length === 0 ? "" : `, of producer${ids.length === 1 ? "" : "s"} ${ids.join(", ")}`;
  return `from offset ${stableOffset}${producers}`;
}
