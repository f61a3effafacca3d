const NORMAL_MIN = 2 ** -126;

/** The double with the fewest digits that rounds to the same float, as Java prints it: 0.1, not 0.10000000149011612. */
export function shortestFloat(value: number): number {
  const float = Math.fround(value);
  // Six digits are always exact, except in the smallest numbers.
  for (let digits = Math.abs(float) < NORMAL_MIN ? 2 : 6; digits <= 9 && float !== 0; digits++) {
    const short = Number(float.toPrecision(digits));
    if (Math.fround(short) === float) return short;
  }
  return float;
}
