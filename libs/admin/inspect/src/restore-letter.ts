// Restores the record of a dead letter. Kafka's share groups copy neither key and value (by default) nor headers into a
// dead letter, so the record is read from its topic if it is still there.
import { KafkaError } from "@moldau/base";
import type { Admin, IncomingRecord } from "@moldau/client";
import { type DeadLetterOrigin, originTopicId, ownHeaders } from "./dead-letter";

export type RecordContent = Pick<IncomingRecord, "key" | "value" | "headers">;

const READ_BYTES = 64 * 1024;
/** How far a producer's clock may be ahead of the broker that wrote a letter without a topic id. */
const CLOCK_SKEW_MS = 60_000;

export class LetterRestorer {
  /** The last read of a source partition, which often has the next letter's record too. */
  private recent:
    | { topicId: string; topic: string; partition: number; records: Map<number, IncomingRecord> }
    | undefined;

  constructor(private readonly admin: Admin) {}

  /** Returns the reason instead if the letter has no copy of the record, and the topic no longer has it. */
  async restore(letter: IncomingRecord, origin: DeadLetterOrigin): Promise<RecordContent | string> {
    const copy = { key: letter.key, value: letter.value, headers: ownHeaders(letter.headers, origin.kind) };
    if (origin.kind !== "share") return copy;
    const hasCopy = copy.key !== null || copy.value !== null;
    if (hasCopy && copy.headers.length > 0) return copy;
    const { record: original, topicId } = (await this.original(origin)) ?? {};
    // In a recreated topic, the offset belongs to another record.
    if (hasCopy)
      return original && isEqual(original.key, copy.key) && isEqual(original.value, copy.value) ? original : copy;
    const noCopy = `it has no copy of the record, and ${origin.topic}`;
    if (original === undefined) return `${noCopy} no longer has the record`;
    const failedInId = originTopicId(letter.headers);
    const isSameTopic =
      failedInId === null ? original.timestampMs <= letter.timestampMs + CLOCK_SKEW_MS : failedInId === topicId;
    return isSameTopic ? original : `${noCopy} was recreated or restored, so its offsets belong to other records`;
  }

  private async original({
    topic,
    partition,
    offset,
  }: DeadLetterOrigin): Promise<{ record: IncomingRecord | undefined; topicId: string } | undefined> {
    if (partition === null || offset === null) return undefined;
    const { recent } = this;
    if (recent?.topic === topic && recent.partition === partition && recent.records.has(offset)) {
      return { record: recent.records.get(offset), topicId: recent.topicId };
    }
    try {
      const [described] = await this.admin.describeTopics([topic]);
      if (described?.partitions[partition] === undefined) return undefined;
      const { records } = await this.admin.readRecords({ topic, partition, offset }, { bytesMax: READ_BYTES });
      const { topicId } = described;
      this.recent = {
        topicId,
        topic,
        partition,
        records: new Map([...records].map((record) => [record.offset, record])),
      };
      return { record: this.recent.records.get(offset), topicId };
    } catch (error) {
      const { code } = error as { code?: number };
      if (code === KafkaError.OFFSET_OUT_OF_RANGE || code === KafkaError.UNKNOWN_TOPIC_OR_PARTITION) return undefined;
      throw error;
    }
  }
}

function isEqual(a: Uint8Array | null, b: Uint8Array | null): boolean {
  return a === null || b === null ? a === b : Buffer.compare(a, b) === 0;
}
