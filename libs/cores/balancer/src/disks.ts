import type { Departure, DirectoryState } from "./cluster";

/** Above this usage, replicas leave a disk. */
export const USAGE_HIGH = 0.8;
/** Moves fill a disk up to here. The gap to `USAGE_HIGH` keeps a replica from being moved on at once. */
export const USAGE_TARGET = 0.75;
/** A missing replica is worse than a nearly full disk, so repairs and drains may go up to here. */
export const USAGE_MAX = 0.95;

/**
 * Predicts the usage of the brokers' file systems (*volumes*), with the effect of running and planned moves. Several log
 * directories can share a volume. A *departure* is a replica that leaves a directory. Its space is freed only after a delay,
 * so the departures of `earlier` plans still count.
 */
export class Disks {
  /** The departures that this plan has noted. */
  readonly departures = new Map<string, Departure>();
  private readonly arriving = new Map<string, number>();
  private readonly leaving = new Map<string, number>();

  constructor(private readonly earlier: ReadonlyMap<string, Departure> = new Map()) {
    for (const { volume, bytes } of earlier.values()) add(this.leaving, volume, bytes);
  }

  /** Returns the directory's highest usage with `bytes` more. Departures do not count, because the new copies may be complete first. */
  peakUsage({ volume, totalBytes, usableBytes }: DirectoryState, bytes = 0): number {
    return (totalBytes - usableBytes + (this.arriving.get(volume) ?? 0) + bytes) / totalBytes;
  }

  /** Returns the directory's usage after all moves. */
  finalUsage(directory: DirectoryState): number {
    return this.peakUsage(directory, -(this.leaving.get(directory.volume) ?? 0));
  }

  emptiest(directories: readonly DirectoryState[] | undefined, bytes: number): DirectoryState | undefined {
    let best: DirectoryState | undefined;
    for (const each of directories ?? []) {
      if (best === undefined || this.peakUsage(each, bytes) < this.peakUsage(best, bytes)) best = each;
    }
    return best;
  }

  arrive(directory: DirectoryState | undefined, bytes: number): void {
    if (directory !== undefined) add(this.arriving, directory.volume, bytes);
  }

  depart(directory: DirectoryState | undefined, partitionName: string, bytes: number): void {
    if (directory === undefined || bytes === 0) return;
    const key = `${directory.id} ${partitionName}`;
    if (!this.earlier.has(key) && !this.departures.has(key)) add(this.leaving, directory.volume, bytes);
    this.departures.set(key, { volume: directory.volume, bytes });
  }
}

export function usageOf({ totalBytes, usableBytes }: DirectoryState): number {
  return 1 - usableBytes / totalBytes;
}

export function percent(share: number): string {
  return `${Math.round(share * 100)} %`;
}

function add(sums: Map<string, number>, key: string, bytes: number): void {
  sums.set(key, (sums.get(key) ?? 0) + bytes);
}
