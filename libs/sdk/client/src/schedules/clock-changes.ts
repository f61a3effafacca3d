// Finds the times that daylight saving time skips. A wall time is the reading of a local clock, in ms as if that were UTC.

const DAY_MS = 86_400_000;

const formats = new Map<string, Intl.DateTimeFormat>();

/** If the clocks skip the first wall time after `afterMs`, returns the moment of that change; otherwise Infinity. */
export function changeThatSkips(nextWallTime: (afterMs: number) => number, timeZone: string, afterMs: number): number {
  const wallMs = nextWallTime(afterMs + offsetMs(timeZone, afterMs));
  if (wallMs === Infinity) return Infinity;
  const oldOffsetMs = offsetMs(timeZone, wallMs - DAY_MS);
  const newOffsetMs = offsetMs(timeZone, wallMs + DAY_MS);
  let beforeMs = wallMs - newOffsetMs;
  let changeMs = wallMs - oldOffsetMs;
  if (beforeMs >= changeMs || offsetMs(timeZone, beforeMs) === offsetMs(timeZone, changeMs)) return Infinity;
  while (changeMs - beforeMs > 1) {
    const middleMs = Math.floor((beforeMs + changeMs) / 2);
    if (offsetMs(timeZone, middleMs) === oldOffsetMs) beforeMs = middleMs;
    else changeMs = middleMs;
  }
  return changeMs;
}

function offsetMs(timeZone: string, timeMs: number): number {
  const format = formats.get(timeZone) ?? new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" });
  formats.set(timeZone, format);
  const [, sign = "+", hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(format.format(timeMs)) ?? [];
  return (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}
