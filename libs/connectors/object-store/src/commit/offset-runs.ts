/**
 * The offsets of the records in a file, as pairs of numbers: the distance from the end of the previous run, and the
 * length of a run. Offsets 5, 6, 7 and 10 are `[5, 3, 2, 1]`.
 */
export class OffsetRuns {
  readonly pairs: number[] = [];
  private end = 0;

  get first(): number {
    return this.pairs[0]!;
  }

  get last(): number {
    return this.end - 1;
  }

  add(offset: number): void {
    if (offset === this.end && this.pairs.length > 0) this.pairs[this.pairs.length - 1]!++;
    else this.pairs.push(offset - this.end, 1);
    this.end = offset + 1;
  }
}

/** Finds the file that an offset belongs to, for offsets in ascending order. */
export class OffsetIndex<F extends { readonly offsets: readonly number[] }> {
  readonly last: number;
  /** In descending order, so that the runs that have been passed can be removed from the end. */
  private readonly runs: { readonly start: number; readonly end: number; readonly file: F }[] = [];

  constructor(files: readonly F[]) {
    for (const file of files) {
      for (let index = 0, end = 0; index < file.offsets.length; index += 2) {
        const start = end + file.offsets[index]!;
        end = start + file.offsets[index + 1]!;
        this.runs.push({ start, end, file });
      }
    }
    this.runs.sort((a, b) => b.start - a.start);
    this.last = (this.runs[0]?.end ?? 0) - 1;
  }

  fileOf(offset: number): F | undefined {
    while (this.runs.length > 0 && this.runs.at(-1)!.end <= offset) this.runs.pop();
    const run = this.runs.at(-1);
    return run && run.start <= offset ? run.file : undefined;
  }
}
