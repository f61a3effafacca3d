import { Coalesced } from "../coalesced";
import type { Environment } from "../environment";
import type { EpochFile } from "../log/epoch-file";
import type { LogIo } from "../log/log-io";
import type { Segment } from "../segment/segment";
import type { OffsetRange } from "./damaged-part";
import {
  damageOf,
  formatInventory,
  type Inventory,
  type InventoryMarks,
  inventoryOf,
  writeInventory,
} from "./inventory-file";

/** Segments whose files are about to be removed, or to be replaced by `successor`. */
export interface SegmentChange {
  removed: readonly Segment[];
  successor?: Segment;
}

interface ListedLog {
  readonly environment: Environment;
  readonly epochFile: EpochFile;
  readonly io: LogIo;
  readonly path: string;
  readonly segments: { readonly all: readonly Segment[] };
  readonly flusher: { readonly recoveryPoint: number };
}

/**
 * Maintains a log's inventory, the file that lists its closed segments and damaged ranges so that the loss of a segment file
 * is noticed at the next start. The file must be valid at every moment: a segment is listed after its sync, and withdrawn
 * before its files change.
 */
export class LogInventory implements InventoryMarks {
  unindexed: OffsetRange | undefined;
  purgedOffset: number | undefined;
  readonly #log: () => ListedLog;
  #save: Coalesced | undefined;
  /** The content of the inventory file; undefined if the disk had no space for the last write. */
  #savedText: string | undefined;
  /** The end offset of the last segment that the stored inventory lists; 0 if it lists none. */
  #listedEnd: number;
  #change: SegmentChange | undefined;

  constructor(log: () => ListedLog, loaded: Inventory) {
    this.#log = log;
    this.unindexed = loaded.unindexed;
    this.purgedOffset = loaded.purgedOffset;
    this.#savedText = formatInventory(loaded);
    this.#listedEnd = loaded.segments.at(-1)?.to ?? 0;
  }

  get isStored(): boolean {
    return Boolean(this.#savedText);
  }

  /** Whether a segment is synced and not listed yet. */
  get isDue(): boolean {
    const { segments, flusher } = this.#log();
    const index = segments.all.findLastIndex(({ baseOffset }) => baseOffset <= flusher.recoveryPoint);
    return index > 0 && segments.all[index]!.baseOffset > this.#listedEnd;
  }

  save(): Promise<void> {
    return (this.#save ??= new Coalesced(() => this.#write())).run();
  }

  /**
   * Records the first segment before `next` gets its file. The segment's ordinary entry would come too late, because that waits
   * for a sync.
   */
  async recordFirstBefore(next: Segment): Promise<void> {
    const { epochFile, segments } = this.#log();
    const first = segments.all[0]!;
    if (first === next || first.baseOffset < this.#listedEnd) return;
    // A repair compares the leader epochs of the missing batches with those of the other replica.
    await epochFile.saveIfDue(next.baseOffset);
    await this.save();
  }

  async idle(): Promise<void> {
    await this.#save?.idle();
  }

  /** Runs `work`, during which the inventory is valid for the files both before and after it. Only one change may run at a time. */
  async during<T>(change: SegmentChange, work: () => Promise<T>): Promise<T> {
    this.#change = change;
    try {
      await this.save();
      return await work();
    } finally {
      this.#change = undefined;
    }
  }

  async #write(): Promise<void> {
    const { environment, flusher, io, path, segments } = this.#log();
    if (io.isGone) return;
    const change = this.#change;
    const present = inventoryOf(segments.all, flusher.recoveryPoint, this);
    const text = formatInventory(change ? withChange(present, change) : present);
    if (text === this.#savedText) return;
    const content = { text, isOutdated: change !== undefined };
    const isSaved = await io.run("Writing the inventory", path, () => writeInventory(environment.disk, path, content));
    this.#savedText = isSaved ? text : undefined;
    this.#listedEnd = (isSaved && present.segments.at(-1)?.to) || 0;
  }
}

/**
 * Returns an inventory that holds both before and after the change. The removed segments are not listed, and their successor
 * has only the size that both versions reach.
 */
function withChange(inventory: Inventory, { removed, successor }: SegmentChange): Inventory {
  const bases = new Set(removed.map(({ baseOffset }) => baseOffset));
  const to = inventory.segments.findLast(({ from }) => bases.has(from))?.to;
  const segments = inventory.segments.flatMap((listed) => {
    if (listed.from !== successor?.baseOffset) return bases.has(listed.from) ? [] : listed;
    return { from: listed.from, to: to!, sizeBytes: Math.min(listed.sizeBytes, successor.sizeBytes), abortedCount: 0 };
  });
  return { ...inventory, segments, damaged: [...inventory.damaged, ...damageOf(removed)] };
}
