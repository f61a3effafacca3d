// Offsets of a group in the format of kafka-consumer-groups.sh: topic,partition,offset lines.
import type { TopicPartition } from "@moldau/inspect";
import { CliError, hintAbout, offsetRows } from "@moldau/admin-kit";

export interface FileOffset extends TopicPartition {
  offset: number;
}

/** Kafka's tool adds the group as first column if it exported several; lines of other groups are skipped. */
export function parseOffsetsFile(path: string, text: string, groupId: string): FileOffset[] {
  const offsets: FileOffset[] = [];
  for (const row of offsetRows(text)) {
    const { at, group = groupId, topic, partition, offset } = row;
    if (topic === "" || ![partition, offset].every((cell) => /^\d{1,15}$/.test(cell))) {
      throw new CliError(`${path} line ${at.line}: ${at.text} is not topic,partition,offset${hintAbout(row)}`, 2);
    }
    if (group === groupId) offsets.push({ topic, partition: Number(partition), offset: Number(offset) });
  }
  if (offsets.length === 0) throw new CliError(`${path} has no offsets for group ${groupId}`, 2);
  return offsets;
}

export function formatOffsetsFile(offsets: readonly FileOffset[]): string {
  return offsets.map(({ topic, partition, offset }) => `${topic},${partition},${offset}\n`).join("");
}
