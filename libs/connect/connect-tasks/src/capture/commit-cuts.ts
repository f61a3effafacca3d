// Finds the ends of a capture's topics at each commit of the database. Offsets are known only from acknowledgements, which
// arrive later and in any order between topics, so each record is counted in the stretch between two commits.
//
// These ends are the cut of that commit.

/** The tables whose topics do not match them, each with the cause. */
export type Stale = ReadonlyMap<string, string>;

/** The records between two commits. */
export class Stretch {
  /** The number of records in this stretch that are neither acknowledged nor skipped. */
  pending = 0;
  /** The stale tables at the commit that ends this stretch. Undefined until then. */
  stale: Stale | undefined;
  readonly ends = new Map<string, number[]>();

  acknowledged(topic: string, { partition, offset }: { partition: number; offset: number }): void {
    let ends = this.ends.get(topic);
    if (ends === undefined) {
      ends = [];
      this.ends.set(topic, ends);
    }
    ends[partition] = Math.max(ends[partition] ?? 0, offset + 1);
    this.pending--;
  }
}

export class CommitCuts {
  current = new Stretch();
  /** The end offsets by topic and partition, as of the last commit whose records are all acknowledged. */
  readonly ends = new Map<string, number[]>();
  private readonly closed: Stretch[] = [];

  /** Call it when all records of a commit have been counted. */
  cut(stale: Stale): void {
    this.current.stale = stale;
    this.closed.push(this.current);
    this.current = new Stretch();
  }

  /** Moves `ends` to the latest complete commit, and returns its stale tables. Undefined if there is no new one. */
  advance(): Stale | undefined {
    let stale: Stale | undefined;
    while (this.closed[0]?.pending === 0) {
      const stretch = this.closed.shift()!;
      for (const [topic, ends] of stretch.ends) this.ends.set(topic, Object.assign(this.ends.get(topic) ?? [], ends));
      stale = stretch.stale;
    }
    return stale;
  }
}
