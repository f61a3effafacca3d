// What a failover has left at the source, by partition.
import { plural } from "@moldau/admin-kit";
import type { MirrorHandover, MirroredTopicStatus } from "@moldau/base";
import { paragraphs, safeTable, secondsCell } from "./words";

export async function handoverText(topics: readonly MirroredTopicStatus[]): Promise<string> {
  const all = topics.flatMap(({ name, partitions }) =>
    partitions.flatMap(({ partition, handover }) => (handover ? [{ name, partition, ...handover }] : [])),
  );
  if (all.length === 0) return "";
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
  return paragraphs(
    await safeTable(["TOPIC", "PARTITION", "COPIED TO", "KNOWN MISSING", "LAG", "ABORTED TRANSACTIONS"], rows),
    [
      `Known to be missing: ${plural(missing, "record")}. Whatever the source accepted after the last fetch is missing too.`,
      aborted > 0 &&
        `Open transactions were aborted in ${plural(aborted, "partition")}. They may have been committed in others.`,
    ]
      .filter(Boolean)
      .join("\n"),
  );
}

function missingRecords({ endOffset, sourceEndOffset }: MirrorHandover): number | undefined {
  return sourceEndOffset === null ? undefined : Math.max(0, sourceEndOffset - endOffset);
}

function abortedText({ endOffset, stableOffset, abortedProducerIds: ids }: MirrorHandover): string | undefined {
  if (stableOffset >= endOffset) return undefined;
  const producers = ids.length === 0 ? "" : `, of producer${ids.length === 1 ? "" : "s"} ${ids.join(", ")}`;
  return `from offset ${stableOffset}${producers}`;
}
