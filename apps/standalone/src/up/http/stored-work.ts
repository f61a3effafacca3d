import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { makePrivateDirectory } from "@moldau/disk";

/** A service still cleans up for a moment after its work has ended. */
const LAST_WRITES_MS = 30_000;

/**
 * Decides, without loading a service, whether the service has stored work (queries or connectors) and must run from the start.
 * The log of its topic shows that it has had work, even after a restore from a backup. The file `idle` in its folder shows that
 * no work is left. If that file is lost, the service merely starts without need.
 */
export class StoredWork {
  private readonly idleFile: string;

  constructor(
    private readonly folder: string,
    private readonly onProblem: (problem: Error) => void,
  ) {
    this.idleFile = join(folder, "idle");
  }

  mayExist(topic: string, logDirs: readonly string[]): boolean {
    const logs = logDirs.map((directory) => join(directory, `${topic}-0`)).filter((log) => existsSync(log));
    return logs.some((log) => !existsSync(this.idleFile) || this.hasLaterRecords(log));
  }

  /** Whether a log was written after the service became idle. A mirror may bring work while the service is closed. */
  private hasLaterRecords(log: string): boolean {
    try {
      const idleMs = statSync(this.idleFile).mtimeMs + LAST_WRITES_MS;
      return readdirSync(log).some((name) => name.endsWith(".log") && statSync(join(log, name)).mtimeMs > idleMs);
    } catch {
      // The broker has replaced a segment, and the next check sees the new one.
      return false;
    }
  }

  record(hasWork: boolean): void {
    try {
      if (hasWork) return rmSync(this.idleFile, { force: true });
      makePrivateDirectory(this.folder);
      writeFileSync(this.idleFile, "");
    } catch (error) {
      this.onProblem(error as Error);
    }
  }
}

/** A service that started during `moldau restore` would create topics that the restore has yet to create. */
export function isRestoreUnfinished(logDirs: readonly string[]): boolean {
  return logDirs.some((directory) => {
    try {
      return readdirSync(directory).some((name) => /^moldau-restore-unfinished-.*-0$/.test(name));
    } catch {
      // The broker reports a failed directory.
      return false;
    }
  });
}
