// Compares a table with a sink's table, and changes the rows that differ, while the sink goes on.
//
// A row is changed only if its key has had no event since the comparison began. That is checked last in the transaction, when
// the row is locked. An event that follows the check is therefore written after the commit, and the newer value always remains.
import type { CopyRepair, SinkRecord } from "@moldau/connect";
import type { Verification } from "../api";
import type { Connector } from "../connector/connector";
import { partitionsOf, type Range, rangesOf, readRanges } from "../connector/topics";
import { type Copy, receivedBy, type Sample, tableCopy } from "./copies";
import { KeyFilter } from "./hashes";
import type { Difference } from "./row-files";
import { compare, type CompareOptions } from "./verify";

export interface RoundOptions extends CompareOptions {
  readonly sink: Connector;
  readonly repair: CopyRepair;
  readonly deletes: boolean;
}

const BATCH_ROWS = 500;
const BATCH_CHARACTERS = 1 << 20;

export class RepairRound {
  /** The rows that it has tried to change. An event may have made that needless. */
  found = 0;
  written = 0;
  deleted = 0;
  /** Why a row could not be written, although another round may succeed. */
  obstacle: string | undefined;
  /** Why it has kept the extra rows, although it was to delete them. */
  isSharedBecause: string | undefined;
  private copy!: Copy;
  private topic = "";
  /** By partition, the offset up to which `changed` has the keys of the events. */
  private readonly ends = new Map<number, number>();
  /** A key that it has by mistake is left to the next round. */
  private readonly changed = new KeyFilter();
  /** A key that it has by mistake is written with the values that it has. Deletions need the exact keys. */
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
      copyOf: (sample) => this.openCopy(sample),
      // An extra row may hold a unique value that another row needs, so deletions come first.
      onDifferences: (differences) => this.deleteExtraRows(differences),
    });
    if (this.outdated) await this.writeRows(this.outdated);
    return result;
  }

  private async openCopy(sample: Sample): Promise<Copy> {
    const connectors = { source: this.source, sink: this.options.sink };
    const [example] = await receivedBy(connectors, [sample.transformed]);
    if (example?.valueSchema) await this.options.repair.adapt(example);
    this.topic = sample.transformed.topic;
    return (this.copy = await tableCopy(connectors, sample, { withLocators: this.options.deletes }));
  }

  private async deleteExtraRows(differences: readonly Difference[]): Promise<void> {
    const { repair, name } = this.options;
    const extra = differences.filter(({ kind }) => kind === "extra");
    // Another sink lists itself before it writes, so this finds the writers of all rows that have been read.
    if (extra.length > 0) this.isSharedBecause ??= await repair.isSharedBecause(this.copy.table!, name);
    const deletes = this.options.deletes && this.isSharedBecause === undefined;
    for (const { kind, key } of differences) if (kind !== "extra") (this.outdated ??= new KeyFilter()).add(key);
    this.found += differences.length - (deletes ? 0 : extra.length);
    for (let at = 0; deletes && at < extra.length; at += BATCH_ROWS) {
      this.deleted += await this.unlessChanged(extra.slice(at, at + BATCH_ROWS), (rows, mayCommit) =>
        repair.delete(
          this.copy.table!,
          rows.map(({ locator }) => locator!),
          mayCommit,
        ),
      );
    }
  }

  private async writeRows(outdated: KeyFilter): Promise<void> {
    const { source } = this;
    const { table, name, sink, repair, onProgress } = this.options;
    let batch: { key: string; record: SinkRecord }[] = [];
    let [characters, count] = [0, 0];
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
    for await (const records of table.records()) {
      for (const transformed of records.flatMap((record) => source.transform(record) ?? [])) {
        const [row] = await this.copy.rowsOf([transformed]);
        if (row === undefined || !outdated.has(row.key)) continue;
        for (const record of await receivedBy({ source, sink }, [transformed])) batch.push({ key: row.key, record });
        characters += row.cells.reduce((sum, cell) => sum + (cell?.length ?? 0), 0);
        if (batch.length >= BATCH_ROWS || characters > BATCH_CHARACTERS) await flush();
      }
      onProgress(`Repairing the copy of ${name}`, (count += records.length));
    }
    if (batch.length > 0) await flush();
  }

  /** Repeats a transaction without the rows that have had an event. Returns the number of the others. */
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
    const ranges = await rangesOf(admin, await partitionsOf(admin, this.topic), "read_uncommitted");
    const unread = ranges.map((range) => ({ ...range, start: this.ends.get(range.partition) ?? range.start }));
    for await (const records of readRanges(clients.consumer, unread, scope.signal))
      for (const key of await this.copy.keysOf(records)) this.changed.add(key);
    this.advanceTo(ranges);
  }

  private advanceTo(ranges: readonly Range[]): void {
    for (const { partition, end } of ranges) this.ends.set(partition, end);
  }
}
