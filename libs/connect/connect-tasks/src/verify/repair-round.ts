// One round of a repair: compares a source's table with the sink's table (the copy), and changes the rows that differ, while
// the sink continues. Extra rows, which only the copy has, are deleted first. Then missing and different rows are written.
//
// A row is changed only if its key has had no event since the comparison began. That is checked last in the transaction, when
// the row is locked. An event that follows the check is therefore written after the commit, and the newer value always remains.
import type { CopyRepair, KeyRange, RowArchive, SinkRecord } from "@moldau/connect";
import type { Verification } from "../api";
import type { Connector } from "../connector/connector";
import { partitionsOf, type Range, rangesOf, readRanges } from "../connector/topics";
import { type Copy, receivedBy, type Sample, tableCopy } from "./copies";
import { type ExtraRow, ExtraRows } from "./extra-rows";
import { KeyFilter } from "./hashes";
import type { Difference } from "./row-files";
import { compare, type CompareOptions, within } from "./verify";

export interface RoundOptions extends CompareOptions {
  readonly sink: Connector;
  readonly repair: CopyRepair;
  readonly deletes: boolean;
  /** If this is set, a row without a delete event is either kept, or saved before it is deleted. */
  readonly caution?: Caution | undefined;
}

export interface Caution {
  /** Whether rows of which the topic has no record are removed too. After a failover, the former cluster may have written them. */
  readonly removesForeignRows: boolean;
  /** Called before each commit that saves rows. */
  onSaving(place: string): Promise<void>;
}

const BATCH_ROWS = 500;
const BATCH_CHARACTERS = 1 << 20;

export class RepairRound {
  /** The number of rows that the round has tried to change. An event may have made a change unnecessary. */
  found = 0;
  written = 0;
  deleted = 0;
  /** Why a row could not be written, although another round may succeed. */
  obstacle: string | undefined;
  /** Why the round has kept extra rows that it was meant to delete. */
  keptBecause: string | undefined;
  private copy!: Copy;
  private sample!: Sample;
  private extra: ExtraRows | undefined;
  private unequalKeys: readonly KeyRange[] | undefined;
  /** The offset of each partition up to which `changed` has the keys of the events. */
  private readonly ends = new Map<number, number>();
  /** The keys that have had an event since the comparison began. A false positive leaves that row to the next round. */
  private readonly changed = new KeyFilter();
  /** The keys whose rows must be written. A false positive only rewrites an equal row. Deletions need the exact keys. */
  private outdated: KeyFilter | undefined;

  constructor(
    private readonly source: Connector,
    private readonly options: RoundOptions,
  ) {}

  /** Returns the differences before the repair. */
  async run(): Promise<Verification> {
    const result = await compare(this.source, {
      ...this.options,
      onRanges: (ranges) => this.advanceTo(ranges),
      onUnequalKeys: (ranges) => (this.unequalKeys = ranges),
      copyOf: (sample) => this.openCopy(sample),
      // An extra row may hold a unique value that another row needs, so deletions come first.
      onDifferences: (differences) => this.noteDifferences(differences),
    });
    if (this.extra) await this.removeWithCaution(this.extra, this.options.caution!);
    if (this.outdated) await this.writeRows(this.outdated);
    return result;
  }

  private async openCopy(sample: Sample): Promise<Copy> {
    const connectors = { source: this.source, sink: this.options.sink };
    const [example] = await receivedBy(connectors, [sample.transformed]);
    if (example?.valueSchema) await this.options.repair.adapt(example);
    this.sample = sample;
    const { deletes, readers } = this.options;
    return (this.copy = await tableCopy(connectors, sample, { withLocators: deletes, readers }));
  }

  private async noteDifferences(differences: readonly Difference[]): Promise<void> {
    const { repair, name, deletes, caution, directory } = this.options;
    const extra = differences.flatMap(({ kind, key, locator }) => (kind === "extra" ? { key, locator: locator! } : []));
    for (const { kind, key } of differences) if (kind !== "extra") (this.outdated ??= new KeyFilter()).add(key);
    this.found += differences.length - extra.length;
    if (extra.length === 0) return;
    // Another sink lists itself before it writes, so this finds the writers of all rows that have been read.
    this.keptBecause ??= await repair.isSharedBecause(this.copy.table!, name);
    if (!deletes || this.keptBecause !== undefined) return;
    if (caution) await (this.extra ??= await ExtraRows.open(directory)).add(extra);
    else await this.remove(extra, repair.delete.bind(repair));
  }

  /** Deletes the extra rows that have a tombstone in the topic. The others are saved before their deletion, or are kept. */
  private async removeWithCaution(extra: ExtraRows, caution: Caution): Promise<void> {
    const { repair } = this.options;
    let archive: RowArchive | string | undefined;
    for await (const { origin, rows } of extra.byOrigin(this.source, { copy: this.copy, sample: this.sample })) {
      if (origin === "deleted") await this.remove(rows, repair.delete.bind(repair));
      else if (origin === "foreign" && !caution.removesForeignRows)
        this.keptBecause ??= "the source has never had them";
      else {
        archive ??= (await repair.openArchive?.()) ?? "the sink cannot save them";
        if (typeof archive === "string") this.keptBecause = archive;
        else await this.remove(rows, deletionWithArchive(archive, caution));
      }
    }
  }

  private async remove(extra: readonly ExtraRow[], remove: CopyRepair["delete"]): Promise<void> {
    this.found += extra.length;
    for (let at = 0; at < extra.length; at += BATCH_ROWS) {
      this.deleted += await this.unlessChanged(extra.slice(at, at + BATCH_ROWS), (rows, mayCommit) =>
        remove(
          this.copy.table!,
          rows.map(({ locator }) => locator),
          mayCommit,
        ),
      );
    }
  }

  private async writeRows(outdated: KeyFilter): Promise<void> {
    const { source } = this;
    const { table, name, sink, repair, onProgress } = this.options;
    let batch: { key: string; record: SinkRecord }[] = [];
    let characters = 0;
    let count = 0;
    const flush = async (): Promise<void> => {
      this.written += await this.unlessChanged(batch, async (rows, mayCommit) => {
        const obstacle = await repair.write(
          rows.map(({ record }) => record),
          mayCommit,
        );
        this.obstacle ??= obstacle;
      });
      [batch, characters] = [[], 0];
    };
    for await (const records of within(this.unequalKeys, (keys) => table.records(keys))) {
      for (const transformed of records.flatMap((record) => source.transform(record) ?? [])) {
        const [row] = await this.copy.rowsOf([transformed]);
        if (row === undefined || !outdated.has(row.key)) continue;
        for (const record of await receivedBy({ source, sink }, [transformed])) batch.push({ key: row.key, record });
        characters += row.cells.reduce((sum, cell) => sum + (cell?.length ?? 0), 0);
        if (batch.length >= BATCH_ROWS || characters > BATCH_CHARACTERS) await flush();
      }
      count += records.length;
      onProgress(`Repairing the copy of ${name}`, count);
    }
    if (batch.length > 0) await flush();
  }

  /**
   * Runs `change` for the rows without an event, and repeats it if one of them gets an event meanwhile. Returns the number of
   * rows changed.
   */
  private async unlessChanged<Row extends { readonly key: string }>(
    all: readonly Row[],
    change: (rows: readonly Row[], mayCommit: () => Promise<boolean>) => Promise<void>,
  ): Promise<number> {
    const isUnchanged = ({ key }: Row): boolean => !this.changed.has(key);
    await this.readEvents();
    for (let rows = all.filter(isUnchanged); rows.length > 0; rows = rows.filter(isUnchanged)) {
      await change(rows, async () => {
        await this.readEvents();
        return rows.every(isUnchanged);
      });
      if (rows.every(isUnchanged)) return rows.length;
    }
    return 0;
  }

  private async readEvents(): Promise<void> {
    const { admin, clients, scope } = this.source;
    const ranges = await rangesOf(admin, await partitionsOf(admin, this.sample.transformed.topic), "read_uncommitted");
    const unread = ranges.map((range) => ({ ...range, start: this.ends.get(range.partition) ?? range.start }));
    for await (const records of readRanges(clients.consumer, unread, scope.signal))
      for (const key of await this.copy.keysOf(records)) this.changed.add(key);
    this.advanceTo(ranges);
  }

  private advanceTo(ranges: readonly Range[]): void {
    for (const { partition, end } of ranges) this.ends.set(partition, end);
  }
}

/**
 * Returns a deletion that saves the rows, and calls `onSaving` before the commit, so that no crash can remove rows without an
 * incident.
 */
function deletionWithArchive(archive: RowArchive, caution: Caution): CopyRepair["delete"] {
  return (table, locators, mayCommit) =>
    archive.remove(table, locators, async () => {
      if (!(await mayCommit())) return false;
      await caution.onSaving(archive.place);
      return true;
    });
}
