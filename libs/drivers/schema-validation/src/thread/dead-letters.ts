import { compress } from "@moldau/compression";
import {
  buildBatch,
  compressionCodec,
  emptiedBatch,
  type RecordCursor,
  type RecordDraft,
  rewriteBatch,
} from "@moldau/record-batch";
import type { BatchToCheck, Findings } from "../messages";

/** Well below the default of max.message.bytes. A larger record gets a batch of its own. */
const BATCH_BYTES = 256 * 1024;
/** Each letter adds its headers, so a small batch of empty records could become gigabytes. */
const BYTES_MAX = 32 * 1024 * 1024;

/** Collects the invalid records of a batch, with the same headers as the client's `deadLetters` gives them. */
export class DeadLetters {
  readonly #batches: RecordDraft[][] = [];
  readonly #indexes: number[] = [];
  #roomBytes = 0;
  #totalBytes = 0;

  constructor(
    private readonly records: RecordCursor,
    private readonly source: Pick<BatchToCheck, "topic" | "partition">,
  ) {}

  get areTooLarge(): boolean {
    return this.#totalBytes > BYTES_MAX;
  }

  /** Adds the record at which the cursor stands. */
  add(problem: string): void {
    const { records, source } = this;
    const { producerId, producerEpoch, baseSequence } = records.header;
    const facts = {
      topic: source.topic,
      partition: source.partition,
      error: problem,
      ...(producerId >= 0 && { sequence: `${producerId}/${producerEpoch}/${baseSequence + records.index}` }),
    };
    const added = Object.entries(facts).map(([name, fact]) => ({
      key: `dead-letter.${name}`,
      value: Buffer.from(String(fact)),
    }));
    const sizeBytes = added.reduce(
      (sum, { key, value }) => sum + key.length + value.length,
      records.recordEnd - records.tailStart,
    );
    if (sizeBytes > this.#roomBytes) {
      this.#batches.push([]);
      this.#roomBytes = BATCH_BYTES;
    }
    this.#roomBytes -= sizeBytes;
    this.#totalBytes += sizeBytes;
    this.#indexes.push(records.index);
    const headers = [...records.headers().filter(({ key }) => !key.startsWith("dead-letter.")), ...added];
    this.#batches.at(-1)!.push({ key: records.key(), value: records.value(), timestamp: records.timestamp, headers });
  }

  /**
   * Splits the batch into dead letters and the `rest`. The rest keeps the batch's range of offsets and sequences, as after
   * compaction, so that its producer's next batch follows it.
   */
  diversion(): Findings["diversion"] {
    if (this.areTooLarge) return undefined;
    const { header } = this.records;
    const codec = compressionCodec(header.attributes);
    const stays = new Uint8Array(header.recordCount).fill(1);
    for (const index of this.#indexes) stays[index] = 0;
    return {
      letters: this.#batches.map((records) => buildBatch({ records, codec, compress })),
      rest: stays.includes(1) ? rewriteBatch(this.records, stays, { compress }) : emptiedBatch(header),
    };
  }
}
