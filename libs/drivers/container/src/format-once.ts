import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Formats the metadata directories of controllers, unless one of them belongs to a cluster. Only then may they create one. It
 * leaves the first records of `kafka-storage format` empty and writes no cluster id, so the first active controller chooses both.
 */
export function formatOnce(directories: readonly string[]): void {
  if (directories.some((directory) => existsSync(join(directory, "meta.properties")))) return;
  for (const directory of directories) {
    const file = join(directory, "bootstrap.checkpoint");
    try {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      writeFileSync(file, "", { flag: "a", mode: 0o600 });
    } catch {
      // The controller cannot use such a directory either, and reports the cause with its remedy.
    }
  }
}
