// Kafka's tools print columns with a minimum width, padded to the right.

/** One row: each cell padded to its width, with a space in between. Width 0 disables padding. */
export function row(cells: readonly (string | number)[], widths: readonly number[]): string {
  return cells.map((cell, column) => String(cell).padEnd(widths[column] ?? 0)).join(" ");
}

/** The length of the longest text, at least `least`. */
export function widthOf(least: number, texts: Iterable<string>): number {
  let width = least;
  for (const text of texts) width = Math.max(width, text.length);
  return width;
}

/** A table with columns as wide as their longest cell, each followed by a tab. */
export function tabbedTable(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const widths = head.map((title, column) =>
    widthOf(
      title.length,
      rows.map((cells) => cells[column]!),
    ),
  );
  return [head, ...rows].map((cells) => cells.map((cell, column) => `${cell.padEnd(widths[column]!)}\t`).join(""));
}
