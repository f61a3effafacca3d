// Compares the rows of an output with those that PostgreSQL has computed.

export interface ExpectedRow {
  readonly line: string;
  /** False for a window that only some input partitions have passed. Its result may be there already. */
  readonly isDue: boolean;
}

/** Remembers the repetitions that a fault has excused, so that they excuse no later ones. */
export class Comparison {
  private accepted = new Map<string, number>();

  /** An altered row is both missing and unexpected. */
  differences(expected: readonly ExpectedRow[], actual: readonly string[], mayRepeat = false): string[] {
    const found = countsOf(actual);
    const allowed = countsOf(expected.map(({ line }) => line));
    const due = countsOf(expected.filter(({ isDue }) => isDue).map(({ line }) => line));
    const differences = [...due].flatMap(([line, count]) => ((found.get(line) ?? 0) < count ? `missing ${line}` : []));
    for (const [line, count] of found) {
      const countMax = Math.max(allowed.get(line) ?? 0, this.accepted.get(line) ?? 0);
      if (!allowed.has(line)) differences.push(`unexpected ${line}`);
      else if (count > countMax && !mayRepeat) differences.push(`repeated ${line}`);
    }
    return differences;
  }

  /** A job that a fault has interrupted may run again only when its lock expires, which can be during the next event. */
  accept(actual: readonly string[], mayRepeat = false): void {
    for (const [line, count] of countsOf(actual))
      this.accepted.set(line, Math.max(count, this.accepted.get(line) ?? (mayRepeat ? 2 : 1)));
  }
}

function countsOf(lines: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const line of lines) counts.set(line, (counts.get(line) ?? 0) + 1);
  return counts;
}
