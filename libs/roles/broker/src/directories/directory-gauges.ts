import type { Disk, DiskSpace } from "@moldau/disk";
import type { DirectoryStatus, LogStore } from "@moldau/segment-store";
import type { Metrics } from "@moldau/telemetry";
import { sharedGauges } from "../shared-gauges";

export interface Directories {
  store: Pick<LogStore, "directories">;
  disk: Pick<Disk, "space">;
}

/** Gauges of the log directories. Returns a function that removes them. */
export function directoryGauges(metrics: Metrics, directories: Directories): () => void {
  const spaces = new DirectorySpaces(directories);
  spaces.refresh();
  return observe(metrics, spaces);
}

const observe = sharedGauges<DirectorySpaces>((metrics, all) => {
  metrics.gauge("kafka_log_logmanager_offlinelogdirectorycount", "Log directories that failed.", [], () => {
    let n = 0;
    for (const each of all) n += each.offlineCount();
    return [[[], n]];
  });
  const help = "1 while a log directory rejects writes because its free space is below the reserve.";
  metrics.gauge("moldau_log_directory_full", help, ["logDirectory"], function* () {
    for (const each of all)
      for (const { path, offline, isFull } of each.statuses()) if (!offline) yield [[path], Number(isFull)] as const;
  });
  const space = (name: string, help: string, value: (space: DiskSpace) => number) =>
    metrics.gauge(`moldau_log_directory_${name}`, `${help} Unit: bytes.`, ["logDirectory"], function* () {
      for (const each of all) for (const [path, known] of each.read()) yield [[path], value(known)] as const;
    });
  space("size_bytes", "Size of the file system that holds a log directory.", ({ totalBytes }) => totalBytes);
  space("free_bytes", "Free space that a broker can still use in a log directory.", ({ usableBytes }) => usableBytes);
});

/**
 * Caches the disk space of each directory. A scrape does not wait for disks: it gets the values that the previous scrape
 * requested.
 */
class DirectorySpaces {
  private known: [path: string, space: DiskSpace][] = [];
  private isRefreshing = false;

  constructor(private readonly directories: Directories) {}

  statuses(): DirectoryStatus[] {
    return this.directories.store.directories();
  }

  offlineCount(): number {
    return this.statuses().filter(({ offline }) => offline !== undefined).length;
  }

  read(): readonly (readonly [path: string, space: DiskSpace])[] {
    this.refresh();
    return this.known;
  }

  refresh(): void {
    if (this.isRefreshing) return;
    this.isRefreshing = true;
    void this.ask().finally(() => (this.isRefreshing = false));
  }

  private async ask(): Promise<void> {
    const { store, disk } = this.directories;
    const known: [string, DiskSpace][] = [];
    for (const { path, offline } of store.directories()) {
      const space = offline === undefined ? await disk.space(path).catch(() => undefined) : undefined;
      if (space !== undefined) known.push([path, space]);
    }
    this.known = known;
  }
}
