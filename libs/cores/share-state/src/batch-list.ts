import { packRows, unpackRows } from "@moldau/base";
import {
  combineBatches,
  copyBatch,
  cut,
  EXACT_BATCHES_MAX,
  flatten,
  sizeOfBatch,
  type StateBatch,
} from "./state-batches";

const BLOCK_BATCHES_MAX = 256;
/** The number of fields that `pack` writes for each batch. */
const COLUMNS = 7;

interface Block {
  readonly lastOffset: number;
  readonly length: number;
  /** The block's ranges, either as objects or packed into bytes, which saves memory. */
  readonly content: readonly StateBatch[] | Uint8Array;
}

export interface BatchPage {
  readonly stateBatches: readonly StateBatch[];
  /** Where the next page begins; undefined after the last one. */
  readonly nextOffset: number | undefined;
}

/**
 * The stored ranges of a share-partition; immutable. A queue with a million waiting jobs can have two million ranges, so a long
 * list consists of packed blocks, and a change rewrites only the blocks that it touches.
 */
export class BatchList {
  static readonly empty = new BatchList([]);
  readonly length: number;

  private constructor(private readonly blocks: readonly Block[]) {
    this.length = blocks.reduce((sum, { length }) => sum + length, 0);
  }

  /** Returns the list with `changes` applied and without the ranges below `startOffset`, as `combineBatches` does. */
  with(changes: readonly StateBatch[], startOffset: number): BatchList {
    const pending = flatten(changes.map(copyBatch));
    if (this.blocks.length <= 1) {
      const all = combineBatches(this.blocks[0] ? batchesOf(this.blocks[0]) : [], pending, startOffset);
      if (all.length === 0) return BatchList.empty;
      return new BatchList(all.length <= EXACT_BATCHES_MAX ? [blockOf(all)] : packedBlocks(all));
    }
    const blocks: Block[] = [];
    let nextChange = 0;
    let fromOffset = startOffset;
    for (const block of this.blocks) {
      const upTo = block === this.blocks.at(-1) ? Infinity : block.lastOffset;
      if (upTo < startOffset) continue;
      // Only the first remaining block can have ranges below the start offset.
      const isFirst = fromOffset <= startOffset;
      const hasChanges = nextChange < pending.length && pending[nextChange]!.firstOffset <= upTo;
      if (!isFirst && !hasChanges) blocks.push(block);
      else {
        const blockChanges: StateBatch[] = [];
        for (; nextChange < pending.length && pending[nextChange]!.firstOffset <= upTo; nextChange++) {
          const change = pending[nextChange]!;
          // A change that reaches beyond this block is applied in part, and again to the next block.
          blockChanges.push(cut(change, change.firstOffset, Math.min(change.lastOffset, upTo)));
          if (change.lastOffset > upTo) break;
        }
        append(blocks, combineBatches(batchesOf(block), blockChanges, fromOffset, 0));
      }
      fromOffset = upTo + 1;
    }
    return new BatchList(blocks);
  }

  /** The offset after the last range; 0 without ranges. */
  get endOffset(): number {
    return (this.blocks.at(-1)?.lastOffset ?? -1) + 1;
  }

  /** The ranges and parts of ranges below `endOffset`. */
  below(endOffset: number): BatchList {
    const whole = this.blocks.filter(({ lastOffset }) => lastOffset < endOffset);
    const boundary = this.blocks[whole.length];
    const parts = (boundary === undefined ? [] : batchesOf(boundary))
      .filter(({ firstOffset }) => firstOffset < endOffset)
      .map((each) => cut(each, each.firstOffset, Math.min(each.lastOffset, endOffset - 1)));
    return new BatchList(parts.length === 0 ? whole : [...whole, blockOf(parts)]);
  }

  /** The ranges that end at or after `fromOffset`, up to about `bytesMax`. */
  page(fromOffset: number, bytesMax: number): BatchPage {
    const stateBatches: StateBatch[] = [];
    let bytes = 0;
    for (const block of this.blocks) {
      if (block.lastOffset < fromOffset) continue;
      for (const batch of batchesOf(block)) {
        if (batch.lastOffset < fromOffset) continue;
        if (bytes >= bytesMax) return { stateBatches, nextOffset: stateBatches.at(-1)!.lastOffset + 1 };
        stateBatches.push(batch);
        bytes += sizeOfBatch(batch);
      }
    }
    return { stateBatches, nextOffset: undefined };
  }
}

/** Blocks shrink as their records finish, so small neighbors are joined. */
function append(blocks: Block[], batches: readonly StateBatch[]): void {
  let joined = batches;
  while (blocks.length > 0 && blocks.at(-1)!.length + joined.length <= BLOCK_BATCHES_MAX / 2) {
    joined = combineBatches(batchesOf(blocks.pop()!), joined, 0, 0);
  }
  blocks.push(...packedBlocks(joined));
}

function packedBlocks(batches: readonly StateBatch[]): Block[] {
  const blocks: Block[] = [];
  const size = Math.ceil(batches.length / Math.ceil(batches.length / BLOCK_BATCHES_MAX));
  for (let from = 0; from < batches.length; from += size) {
    const slice = batches.slice(from, from + size);
    // Only numbers can be packed.
    const hasText = slice.some(({ failure, member }) => Boolean(failure) || Boolean(member));
    blocks.push(blockOf(slice, hasText ? slice : pack(slice)));
  }
  return blocks;
}

function blockOf(batches: readonly StateBatch[], content: Block["content"] = batches): Block {
  return { lastOffset: batches.at(-1)!.lastOffset, length: batches.length, content };
}

function pack(batches: readonly StateBatch[]): Uint8Array {
  const values: number[] = [];
  for (const batch of batches) {
    const notBeforeMs = Math.min(Math.max(0, batch.notBeforeMs), Number.MAX_SAFE_INTEGER);
    values.push(batch.firstOffset, batch.lastOffset, batch.deliveryState, batch.deliveryCount);
    values.push(notBeforeMs, batch.isScheduled === true ? 1 : 0, batch.interruptions ?? 0);
  }
  return packRows(values, COLUMNS);
}

function batchesOf({ content }: Block): readonly StateBatch[] {
  if (!(content instanceof Uint8Array)) return content;
  const values = unpackRows(content, COLUMNS);
  const batches: StateBatch[] = [];
  for (let i = 0; i < values.length;) {
    batches.push(
      copyBatch({
        firstOffset: values[i++]!,
        lastOffset: values[i++]!,
        deliveryState: values[i++]!,
        deliveryCount: values[i++]!,
        notBeforeMs: values[i++]!,
        isScheduled: values[i++] === 1,
        interruptions: values[i++]!,
      }),
    );
  }
  return batches;
}
