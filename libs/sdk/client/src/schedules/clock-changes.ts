// Finds the times that daylight saving time skips. A wall time is the reading of a local clock, in ms as if that were UTC.

/**
 * Returns a function that finds the first wall time after `afterMs`. If the clocks skip that time, its result is the moment of
 * their change, and otherwise Infinity.
 */
export function changesThatSkip(
  nextWallTime: (afterMs: number) => number,
  timeZone: string,
): (afterMs: number) => number {
  const zone = standardZone(timeZone);
  // These zones change at 02:00.
  if (zone.startsWith("SystemV/")) return () => Infinity;
  return (afterMs) => {
    const wallMs = nextWallTime(afterMs + timeIn(zone, afterMs).offsetNanoseconds / 1e6);
    if (wallMs === Infinity) return Infinity;
    const wall = timeIn("UTC", wallMs).toPlainDateTime();
    const earlier = wall.toZonedDateTime(zone, { disambiguation: "earlier" });
    return earlier.toPlainDateTime().equals(wall) ? Infinity : earlier.getTimeZoneTransition("next")!.epochMilliseconds;
  };
}

/** Intl also accepts Java's IDs, such as ART. It has an ID that Temporal knows for each, except for those of System V. */
export function standardZone(timeZone: string): string {
  return new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
}

export function timeIn(zone: string, timeMs: number): Temporal.ZonedDateTime {
  return Temporal.Instant.fromEpochMilliseconds(Math.floor(timeMs)).toZonedDateTimeISO(zone);
}
