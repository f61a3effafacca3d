import { mkdtempSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { CliError } from "@moldau/admin-kit";

/** Directories that only their owner can read. They are also removed if a second Ctrl-C or a closed terminal ends the process. */
export class TemporaryDirectories {
  private readonly paths: string[] = [];
  private readonly onExit = (): void => this.remove();
  private readonly onHangUp = (): void => process.exit(129);

  constructor() {
    process.on("exit", this.onExit).on("SIGHUP", this.onHangUp);
  }

  /** `option` is the one that chooses `parent`. @throws CliError */
  create(parent: string, option: string): string {
    try {
      this.paths.push(mkdtempSync(join(resolve(parent), "moldau-query-")));
      return this.paths.at(-1)!;
    } catch (error) {
      throw new CliError(
        `cannot write to the directory ${parent} (${(error as NodeJS.ErrnoException).code}); choose another with ${option}`,
      );
    }
  }

  remove(): void {
    process.off("exit", this.onExit).off("SIGHUP", this.onHangUp);
    for (const path of this.paths.splice(0)) rmSync(path, { recursive: true, force: true, maxRetries: 3 });
  }
}
