// A dead letter is older than the records that followed it in its partition. If one of them has written the same row, replaying
// the letter would overwrite that newer row.
import type { IncomingRecord } from "@moldau/client";
import { DataError, errorKindOf, type SinkTask, type TargetRow } from "@moldau/connect";
import type { Connector } from "../connector/connector";
import { BadRecord } from "../connector/failures";
import { partitionName, partitionsOf, rangesOf, readRanges } from "../connector/topics";
import { convert } from "../sink/sink-writer";

interface Letter {
  readonly record: IncomingRecord;
  readonly row: TargetRow;
}

const idOf = ({ table, key }: TargetRow): string => JSON.stringify([table, key]);

/** Follows the records after some dead letters of one partition. */
export class LaterRecords {
  /** The letters that no later record has replaced so far, by the id of their row. */
  private readonly open = new Map<string, Letter>();
  /** Where the next read starts. */
  private position = Infinity;

  constructor(
    private readonly connector: Connector,
    private readonly sink: SinkTask,
    private readonly place: { readonly topic: string; readonly partition: number },
  ) {}

  /**
   * Returns the letters to write, and those that can be neither written nor skipped. Later records have replaced
   * the others.
   */
  async sort(letters: readonly IncomingRecord[]) {
    const current: IncomingRecord[] = [];
    const rejected: { letter: IncomingRecord; error: DataError }[] = [];
    const reject = (letter: IncomingRecord, problem: string) =>
      rejected.push({ letter, error: new DataError(`${problem} If it still applies, produce it to its topic again.`) });
    const range = await this.range();
    for (const record of letters.toSorted((a, b) => a.offset - b.offset)) {
      const row = await this.rowOf(record);
      if (row === undefined) current.push(record);
      else if (!range || record.offset + 1 < range.start || record.offset >= range.end)
        reject(record, "The records after this one are gone, so it could overwrite a newer row.");
      else {
        this.open.set(idOf(row), { record, row });
        this.position = Math.min(this.position, record.offset + 1);
      }
    }
    for await (const { replaced } of this.read()) {
      for (const { record, row } of replaced) {
        this.open.delete(idOf(row));
        if (row.key === undefined) reject(record, `The record would delete newer rows of ${row.table}.`);
      }
    }
    current.push(...Array.from(this.open.values(), ({ record }) => record));
    return { current, rejected };
  }

  /**
   * Returns the records for the rows of the written letters that have arrived since the last call. A running task may have
   * written them just before the letter, so they must be written again.
   */
  async overtaken(): Promise<IncomingRecord[]> {
    const records: IncomingRecord[] = [];
    for await (const { record } of this.read()) records.push(record);
    return records;
  }

  /** Reads to the end of the partition, and yields the records that replace open letters. */
  private async *read(): AsyncGenerator<{ record: IncomingRecord; replaced: Letter[] }> {
    const range = this.open.size > 0 && (await this.range());
    if (!range) return;
    const { clients, scope } = this.connector;
    const start = Math.max(range.start, this.position);
    for await (const records of readRanges(clients.consumer, [{ ...range, start }], scope.signal)) {
      for (const record of records) {
        const row = await this.rowOf(record);
        const replaced = row ? this.lettersOf(row).filter((letter) => letter.record.offset < record.offset) : [];
        if (replaced.length > 0) yield { record, replaced };
      }
      if (this.open.size === 0) return;
    }
    this.position = range.end;
  }

  private lettersOf({ table, key }: TargetRow): Letter[] {
    if (key === undefined) return [...this.open.values()].filter(({ row }) => row.table === table);
    return [this.open.get(idOf({ table, key })), this.open.get(idOf({ table }))].filter((each) => each !== undefined);
  }

  private async range() {
    const { admin } = this.connector;
    const partitions = await partitionsOf(admin, this.place.topic);
    const own = partitions.filter((each) => partitionName(each) === partitionName(this.place));
    return (await rangesOf(admin, own, "read_committed")).at(0);
  }

  /** A bad record writes no row. */
  private async rowOf(incoming: IncomingRecord): Promise<TargetRow | undefined> {
    if (this.sink.rowOf === undefined) return undefined;
    try {
      const record = await convert(this.connector, incoming);
      return record ? this.sink.rowOf(record) : undefined;
    } catch (error) {
      if (error instanceof BadRecord || errorKindOf(error) === "data") return undefined;
      throw error;
    }
  }
}
