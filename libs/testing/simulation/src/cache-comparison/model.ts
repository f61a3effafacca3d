/** What one consumer has experienced in one cluster. */
export interface Experience {
  readonly sizeBytes: number;
  readonly disconnects: number;
  /** From its start until it had as many bytes as the history has. */
  readonly catchUpMs: number;
  /** The mean time from the write of a later batch, or from the consumer's start, until it had that batch. */
  readonly delayMs: number;
}

export type ComparisonInvariant = "disconnected" | "fewer-bytes" | "other-bytes" | "much-later";

/** Consumers compete for memory, and get it in another order in each cluster. */
const SLOWER_MAX = 1.5;
/** A few round trips, such as those that begin a subscription. */
const ROUND_TRIPS_MS = 10;

/**
 * Returns how the cache was worse than none, if it was. `phaseMs` is the longest wait for `fetch.min.bytes`: a record may arrive at
 * its beginning in one cluster, and at its end in the other.
 */
export function compareExperiences(
  { cached, plain }: { cached: Experience; plain: Experience },
  phaseMs: number,
): { invariant: ComparisonInvariant; message: string } | undefined {
  const found = (invariant: ComparisonInvariant, figure: keyof Experience) => ({
    invariant,
    message: `${figure} is ${Math.round(cached[figure])} with the cache, and ${Math.round(plain[figure])} without`,
  });
  if (cached.disconnects + plain.disconnects > 0) return found("disconnected", "disconnects");
  if (cached.sizeBytes < plain.sizeBytes) return found("fewer-bytes", "sizeBytes");
  if (cached.sizeBytes > plain.sizeBytes) return found("other-bytes", "sizeBytes");
  for (const figure of ["catchUpMs", "delayMs"] as const)
    if (cached[figure] > SLOWER_MAX * plain[figure] + ROUND_TRIPS_MS + phaseMs) return found("much-later", figure);
  return undefined;
}
