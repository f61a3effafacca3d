/** Escapes control characters, so that data can neither break a line nor send commands to the terminal. */
export function printable(text: string): string {
  return text.replace(/\p{Cc}/gu, (character) =>
    character < " " ? JSON.stringify(character).slice(1, -1) : `\\u00${character.charCodeAt(0).toString(16)}`,
  );
}

/** Works like `printable`, for text whose line breaks and tabs are its own layout. */
export function printableLines(text: string): string {
  return text.replace(/(?![\t\n]|\r\n)\p{Cc}/gu, printable);
}

/** A longer cell is printed in full, and moves the rest of its own line only. */
const WIDTH_MAX = 60;

/** Aligns rows that arrive over time. Columns widen, but never narrow. */
export class TextTable {
  private readonly widths: number[];

  constructor(
    readonly head: readonly string[],
    private readonly isNumeric: readonly boolean[] = [],
  ) {
    this.widths = head.map(({ length }) => length);
  }

  fit(rows: Iterable<readonly string[]>): this {
    const { widths } = this;
    for (const row of rows)
      row.forEach(({ length }, i) => (widths[i] = Math.max(widths[i]!, Math.min(length, WIDTH_MAX))));
    return this;
  }

  line(row: readonly string[]): string {
    const cells = row.map((cell, i) =>
      this.isNumeric[i] ? cell.padStart(this.widths[i]!) : cell.padEnd(this.widths[i]!),
    );
    return cells.join("  ").trimEnd();
  }
}

export function tableText(head: readonly string[], rows: readonly (readonly unknown[])[]): string {
  const cells = rows.map((row) => row.map((cell) => printable(`${(cell ?? "-") as string}`)));
  const table = new TextTable(head).fit(cells);
  return [head, ...cells].map((row) => table.line(row)).join("\n");
}
