// The commit record, a document in the store, says how far a partition has been written. A task skips the offsets that it covers.
// That is right after a crash, but it would lose records if the topic was
// recreated or restored, or if the group was moved back to replace deleted files.
import { shellWord } from "@moldau/base";
import {
  ConfigError,
  type PartitionOffset,
  reportIncident,
  type SinkContext,
  type SinkRecord,
  type TopicPartition,
} from "@moldau/connect";
import { incident, incidentKeyOf } from "@moldau/problems";
import type { FileStore } from "../stores/file-store";
import type { Commit } from "./commit-log";

export interface Surroundings extends Pick<SinkContext<unknown>, "connectorName" | "log" | "endOffsetOf"> {
  readonly store: FileStore;
}

export function rewoundKey({ topic, partition }: TopicPartition): string {
  return incidentKeyOf("rewound", { subject: `${topic}-${partition}` });
}

/**
 * Checks and reports the offsets that will be skipped. Call it for a task that starts before the end of the commit.
 * @throws ConfigError
 */
export async function reviewRepetition(sink: Surroundings, commit: Commit, first: PartitionOffset): Promise<void> {
  const { topic, partition, offset } = first;
  const { nextOffset, last, pending } = commit;
  const endOffset = (await sink.endOffsetOf?.({ topic, partition })) ?? Infinity;
  if (endOffset < nextOffset)
    throw differentRecordsError(sink, commit, first, `the partition ends at offset ${endOffset}`);
  // The commit was interrupted, so the group cannot have reached its end.
  if (pending.length > 0) return;
  const message = `Offsets ${offset} to ${nextOffset - 1} of ${topic}-${partition} are skipped, because they were already written to ${sink.store.location}.`;
  const repair = `To write them again, stop the connector, remove their files, and run \`${resetCommand(sink)}\`.`;
  if (!last || (await sink.store.exists(last.file)))
    return sink.log.warn(`${message} That is expected after a crash. ${repair}`);
  reportIncident(sink.log, incident("rewound", { subject: `${topic}-${partition}`, skipped: message, advice: repair }));
}

/**
 * Checks by its timestamp that a skipped record is one that was written. Call it for each record before the end of the commit.
 * @throws ConfigError
 */
export function checkRepeated(sink: Surroundings, commit: Commit, record: SinkRecord): void {
  const { originalTopic: topic, partition, offset, timestampMs = -1 } = record;
  const isOtherLast = offset === commit.nextOffset - 1 && commit.last && timestampMs !== commit.last.timestampMs;
  if (timestampMs <= commit.timestampMsMax && !isOtherLast) return;
  const evidence = `the record at offset ${offset} ${isOtherLast ? "has another timestamp" : "is newer than all of them"}`;
  throw differentRecordsError(sink, commit, { topic, partition, offset }, evidence);
}

function differentRecordsError(
  sink: Surroundings,
  { nextOffset }: Commit,
  at: PartitionOffset,
  evidence: string,
): ConfigError {
  return new ConfigError(
    `${sink.store.location} has the records of ${at.topic}-${at.partition} up to offset ${nextOffset}, but ${evidence}. If the topic was recreated or restored, stop the connector, set another topics.dir, and run ${resetCommand(sink)}.`,
  );
}

function resetCommand({ connectorName }: Surroundings): string {
  return `moldau connect offsets ${shellWord(connectorName)} --reset`;
}
