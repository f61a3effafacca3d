const CONTEXT_LINES = 3;
/** Beyond this product of lengths, the part that differs is shown as replaced whole. */
const CELLS_MAX = 25_000_000;

/** Changed lines with `-` and `+`, between some unchanged ones; `…` stands for the others. Empty if nothing differs. */
export function lineDiff(before: readonly string[], after: readonly string[]): string[] {
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && before[head] === after[head]) head++;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const changed = edits(before.slice(head, before.length - tail), after.slice(head, after.length - tail));
  if (changed.length === 0) return [];
  const same = (line: string) => ` ${line}`;
  const lines = [...before.slice(0, head).map(same), ...changed, ...before.slice(before.length - tail).map(same)];
  const isNearChange = (i: number) =>
    lines.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).some((line) => line[0] !== " ");
  return lines
    .map((line, i) => (isNearChange(i) ? line : "…"))
    .filter((line, i, all) => line !== "…" || all[i - 1] !== "…");
}

/** Finds the edits by the longest common subsequence. */
function edits(a: readonly string[], b: readonly string[]): string[] {
  if (a.length * b.length > CELLS_MAX) return [...a.map((line) => `-${line}`), ...b.map((line) => `+${line}`)];
  // common[i][j] is the length of the longest common subsequence of a from i on and b from j on. It reads as -1 outside the
  // table.
  const common = Array.from({ length: a.length + 1 }, () => new Uint16Array(b.length + 1));
  const from = (i: number, j: number) => common[i]?.[j] ?? -1;
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      common[i]![j] = a[i] === b[j] ? from(i + 1, j + 1) + 1 : Math.max(from(i + 1, j), from(i, j + 1));
    }
  }
  const lines = [];
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    if (a[i] === b[j]) {
      lines.push(` ${a[i++]}`);
      j++;
    } else lines.push(from(i + 1, j) >= from(i, j + 1) ? `-${a[i++]}` : `+${b[j++]}`);
  }
  return lines;
}
