// Writes each record of one topic partition exactly once, whatever the partitioner and the rotation depend on.
//
// Records go to open files. Sealing ends all open files at one offset. A commit then has three steps:
//   1. The commit record names the sealed files with the offsets of their records.
//   2. The files are stored.
//   3. The commit record drops the files.
// A task that takes over reads from the group's offset, which is never after a record that is not stored. It skips
// what the commit record covers, except the records of files that are named but absent. Those go to the same files
// again. If the previous task is still running and stores such a file late, it has the same name and the same records.
import { DataError, errorKindOf } from "@moldau/connect";
import type { PartitionOffset, SinkRecord, TopicPartition } from "@moldau/connect";
import { forEachLimited } from "@moldau/connectors-kit";
import type { SinkConfig } from "../config";
import type { Contents } from "../formats/contents";
import type { Layout } from "../layout/layout";
import { type Commit, CommitLog, type PendingFile } from "./commit-log";
import { OffsetIndex } from "./offset-runs";
import { OpenFile, receiverAmong } from "./open-file";
import { checkRepeated, reviewRepetition, rewoundKey, type Surroundings } from "./repeated-offsets";
import type { Rotation, Span } from "./rotation";

const FILES_IN_FLIGHT_MAX = 4;
/** The limit keeps a commit, and its recovery, short enough that the worker does not consider the task hung. */
const OPEN_FILES_MAX = 5000;
/** A record is compared with this many open files of its folder. */
const SCHEMAS_MAX = 64;

/** What the partitions of a task share. */
export interface Sink extends Contents, Surroundings {
  readonly config: SinkConfig;
  readonly layout: Layout;
  readonly rotation: Rotation;
  /** @throws DataError */
  readonly complete: (record: SinkRecord) => SinkRecord;
}

export class PartitionWriter {
  /** The offset after the last record that was handled. */
  private position: number | undefined;
  private timestampMsMax: number;
  private lastTimestampMs = -1;
  private span: Span | undefined;
  /** The open files, in the order of their first offsets. */
  private open: OpenFile[] = [];
  /** The open files that receive the records of a folder, or of a missing file: one for each schema. */
  private readonly receivers = new Map<string | PendingFile, OpenFile[]>();
  private sealed: OpenFile[] = [];
  private sealedEnd = 0;
  private sealedTimestampMs: number | undefined;
  openBytes = 0;
  sealedBytes = 0;

  private constructor(
    private readonly sink: Sink,
    readonly id: TopicPartition,
    private readonly commitLog: CommitLog,
    private readonly recovered: Commit,
    /** The files of an interrupted commit. Nothing can be sealed until all their records have been read again. */
    private missing: OffsetIndex<PendingFile> | undefined,
  ) {
    this.timestampMsMax = recovered.timestampMsMax;
  }

  /** Creates the writer from the partition's commit record. `first` is the first record that the task has received. */
  static async recover(sink: Sink, first: PartitionOffset): Promise<PartitionWriter> {
    const id = { topic: first.topic, partition: first.partition };
    const commitLog = new CommitLog(sink.store, sink.layout.commitKey(id));
    const { pending, nextOffset, timestampMsMax, last } = await commitLog.read();
    const commit = { pending, nextOffset, timestampMsMax, last };
    if (first.offset < nextOffset) await reviewRepetition(sink, commit, first);
    else if (nextOffset === 0) sink.log.incidents?.resolve(rewoundKey(id));
    const missing: PendingFile[] = [];
    await forEachLimited(pending, FILES_IN_FLIGHT_MAX, async (file) => {
      if (!(await sink.store.exists(`${file.folder}/${file.name}`))) missing.push(file);
    });
    // Other programs may move the files that exist, so they must not stay pending.
    if (missing.length < pending.length) await commitLog.write({ ...commit, pending: missing });
    const index = missing.length > 0 ? new OffsetIndex(missing) : undefined;
    return new PartitionWriter(sink, id, commitLog, commit, index);
  }

  /** Every record below this offset is stored, ignored or rejected. */
  get storedOffset(): number | undefined {
    return (this.sealed[0] ?? this.open[0])?.offsets.first ?? this.position;
  }

  get hasSealed(): boolean {
    return this.sealed.length > 0;
  }

  /** Buffers a record, unless this writer has already handled it. `reject` receives a bad record's error, and may throw it. */
  add(record: SinkRecord, nowMs: number, reject: (record: SinkRecord, error: Error) => void): void {
    const { offset, timestampMs = -1 } = record;
    if (offset < (this.position ?? 0)) return;
    if (offset < this.recovered.nextOffset) checkRepeated(this.sink, this.recovered, record);
    if (this.missing && offset > this.missing.last) this.endRecovery();
    try {
      if (isWritten(record, this.sink.config)) this.route(this.sink.complete(record), nowMs);
    } catch (error) {
      if (errorKindOf(error) !== "data") throw error;
      reject(record, error as Error);
    }
    this.position = offset + 1;
    this.lastTimestampMs = timestampMs;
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
    this.sealedTimestampMs = this.sealedEnd === this.position ? this.lastTimestampMs : this.recovered.last?.timestampMs;
    this.sealedBytes += this.openBytes;
    this.open = [];
    this.openBytes = 0;
    this.receivers.clear();
    this.span = undefined;
  }

  /** Stores the sealed files. After a failure, another call continues. */
  async commit(): Promise<void> {
    const { sealedEnd: nextOffset, sealedTimestampMs: timestampMs, timestampMsMax, sink } = this;
    const nameOf = (file: OpenFile): string => sink.layout.fileName(this.id, file.offsets);
    const pending = this.sealed.map((file) => ({
      folder: file.folder,
      name: nameOf(file) + file.lastSuffix,
      offsets: file.offsets.pairs,
    }));
    const { folder, name } = pending.at(-1)!;
    const last = timestampMs === undefined ? undefined : { timestampMs, file: `${folder}/${name}` };
    await this.commitLog.write({ nextOffset, timestampMsMax, last, pending });
    await forEachLimited(this.sealed, FILES_IN_FLIGHT_MAX, (file) => file.store(sink.store, nameOf(file)));
    await this.commitLog.write({ nextOffset, timestampMsMax, last, pending: [] });
    sink.log.debug(`Stored ${pending.length} files of ${this.label}, up to offset ${nextOffset}.`);
    this.sealed = [];
    this.sealedBytes = 0;
  }

  private get label(): string {
    return `${this.id.topic}-${this.id.partition}`;
  }

  /**
   * Appends a record to its file: one that an interrupted commit lacks, or an open file of its folder. A record that is
   * already stored is only checked.
   */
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
    this.span ??= rotation.open(nowMs);
    const { span } = this;
    span.recordCount++;
    span.appendedMs = nowMs;
    span.firstTimeMs ??= timeMs;
    span.timeMsMax = Math.max(span.timeMsMax, timeMs ?? -Infinity);
  }

  private append(record: SinkRecord, folder: string, receiver: string | PendingFile): void {
    const contents = this.sink.contentsOf(record);
    const candidates = this.receivers.get(receiver) ?? [];
    let { file, rows } = receiverAmong(candidates, record, contents) ?? {};
    if (file && rows) this.openBytes -= file.memoryBytes;
    else {
      file = new OpenFile(folder, contents, record);
      rows = file.encode(record, contents)!;
      this.open.push(file);
      this.receivers.set(receiver, [file, ...candidates].slice(0, SCHEMAS_MAX));
    }
    file.append(record.offset, rows);
    this.openBytes += file.memoryBytes;
  }

  private endRecovery(): void {
    this.missing = undefined;
    this.seal();
  }
}

/** @throws DataError */
export function isWritten({ value }: SinkRecord, config: SinkConfig): boolean {
  const behavior = config["behavior.on.null.values"];
  if (value !== null) return true;
  if (behavior !== "fail") return behavior === "write";
  throw new DataError("The record is a tombstone. Set behavior.on.null.values to ignore or write.");
}
