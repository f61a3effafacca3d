/** Median; for an even number of values, the mean of the two middle ones. NaN without values. */
export function median(values: readonly number[]): number {
  if (values.length === 0) return NaN;
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}

/** The ratio of two systems over the rounds that both have. */
export interface Ratio {
  median: number;
  /** The smallest and the largest ratio of a round. */
  low: number;
  high: number;
  pairs: number;
}

/**
 * Median of the ratios per round: a machine that is slow for some seconds affects both values of a round, which cancels out.
 * @param ours, theirs figures by round; rounds with a missing value are skipped
 * @returns undefined if no round has both
 */
export function ratioOf(ours: ReadonlyMap<number, number>, theirs: ReadonlyMap<number, number>): Ratio | undefined {
  const ratios: number[] = [];
  for (const [round, value] of ours) {
    const other = theirs.get(round);
    if (other !== undefined && other > 0 && Number.isFinite(value)) ratios.push(value / other);
  }
  if (ratios.length === 0) return undefined;
  return { median: median(ratios), low: Math.min(...ratios), high: Math.max(...ratios), pairs: ratios.length };
}
