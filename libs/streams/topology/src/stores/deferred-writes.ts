import type { StoreKey } from "../ports";
import { type CacheBudget, type Changelog, NO_HEADERS } from "./definition";
import { stamp, valueOf } from "./layout";
import type { SegmentedLayout } from "./segmented-layout";

/** An estimate of a write's objects. */
const WRITE_BYTES = 320;

interface Write {
  stored: Uint8Array | undefined;
  timestampMs: number;
  /** Whether the layout and the changelog may hold a value for the id. */
  isInLayout: boolean;
  readonly isInChangelog: boolean;
  /** Java logs the deletion of a session also if another write with the same bounds follows. */
  wasDeleted?: boolean;
}

/**
 * The cache of a session store that emits final results. Each record replaces a session by one with another id, so a record cache would
 * combine nothing. Here a session that is created and replaced between two flushes never reaches the layout or the changelog. Unlike a
 * record cache, it does not delay expiry, so results do not depend on when it is flushed.
 */
export class DeferredWrites {
  private readonly writes = new Map<StoreKey, Write>();
  /** The part of `writes` that the layout does not have yet, and its keys. */
  private readonly unwritten = new Map<StoreKey, Write>();
  private readonly unwrittenKeys = new Set<StoreKey>();
  private bytes = 0;

  constructor(
    private readonly layout: SegmentedLayout,
    private readonly log: Changelog,
    private readonly budget: CacheBudget,
  ) {}

  put(id: StoreKey, data: Uint8Array | string | null, timestampMs: number): void {
    const { layout } = this;
    const key = layout.keyOf(id);
    const stored = stamp(timestampMs, data);
    layout.observe(id);
    const mayExist = layout.recent.update(key, layout.timeOf(id), id, stored);
    let write = this.writes.get(id);
    const replacesDeletion = write !== undefined && write.stored === undefined;
    if (write) this.account(-sizeOf(id, write));
    else {
      write = { stored, timestampMs, isInLayout: mayExist, isInChangelog: mayExist };
      this.writes.set(id, write);
    }
    if (stored === undefined && !write.isInLayout && !write.isInChangelog) {
      this.writes.delete(id);
      this.unwritten.delete(id);
      return;
    }
    write.wasDeleted ||= replacesDeletion && write.isInChangelog;
    write.stored = stored;
    write.timestampMs = timestampMs;
    this.unwritten.set(id, write);
    this.unwrittenKeys.add(key);
    this.account(sizeOf(id, write));
  }

  /** Whether the layout lacks a write to this key. */
  concerns(key: StoreKey): boolean {
    return this.unwrittenKeys.has(key);
  }

  writeLayout(): void {
    if (this.unwrittenKeys.size === 0) return;
    for (const [id, write] of this.unwritten) {
      this.layout.write(id, write.stored);
      write.isInLayout = write.stored !== undefined;
      if (write.isInLayout || write.isInChangelog) continue;
      this.writes.delete(id);
      this.account(-sizeOf(id, write));
    }
    this.unwritten.clear();
    this.unwrittenKeys.clear();
  }

  /** Returns whether there were any writes. */
  flush(): boolean {
    this.writeLayout();
    if (this.writes.size === 0) return false;
    for (const [id, { stored, timestampMs, wasDeleted }] of this.writes) {
      if (wasDeleted) this.log(id, null, timestampMs, NO_HEADERS);
      this.log(id, stored ? valueOf(stored) : null, timestampMs, NO_HEADERS);
    }
    this.writes.clear();
    this.account(-this.bytes);
    return true;
  }

  private account(bytes: number): void {
    this.bytes += bytes;
    this.budget.bytes += bytes;
  }
}

function sizeOf(id: StoreKey, { stored }: Write): number {
  return WRITE_BYTES + id.length + (stored?.length ?? 0);
}
