// Matches the rows of a table and of its copy by key. They are divided among files by a hash of the key, so that only a
// bounded part of them is in memory.
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { appendFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { ComparableRow } from "@moldau/connect";
import type { RowDifference, Verification } from "../api";

/** Where a record is in its topic. */
export type Place = readonly [partition: number, offset: number, timestampMs: number];

export interface Entry {
  /** `event` marks a key that has changed during the comparison. */
  readonly side: "table" | "copy" | "event";
  readonly key: string;
  /** Absent for a deletion. */
  readonly cells?: ComparableRow["cells"] | undefined;
  readonly place?: Place;
}

/** Replaces a short cell of the copy that stood for a value that was not known yet. */
export type Settle = (cell: string | null, index: number) => string | null;

export interface CompareOptions {
  readonly settle?: Settle | undefined;
  /** Of the table's rows that share a key, the copy can hold only one. A topic holds them all. */
  readonly hasOneRowPerKey?: boolean;
}

type Sides = Partial<Record<Entry["side"], Entry>> & { readonly tableRows?: number };

const FILES = 256;
const DIFFERENCES_MAX = 100;
/** A longer value is replaced with its digest, which is one character longer than this. */
const CELL_LENGTH_MAX = 15;

const digestOf = (text: string): Buffer => createHash("sha256").update(text).digest();
const shorten = (cell: string | null) =>
  cell && cell.length > CELL_LENGTH_MAX ? digestOf(cell).toString("base64", 0, 12) : cell;

/** Only their times order the records of different partitions. */
function isBefore(a: Place | undefined, b: Place | undefined): boolean {
  return a !== undefined && b !== undefined && (a[0] === b[0] ? a[1] < b[1] : a[2] < b[2]);
}

export class RowFiles {
  private readonly files = Array.from({ length: FILES }, () => ({ pending: "", length: 0 }));
  private pendingLength = 0;
  private truncation: Place | undefined;

  /** `lengthMax` is the number of characters that may be in memory. */
  constructor(
    private readonly directory: string,
    private readonly lengthMax = 8 << 20,
  ) {}

  /** The characters in the files. */
  get length(): number {
    return this.files.reduce((sum, { length }) => sum + length, 0);
  }

  async add(entries: readonly Entry[]): Promise<void> {
    for (const entry of entries) {
      const line = `${JSON.stringify({ ...entry, cells: entry.cells?.map(shorten) })}\n`;
      this.files[digestOf(entry.key)[0]!]!.pending += line;
      this.pendingLength += line.length;
    }
    if (this.pendingLength > this.lengthMax) await this.flush();
  }

  /** The copy's records before this one do not count. */
  truncate(place: Place): void {
    if (!isBefore(place, this.truncation)) this.truncation = place;
  }

  async compare(
    columns: readonly string[],
    onProgress: (keys: number) => void,
    { settle = (cell) => cell, hasOneRowPerKey = false }: CompareOptions = {},
  ): Promise<Pick<Verification, "rows" | "differences">> {
    await this.flush();
    const rows = { equal: 0, changing: 0, missing: 0, extra: 0, different: 0 };
    const isSame = (wanted: string | null, found: string | null, index: number): boolean =>
      wanted === found || wanted === shorten(settle(found, index));
    const differences: RowDifference[] = [];
    for await (const part of this.parts()) {
      for (const [key, { table, copy, event, tableRows = 0 }] of part) {
        const [wanted, found] = [table?.cells, isBefore(copy?.place, this.truncation) ? undefined : copy?.cells];
        if (!wanted && !found) continue;
        const differing =
          wanted && found ? columns.filter((_, index) => !isSame(wanted[index]!, found[index]!, index)) : [];
        const kind = !found ? "missing" : !wanted ? "extra" : differing.length > 0 ? "different" : "equal";
        rows[event && kind !== "equal" ? "changing" : kind]++;
        if (!event && kind !== "equal" && differences.length < DIFFERENCES_MAX)
          differences.push({ kind, key, columns: differing });
        if (!hasOneRowPerKey || tableRows < 2) continue;
        rows[event ? "changing" : "missing"] += tableRows - 1;
        if (!event && kind !== "missing" && differences.length < DIFFERENCES_MAX)
          differences.push({ kind: "missing", key, columns: [] });
      }
      onProgress(part.size);
    }
    return { rows, differences: differences.sort((a, b) => a.key.localeCompare(b.key, "en", { numeric: true })) };
  }

  /** The last entry of each side, by key. A large file is read several times, each time for some of its keys. */
  private async *parts() {
    for (const [index, { length }] of this.files.entries()) {
      const passes = Math.ceil(length / this.lengthMax);
      for (let pass = 0; pass < passes; pass++) {
        const part = new Map<string, Sides>();
        // In UTF-8, newer versions of Node.js would also end a line at U+2028.
        for await (const line of createInterface(createReadStream(this.pathOf(index), "latin1"))) {
          const entry = JSON.parse(Buffer.from(line, "latin1").toString()) as Entry;
          if (passes > 1 && digestOf(entry.key).readUInt32BE(1) % passes !== pass) continue;
          const sides = part.get(entry.key);
          const tableRows = (sides?.tableRows ?? 0) + (entry.side === "table" ? 1 : 0);
          if (!isBefore(entry.place, sides?.[entry.side]?.place))
            part.set(entry.key, { ...sides, [entry.side]: entry, tableRows });
        }
        yield part;
      }
    }
  }

  private async flush(): Promise<void> {
    for (const [index, file] of this.files.entries()) {
      if (file.pending !== "") await appendFile(this.pathOf(index), file.pending);
      file.length += file.pending.length;
      file.pending = "";
    }
    this.pendingLength = 0;
  }

  private pathOf(index: number): string {
    return join(this.directory, `${index}.jsonl`);
  }
}
