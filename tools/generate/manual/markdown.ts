// Building blocks of the generated pages.
import { join } from "node:path";

export const root = join(__dirname, "../../..");

/** The first line of every page that is generated as a whole. */
export function generatedFrom(source: string): string {
  return `<!-- Written by npm run generate:manual from ${source}. -->`;
}

export function isGenerated(page: string): boolean {
  return page.startsWith("<!-- Written by npm run generate:manual ");
}

export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const cell = (text: string) => text.replaceAll("|", "\\|").replaceAll("\n", " ");
  return [header, header.map(() => "---"), ...rows].map((row) => `| ${row.map(cell).join(" | ")} |`).join("\n");
}

export function codeBlock(language: string, text: string): string {
  return `\`\`\`${language}\n${text.replace(/[ \t]+$/gm, "").trim()}\n\`\`\``;
}

export function code(text: string): string {
  return `\`${text}\``;
}

/** The anchor that GitHub gives a heading, without the number that it appends to duplicates. */
export function anchorOf(heading: string): string {
  return heading
    .replace(/\[([^\]]*)\]\([^)]*\)/g, "$1")
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, "")
    .replaceAll(" ", "-");
}

/** Sorts by code unit, so that the result does not depend on the locale. */
export function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : Number(a.name > b.name);
}
