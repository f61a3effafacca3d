import type { HostedPartition } from "../partitions/hosted-partition";

const SAMPLE_INTERVAL_MS = 2_000;
const WINDOW_MS = 5 * 60_000;

/** How fast the tiered logs in each directory grow. While uploads fail, it shows for how long the disk has space. */
export class DiskGrowth {
  readonly #samples: { atMs: number; bytes: ReadonlyMap<string, number> }[] = [];

  sampleIfDue(partitions: Iterable<HostedPartition>, nowMs: number): void {
    if (nowMs - (this.#samples.at(-1)?.atMs ?? -Infinity) < SAMPLE_INTERVAL_MS) return;
    const bytes = new Map<string, number>();
    for (const { log, settings } of partitions) {
      if (settings.tier.isTiered) bytes.set(log.directory, (bytes.get(log.directory) ?? 0) + log.sizeBytes);
    }
    this.#samples.push({ atMs: nowMs, bytes });
    while (nowMs - this.#samples[0]!.atMs > WINDOW_MS) this.#samples.shift();
  }

  /** The growth since the smallest recent size; undefined if the directory has no tiered logs. */
  bytesPerSecond(directory: string): number | undefined {
    const samples = this.#samples.flatMap(({ atMs, bytes }) =>
      bytes.has(directory) ? { atMs, sizeBytes: bytes.get(directory)! } : [],
    );
    const last = samples.at(-1);
    if (!last) return undefined;
    const least = samples.reduce((a, b) => (b.sizeBytes <= a.sizeBytes ? b : a));
    return least === last ? 0 : Math.ceil((1_000 * (last.sizeBytes - least.sizeBytes)) / (last.atMs - least.atMs));
  }
}
