// Writes each record of one topic partition exactly once, whatever the partitioner and the rotation depend on.
//
// Records go to open files. Sealing ends all open files at one offset. A commit then has three steps:
//   1. The commit record names the sealed files with the offsets of their records.
//   2. The files are stored.
//   3. The commit record drops the files.
// A task that takes over reads from the group's offset, which is never after a record that is not stored. It skips
// what the commit record covers, except the records of files that are named but absent. Those go to the same files
// again. If the previous task is still running and stores such a file late, it has the same name and the same records.
import { ConfigError, DataError, errorKindOf, type Log, type SinkRecord, type TopicPartition } from "@moldau/connect";
import { forEachLimited } from "@moldau/connectors-kit";
import type { SinkConfig } from "../config";
import type { ContentsOf } from "../formats/contents";
import type { Layout } from "../layout/layout";
import type { FileStore } from "../stores/file-store";
import { type Commit, CommitLog, type PendingFile } from "./commit-log";
import { OffsetIndex } from "./offset-runs";
import { OpenFile } from "./open-file";
import type { Rotation, Span } from "./rotation";

const FILES_IN_FLIGHT_MAX = 4;
/** A commit, and its recovery, must end before the worker takes the task for hung. */
const OPEN_FILES_MAX = 5000;

/** What the partitions of a task share. */
export interface Sink {
  readonly config: SinkConfig;
  readonly store: FileStore;
  readonly layout: Layout;
  readonly rotation: Rotation;
  readonly contentsOf: ContentsOf;
  /** @throws DataError */
  readonly complete: (record: SinkRecord) => SinkRecord;
  readonly log: Log;
}

export class PartitionWriter {
  /** The offset after the last record that was handled. */
  private position: number | undefined;
  private timestampMsMax: number;
  private span: Span | undefined;
  /** In the order of their first offsets. */
  private open: OpenFile[] = [];
  /** The open file that receives the records of a folder, or of a missing file. */
  private readonly receivers = new Map<string | PendingFile, OpenFile>();
  private sealed: OpenFile[] = [];
  private sealedEnd = 0;
  openBytes = 0;
  sealedBytes = 0;

  private constructor(
    private readonly sink: Sink,
    readonly id: TopicPartition,
    private readonly commitLog: CommitLog,
    private readonly recovered: Pick<Commit, "nextOffset" | "timestampMsMax">,
    /** The files of an interrupted commit. Nothing can be sealed until all their records have been read again. */
    private missing: OffsetIndex<PendingFile> | undefined,
  ) {
    this.timestampMsMax = recovered.timestampMsMax;
  }

  static async recover(sink: Sink, id: TopicPartition): Promise<PartitionWriter> {
    const commitLog = new CommitLog(sink.store, sink.layout.commitKey(id));
    const { nextOffset, timestampMsMax, pending } = await commitLog.read();
    const missing: PendingFile[] = [];
    await forEachLimited(pending, FILES_IN_FLIGHT_MAX, async (file) => {
      if (!(await sink.store.exists(`${file.folder}/${file.name}`))) missing.push(file);
    });
    // Other programs may move the files that exist, so they must not stay pending.
    if (missing.length < pending.length) await commitLog.write({ nextOffset, timestampMsMax, pending: missing });
    const index = missing.length > 0 ? new OffsetIndex(missing) : undefined;
    return new PartitionWriter(sink, id, commitLog, { nextOffset, timestampMsMax }, index);
  }

  /** Every record below this offset is stored, ignored or rejected. */
  get storedOffset(): number | undefined {
    return (this.sealed[0] ?? this.open[0])?.offsets.first ?? this.position;
  }

  get hasSealed(): boolean {
    return this.sealed.length > 0;
  }

  /** Ignores a record that it has already handled. `reject` receives a bad record's error, and may throw it. */
  add(record: SinkRecord, nowMs: number, reject: (record: SinkRecord, error: Error) => void): void {
    const { offset, timestampMs = -1 } = record;
    if (offset < (this.position ?? 0)) return;
    if (offset < this.recovered.nextOffset) this.checkRepeated(record);
    if (this.missing && offset > this.missing.last) this.endRecovery();
    try {
      if (isWritten(record, this.sink.config)) this.route(this.sink.complete(record), nowMs);
    } catch (error) {
      if (errorKindOf(error) !== "data") throw error;
      reject(record, error as Error);
    }
    this.position = offset + 1;
    this.timestampMsMax = Math.max(this.timestampMsMax, timestampMs);
    if (this.missing?.last === offset) this.endRecovery();
    this.sealIfDue(nowMs);
  }

  sealIfDue(nowMs: number): void {
    if (this.open.length >= OPEN_FILES_MAX || (this.span && this.sink.rotation.isDue(this.span, nowMs))) this.seal();
  }

  seal(): void {
    if (this.missing || this.open.length === 0) return;
    for (const file of this.open) this.sealed.push(file);
    this.sealedEnd = Math.max(this.position!, this.recovered.nextOffset);
    this.sealedBytes += this.openBytes;
    this.open = [];
    this.openBytes = 0;
    this.receivers.clear();
    this.span = undefined;
  }

  /** Stores the sealed files. After a failure, another call continues. */
  async commit(): Promise<void> {
    const { sealedEnd: nextOffset, timestampMsMax, sink } = this;
    const nameOf = (file: OpenFile): string => sink.layout.fileName(this.id, file.offsets);
    const pending = this.sealed.map((file) => ({
      folder: file.folder,
      name: nameOf(file) + file.lastSuffix,
      offsets: file.offsets.pairs,
    }));
    await this.commitLog.write({ nextOffset, timestampMsMax, pending });
    await forEachLimited(this.sealed, FILES_IN_FLIGHT_MAX, (file) => file.store(sink.store, nameOf(file)));
    await this.commitLog.write({ nextOffset, timestampMsMax, pending: [] });
    sink.log.debug(`Stored ${pending.length} files of ${this.label}, up to offset ${nextOffset}.`);
    this.sealed = [];
    this.sealedBytes = 0;
  }

  private get label(): string {
    return `${this.id.topic}-${this.id.partition}`;
  }

  private route(record: SinkRecord, nowMs: number): void {
    const { layout, rotation, contentsOf } = this.sink;
    const missing = this.missing?.fileOf(record.offset);
    if (missing) return this.append(record, missing.folder, missing);

    const { folder, timeMs } = layout.placeOf(record, nowMs);
    if (record.offset < this.recovered.nextOffset) {
      // A bad record is rejected again, because its dead letter may have been lost with the previous task.
      new OpenFile(folder, contentsOf(record), record).encode(record, contentsOf(record));
      return;
    }
    this.sealIfDue(nowMs);
    if (this.span && rotation.endsBefore(this.span, { timeMs, opensFolder: !this.receivers.has(folder) })) this.seal();
    this.append(record, folder, folder);
    const span = (this.span ??= rotation.open(nowMs));
    span.recordCount++;
    span.appendedMs = nowMs;
    span.firstTimeMs ??= timeMs;
    span.timeMsMax = Math.max(span.timeMsMax, timeMs ?? -Infinity);
  }

  private append(record: SinkRecord, folder: string, receiver: string | PendingFile): void {
    const contents = this.sink.contentsOf(record);
    let file = this.receivers.get(receiver);
    let rows = file?.encode(record, contents);
    if (file && rows) this.openBytes -= file.memoryBytes;
    else {
      const hasNewSchema = file !== undefined;
      file = new OpenFile(folder, contents, record);
      rows = file.encode(record, contents)!;
      if (hasNewSchema) this.seal();
      this.open.push(file);
      this.receivers.set(receiver, file);
    }
    file.append(record.offset, rows);
    this.openBytes += file.memoryBytes;
  }

  private endRecovery(): void {
    this.missing = undefined;
    this.seal();
  }

  /** Skipping the records of a recreated topic would lose them. */
  private checkRepeated({ offset, timestampMs = -1 }: SinkRecord): void {
    const { nextOffset, timestampMsMax } = this.recovered;
    const stored = `${this.sink.store.location} has the records of ${this.label} up to offset ${nextOffset}`;
    if (timestampMs > timestampMsMax) {
      throw new ConfigError(
        `${stored}, but the record at offset ${offset} is newer than all of them. If the topic was recreated, set another topics.dir, or move the old files and reset the connector's offsets.`,
      );
    }
    if (this.position === undefined) {
      this.sink.log.info(`${stored}. They are skipped, unless the offsets are changed through Connect's API.`);
    }
  }
}

/** @throws DataError */
export function isWritten({ value }: SinkRecord, config: SinkConfig): boolean {
  const behavior = config["behavior.on.null.values"];
  if (value !== null || behavior !== "fail") return value !== null || behavior === "write";
  throw new DataError("The record is a tombstone. Set behavior.on.null.values to ignore or write.");
}
