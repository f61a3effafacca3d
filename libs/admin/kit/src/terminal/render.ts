// Renders results: as a table for people, as JSON or YAML for programs, from the same data.
// Clients choose names such as group ids, so the text for people is escaped here, and commands need not do it.
import { printable, printableLines } from "./text-table";

export const outputFormats = ["table", "json", "yaml"] as const;
export type OutputFormat = (typeof outputFormats)[number];

export interface View {
  /** The data for JSON and YAML. Field names must stay stable, since scripts read them. */
  data: unknown;
  /** The text for people. */
  text(): string | Promise<string>;
}

export async function render(format: OutputFormat, view: View): Promise<string> {
  switch (format) {
    case "json":
      return `${JSON.stringify(view.data, null, 2)}\n`;
    case "yaml": {
      const { stringify } = await import("yaml");
      return stringify(view.data, { aliasDuplicateObjects: false });
    }
    case "table": {
      const text = printableLines(await view.text());
      return text === "" || text.endsWith("\n") ? text : `${text}\n`;
    }
  }
}

export type Cell = string | number | undefined;

/** Aligned columns without lines, readable for people and awk; numbers are aligned to the right, `-` means unknown. */
export function table(head: readonly string[], rows: readonly (readonly Cell[])[]): Promise<string> {
  const isNumeric = head.map((_, column) => rows.length > 0 && rows.every((row) => typeof row[column] !== "string"));
  const lines = [head, ...rows.map((row) => row.map((cell) => (cell === undefined ? "-" : printable(String(cell)))))];
  const widths: number[] = [];
  for (const line of lines) line.forEach((cell, i) => (widths[i] = Math.max(widths[i] ?? 0, widthOf(cell))));
  const padded = (cell: string, column: number) => {
    const padding = " ".repeat(widths[column]! - widthOf(cell));
    return isNumeric[column] ? padding + cell : cell + padding;
  };
  return Promise.resolve(lines.map((line) => line.map(padded).join("  ").trimEnd()).join("\n"));
}

/** These characters take two columns in a terminal. Source: Unicode's East Asian Width (UAX 11). */
const WIDE = /[\p{Script=Han}\p{Emoji_Presentation}\u3000-\u30ff\uac00-\ud7a3\uff01-\uff60]/gu;

function widthOf(text: string): number {
  return /^[ -~]*$/.test(text) ? text.length : [...text.replace(/\p{Mark}/gu, "").replace(WIDE, "  ")].length;
}

/** `label: value` lines with aligned values. `keepsLines` is for values whose line breaks are their layout, such as statements. */
export function fields(pairs: readonly (readonly [label: string, value: Cell])[], { keepsLines = false } = {}): string {
  const escaped = keepsLines ? printableLines : printable;
  const width = Math.max(...pairs.map(([label]) => label.length)) + 1;
  return pairs.map(([label, value]) => `${`${label}:`.padEnd(width)} ${escaped(String(value ?? "-"))}`).join("\n");
}

export function plural(count: number, noun: string): string {
  return `${count.toLocaleString("en-US")} ${noun}${count === 1 ? "" : "s"}`;
}
