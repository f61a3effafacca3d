// The model: the results that PostgreSQL has computed at each commit, and the judgment of what a reader of the target sees.
import assert from "node:assert/strict";

/** By view, its rows as JSON. */
export type Results = Readonly<Record<string, readonly string[]>>;

export class History {
  /** The commit that the reader has seen last. */
  lastSeen = -1;
  readonly seen = new Set<number>();
  /** By commit, a result for each version of the views' definitions that existed by then, the oldest first. */
  private readonly commits = new Map<number, readonly Results[]>();
  private lastVersion = 0;

  add(commit: number, versions: readonly Results[]): void {
    this.commits.set(commit, versions);
  }

  /** @throws unless the read is all views at that commit, and neither the commit nor the definitions precede an earlier read */
  judge(commit: number, read: Results): void {
    assert.ok(commit >= this.lastSeen, `the tables went back from commit ${this.lastSeen} to ${commit}`);
    const versions = this.commits.get(commit);
    assert.ok(versions, `the source never had commit ${commit}`);
    const differences = versions.map((expected) => differenceOf(expected, read));
    const version = differences.indexOf(undefined, this.lastVersion);
    assert.ok(version >= 0, `the tables are not commit ${commit}: ${differences[this.lastVersion]}`);
    this.lastVersion = version;
    this.lastSeen = commit;
    this.seen.add(commit);
  }
}

function differenceOf(expected: Results, read: Results): string | undefined {
  for (const [view, rows] of Object.entries(expected)) {
    const surplus = [...(read[view] ?? [])];
    for (const row of rows) {
      const index = surplus.indexOf(row);
      if (index < 0) return `${view} lacks ${row}`;
      surplus.splice(index, 1);
    }
    if (surplus.length > 0) return `${view} has a surplus ${surplus[0]}`;
  }
  return undefined;
}
