/** How long the oldest restored records stay, once they have outlived their topic's retention. */
const GRACE_MS = 24 * 3_600_000;

/**
 * Returns the `retention.ms` that keeps restored records, if the topic's own would delete them at once. The oldest, which has the
 * age `ageMs`, then stays for another day. Unlike no limit, that cannot fill the disks.
 */
export function retentionForRestored({
  retentionMs,
  ageMs,
}: {
  retentionMs: number;
  ageMs: number;
}): number | undefined {
  if (retentionMs < 0 || ageMs <= retentionMs) return undefined;
  return Math.ceil(ageMs) + GRACE_MS;
}
