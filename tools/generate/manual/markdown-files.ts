// Reads the repository's Markdown files for the checks of the manual.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { anchorOf, root } from "./markdown";

const FENCED_BLOCK = /^ *(`{3,})(\w*)\n(.*?)^ *\1$/gms;
const SKIPPED_FOLDERS = /^(\..*|node_modules|dist|data|coverage)$/;

/** Paths relative to the repository's root, with forward slashes. */
export function markdownFiles(folder = ""): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (entry.isDirectory()) return SKIPPED_FOLDERS.test(entry.name) ? [] : markdownFiles(`${folder}${entry.name}/`);
    return entry.name.endsWith(".md") ? [folder + entry.name] : [];
  });
}

export function readPage(file: string): string {
  return readFileSync(join(root, file), "utf8").replaceAll("\r\n", "\n");
}

export function codeBlocksOf(page: string, language: string): string[] {
  return [...page.matchAll(FENCED_BLOCK)].filter((block) => block[2] === language).map((block) => block[3]!);
}

/** The targets of links and images, except for absolute URLs. */
export function relativeLinksOf(page: string): string[] {
  const prose = page.replace(FENCED_BLOCK, "").replace(/`[^`\n]*`/g, "");
  const targets = prose.match(/(?<=\]\()[^)\s]+|(?<=^\[[^\]]+\]: )\S+/gm) ?? [];
  return targets.filter((target) => !/^[a-z]+:/.test(target));
}

/** The paths that begin with a top-level folder, without patterns, placeholders in capitals, and files that a build or a suite writes. */
export function repositoryPathsOf(page: string): string[] {
  const paths = page.match(/(?<![\w./-])(apps|libs|proto|deploy|tools|docs)\/[\w./*{<…-]*[\w*{<…]/g) ?? [];
  return paths.filter((path) => !/[*{<…]|\b(NAME|NN|SUBJECT)\b|\/(dist|\.work)\b/.test(path));
}

export function anchorsOf(page: string): Set<string> {
  const anchors = new Set<string>();
  for (const heading of page.replace(FENCED_BLOCK, "").match(/(?<=^#{1,6} ).*/gm) ?? []) {
    const anchor = anchorOf(heading.trim());
    let unique = anchor;
    for (let count = 1; anchors.has(unique); count++) unique = `${anchor}-${count}`;
    anchors.add(unique);
  }
  return anchors;
}
