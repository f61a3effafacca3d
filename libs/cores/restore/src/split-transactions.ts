// Partitions are uploaded independently, and a marker does not name the other partitions of its transaction. A restore
// therefore cannot find a split transaction, but only the topics and the period that may have one.
import { listed, type RestoredTopic } from "@moldau/health";

type Topic = Pick<RestoredTopic, "name" | "partitions" | "completeMs" | "keepsOffsets">;

/** `topics` are those with transactional records. */
export function splitTransactionsNote(
  topics: readonly Topic[],
  formatTime: (ms: number) => string,
): string | undefined {
  const incomplete = topics.filter(({ keepsOffsets }) => !keepsOffsets);
  const partitionCount = topics.reduce((sum, { partitions }) => sum + partitions, 0);
  if (incomplete.length === 0 || partitionCount < 2) return undefined;
  const completeMs = incomplete.reduce((least, each) => Math.min(least, each.completeMs), Infinity);
  const which = Number.isFinite(completeMs) ? `Transactions after ${formatTime(completeMs)}` : "The last transactions";
  return `${which} may be restored in only some partitions of ${listed(topics.map(({ name }) => name))}.`;
}
