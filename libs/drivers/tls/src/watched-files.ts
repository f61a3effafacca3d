import { type FSWatcher, watch } from "node:fs";
import { dirname } from "node:path";
import { timerMs } from "@moldau/base";

/** Changes come in groups: several files, or one that is written in pieces. */
const SETTLE_MS = 200;
/** The longest delay of a check. A directory may change continuously, for example if it contains a log file. */
const SETTLE_MS_MAX = 800;
/** Network file systems report no changes, and a link may lead to another directory. */
const POLL_MS = 60_000;

/**
 * Calls `check` soon after something has changed beside one of the files, and once a minute. The directory is watched, not the file:
 * programs replace files by renaming, and Kubernetes swaps a link to a directory.
 */
export class WatchedFiles {
  private readonly watchers: FSWatcher[];
  private readonly poll: NodeJS.Timeout;
  private soon: NodeJS.Timeout | undefined;
  /** When the first change came that has not been checked. Unit: monotonic ms. */
  private changedMs: number | undefined;

  constructor(
    files: readonly string[],
    private readonly check: () => void,
  ) {
    this.watchers = [...new Set(files.map(dirname))].flatMap((directory) => this.watch(directory) ?? []);
    this.poll = setInterval(check, POLL_MS).unref();
  }

  /** Checks again after a while. */
  checkIn(ms: number): void {
    clearTimeout(this.soon);
    this.soon = setTimeout(() => {
      this.changedMs = undefined;
      this.check();
    }, timerMs(ms)).unref();
  }

  close(): void {
    clearInterval(this.poll);
    clearTimeout(this.soon);
    for (const watcher of this.watchers) watcher.close();
  }

  private changed(): void {
    const nowMs = performance.now();
    this.changedMs ??= nowMs;
    if (nowMs - this.changedMs <= SETTLE_MS_MAX - SETTLE_MS) this.checkIn(SETTLE_MS);
  }

  private watch(directory: string): FSWatcher | undefined {
    try {
      const watcher = watch(directory, { persistent: false }, () => this.changed());
      return watcher.on("error", () => watcher.close());
    } catch {
      // The system watches no more directories for this user: changes are seen within a minute.
      return undefined;
    }
  }
}
