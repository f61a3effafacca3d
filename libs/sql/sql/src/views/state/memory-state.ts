// State in memory. Rows stay the objects that the operators pass on.
import type { Row, Value } from "@moldau/rows";
import type { Environment } from "../../functions";
import { rowText } from "../../planner/internal-serde";
import { HashTable, NO_SLOT, SLOT_BYTES } from "./hash-table";
import { hashOfRow, heapBytesOf } from "./identity";
import { type BagTexts, hasPackedKey, type Heap, MemoryBag, MemorySortedBag, packed } from "./memory-bags";
import { MemoryRows } from "./memory-rows";
import type { SortOrder } from "./sort-order";
import type { Bag, BagShape, Cells, KeyedRows, SortedBag, StateArea, StoredTime, Types } from "./state";
import { idOfText } from "./text-state";

export class MemoryArea implements StateArea, Heap {
  bytes = 0;

  constructor(
    private readonly environment: Environment,
    readonly seed: number,
  ) {}

  cells(): Cells {
    return new MemoryCells(this);
  }

  bag(shape: BagShape): Bag {
    return new MemoryBag(this, this.textsOf(shape));
  }

  sortedBag(shape: BagShape, order: SortOrder): SortedBag {
    return new MemorySortedBag(this, this.textsOf(shape), order);
  }

  time(): StoredTime {
    let storedMs: number | undefined;
    return { get: () => storedMs, set: (timeMs) => void (storedMs = timeMs) };
  }

  rows(_types: Types, keyLength: number): KeyedRows {
    return new MemoryRows(this, keyLength);
  }

  drop(): Iterable<void> {
    return [];
  }

  private textsOf({ row }: BagShape): BagTexts {
    const { environment } = this;
    return { print: rowText(row, environment).print, idOf: (text) => idOfText(text, environment) };
  }
}

interface Cell {
  readonly key: Value;
  value: Row;
}

const CELL_BYTES = 40 + SLOT_BYTES;

class MemoryCells implements Cells {
  private readonly table = new HashTable<Cell>(hasPackedKey);

  constructor(private readonly heap: Heap) {}

  get(key: Row): Row | undefined {
    return this.table.get(hashOfRow(this.heap.seed, key), key)?.value;
  }

  put(key: Row, value: Row | undefined): void {
    const { table, heap } = this;
    const hash = hashOfRow(heap.seed, key);
    const slot = table.find(hash, key);
    if (slot === NO_SLOT) {
      if (!value) return;
      heap.bytes += CELL_BYTES + heapBytesOf(packed(key)) + heapBytesOf(value);
      return table.insert(hash, { key: packed(key), value });
    }
    const cell = table.items[slot]!;
    heap.bytes += heapBytesOf(value ?? null) - heapBytesOf(cell.value);
    if (value) return void (cell.value = value);
    heap.bytes -= CELL_BYTES + heapBytesOf(cell.key);
    table.remove(slot);
  }
}
