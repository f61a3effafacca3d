import { openSync, readSync } from "node:fs";

export interface Mapping {
  /** Unmaps the file. Its next use maps it again. */
  unmap(): void;
}

/** Linux maps 64 KiB for each page fault, so this many accesses add about 16 MiB. */
const ACCESSES_PER_CHECK = 256;
const PAGE_BYTES = 4096;
/** An open file takes about 3 MiB for LMDB's lists of pages, and three descriptors. */
export const MAPPINGS_MAX = 32;

/**
 * Limits the pages of LMDB files that are mapped into the process. They are page cache, which the kernel can reclaim, but Linux counts
 * them as resident memory, which would therefore grow with the state. When the limit is exceeded, all files are unmapped. The kernel
 * reports one figure for the process, so the allowances of all state directories add up.
 */
export class MappedPages {
  mappingsMax = MAPPINGS_MAX;
  readonly #mappings = new Set<Mapping>();
  readonly #measure: () => number;
  #bytesMax = 0;
  #baselineBytes = 0;
  #accesses = 0;

  constructor(measure: () => number) {
    this.#measure = measure;
  }

  /** A negative number withdraws an allowance. */
  allow(bytes: number): void {
    this.#bytesMax += bytes;
  }

  /** Call it outside of transactions. It may unmap the files that have been mapped the longest. */
  add(mapping: Mapping): void {
    while (this.#mappings.size >= this.mappingsMax) this.#mappings.values().next().value!.unmap();
    if (this.#mappings.size === 0) this.#baselineBytes = this.#measure();
    this.#mappings.add(mapping);
  }

  remove(mapping: Mapping): void {
    this.#mappings.delete(mapping);
  }

  /** Call this before the accesses, and outside of transactions. */
  willAccess(count: number): void {
    this.#accesses += count;
    if (this.#accesses < ACCESSES_PER_CHECK) return;
    this.#accesses = 0;
    if (this.#measure() - this.#baselineBytes <= this.#bytesMax) return;
    for (const mapping of this.#mappings) mapping.unmap();
  }
}

let statm: number | null | undefined;
const statmText = Buffer.alloc(128);

/** The resident pages that belong to files; 0 on other systems than Linux. Source: proc_pid_statm(5). */
function residentFileBytes(): number {
  if (statm === null) return 0;
  try {
    statm ??= openSync("/proc/self/statm", "r");
    const length = readSync(statm, statmText, 0, statmText.length, 0);
    return Number(statmText.toString("latin1", 0, length).split(" ")[2]) * PAGE_BYTES;
  } catch {
    statm = null;
    return 0;
  }
}

export const mappedPages = new MappedPages(residentFileBytes);
