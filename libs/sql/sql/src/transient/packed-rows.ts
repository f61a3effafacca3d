// A list of rows that only grows, stored by column. A cell takes 9 bytes outside the heap, so a row needs about a fifth of the
// memory of an array of values, the garbage collector has nothing to visit, and a scan decodes only the columns that it reads.
import { Decimal, type Row, type Value } from "@moldau/rows";
import { bytesOfValue, copyValue } from "./memory";

const CHUNK_BITS = 9;
const CHUNK_CELLS = 1 << CHUNK_BITS;
const CHUNK_BYTES = 9 * CHUNK_CELLS + 512;
/** The first distinct strings of a column are stored only once, which covers statuses, countries and the like. */
const SHARED_VALUES_MAX = 4096;
const MAP_ENTRY_BYTES = 48;

/** What the 8 bytes of a cell hold: nothing, a number, the digits of a decimal, or an index in the column's other values. */
const [NULL, NUMBER, DECIMAL, OTHER] = [0, 1, 2, 3];

class Chunk {
  readonly numbers = new Float64Array(CHUNK_CELLS);
  readonly digits = new BigInt64Array(this.numbers.buffer);
  readonly kinds = new Uint8Array(CHUNK_CELLS);
}

class Column {
  bytes = 0;
  /** A chunk with only NULL is absent. */
  private readonly chunks: (Chunk | undefined)[] = [];
  private readonly others: Value[] = [];
  private readonly shared = new Map<Value, number>();
  /** That of the first decimal. */
  private scale: number | undefined;

  set(number: number, value: Value): void {
    const cell = number & (CHUNK_CELLS - 1);
    if (cell === 0) this.chunks.push(undefined);
    if (value === null) return;
    const chunk = this.chunks[number >> CHUNK_BITS] ?? this.allocate();
    if (typeof value === "number") {
      chunk.kinds[cell] = NUMBER;
      chunk.numbers[cell] = value;
    } else if (value instanceof Decimal && this.holds(value)) {
      chunk.kinds[cell] = DECIMAL;
      chunk.digits[cell] = value.unscaled;
    } else {
      chunk.kinds[cell] = OTHER;
      chunk.numbers[cell] = this.shared.get(value) ?? this.addOther(value);
    }
  }

  get(number: number): Value {
    const chunk = this.chunks[number >> CHUNK_BITS];
    if (chunk === undefined) return null;
    const cell = number & (CHUNK_CELLS - 1);
    const kind = chunk.kinds[cell];
    if (kind === NUMBER) return chunk.numbers[cell]!;
    if (kind === DECIMAL) return new Decimal(chunk.digits[cell]!, this.scale!);
    return kind === NULL ? null : this.others[chunk.numbers[cell]!]!;
  }

  private holds({ unscaled, scale }: Decimal): boolean {
    return scale === (this.scale ??= scale) && BigInt.asIntN(64, unscaled) === unscaled;
  }

  private allocate(): Chunk {
    this.bytes += CHUNK_BYTES;
    return (this.chunks[this.chunks.length - 1] = new Chunk());
  }

  private addOther(value: Value): number {
    const [copy, index] = [copyValue(value), this.others.length];
    this.others.push(copy);
    this.bytes += bytesOfValue(copy);
    if (typeof copy !== "object" && this.shared.size < SHARED_VALUES_MAX) {
      this.shared.set(copy, index);
      this.bytes += MAP_ENTRY_BYTES;
    }
    return index;
  }
}

export class PackedRows {
  count = 0;
  private readonly columns: (Column | undefined)[];
  private readonly nulls: Row;

  /** It stores only the values at these positions. */
  constructor(width: number, positions: readonly number[]) {
    this.columns = Array.from({ length: width }, (_, position) =>
      positions.includes(position) ? new Column() : undefined,
    );
    this.nulls = Array.from({ length: width }, () => null);
  }

  /** An estimate of the memory. */
  get bytes(): number {
    return this.columns.reduce((sum, column) => sum + (column?.bytes ?? 0), 0);
  }

  /** The positions of the columns that it stores. */
  get positions(): number[] {
    return this.columns.flatMap((column, position) => (column ? position : []));
  }

  /** Returns the number of the row. */
  add(row: Row): number {
    const { columns, count } = this;
    for (let position = 0; position < columns.length; position++) columns[position]?.set(count, row[position] ?? null);
    return this.count++;
  }

  /** Discards the other columns, also of later rows. */
  keepOnly(positions: readonly number[]): void {
    for (const position of this.columns.keys()) if (!positions.includes(position)) this.columns[position] = undefined;
  }

  valueAt(number: number, position: number): Value {
    return this.columns[position]!.get(number);
  }

  /** Returns the row with NULL in all other positions. */
  rowAt(number: number, positions: readonly number[]): Row {
    const row = this.nulls.slice();
    for (let index = 0; index < positions.length; index++)
      row[positions[index]!] = this.valueAt(number, positions[index]!);
    return row;
  }
}
