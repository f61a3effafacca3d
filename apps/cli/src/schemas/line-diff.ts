const CONTEXT_LINES = 3;
/** The time grows with the square of the edits. Beyond this number, the text is shown as replaced whole. */
const EDITS_MAX = 5_000;

/** Changed lines with `-` and `+`, between some unchanged ones; `…` stands for the others. Empty if nothing differs. */
export async function lineDiff(before: string[], after: string[]): Promise<string[]> {
  const { diffArrays } = await import("diff");
  const changes = diffArrays(before, after, { maxEditLength: EDITS_MAX });
  if (!changes) return [...before.map((line) => `-${line}`), ...after.map((line) => `+${line}`)];
  if (!changes.some(({ added, removed }) => added || removed)) return [];
  return changes.flatMap(({ value, added, removed }, index) => {
    if (added || removed) return value.map((line) => (added ? "+" : "-") + line);
    const lines = value.map((line) => ` ${line}`);
    const head = index === 0 ? [] : lines.slice(0, CONTEXT_LINES);
    const tail = index === changes.length - 1 ? [] : lines.slice(-CONTEXT_LINES);
    return head.length + tail.length < lines.length ? [...head, "…", ...tail] : lines;
  });
}
