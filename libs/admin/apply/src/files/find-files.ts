import { readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { decodeFile } from "@moldau/base";
import { ApplyError } from "../problems";

export interface SourceFile {
  readonly path: string;
  readonly text: string;
  /** Whether the file was found in a folder, which may also have files for other tools. */
  readonly isInFolder?: boolean;
}

export const isSqlFile = (path: string): boolean => /\.k?sql$/i.test(path);

/** Decodes a file in any encoding that an editor may have chosen, and normalizes its line ends. */
export const decodeLines = (bytes: Buffer): string =>
  decodeFile(bytes).replace(/\r+\n?/g, (ends) => (ends.endsWith("\n") ? "\n" : "\n".repeat(ends.length)));

export function unreadable(path: string, error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return code === "ENOENT" ? `${path} does not exist` : `cannot read ${path}: ${message}`;
}

/** Reads files, and folders at any depth in the order of their names. A file that is reached twice counts once. */
export function findFiles(paths: readonly string[]): SourceFile[] {
  const seen = new Set<string>();
  const visit = (path: string, isInFolder: boolean): SourceFile[] => {
    try {
      const stat = statSync(path);
      if (isInFolder && !stat.isDirectory() && !/\.(ya?ml|json)$/i.test(path) && !isSqlFile(path)) return [];
      // The pipe of a shell's process substitution has no real path.
      const identity = stat.isFIFO() ? path : realpathSync(path);
      if (seen.has(identity)) return [];
      seen.add(identity);
      if (!stat.isDirectory()) return [{ path, text: decodeLines(readFileSync(path)), isInFolder }];
      // Editors, git and the volume of a ConfigMap keep copies under hidden names.
      const names = readdirSync(path).filter((name) => !name.startsWith(".") && name !== "node_modules");
      return names.sort().flatMap((name) => visit(join(path, name), true));
    } catch (error) {
      throw error instanceof ApplyError ? error : new ApplyError([unreadable(path, error)]);
    }
  };
  return paths.flatMap((path) => visit(path, false));
}
