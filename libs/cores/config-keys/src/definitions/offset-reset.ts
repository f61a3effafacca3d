/** Where a share group starts in a partition for which it has no state. Source: ShareGroupAutoOffsetResetStrategy. */
export type ShareOffsetReset =
  | { readonly to: "earliest" | "latest" }
  | { readonly to: "by_duration"; readonly durationMs: number };

/** The format of Java's Duration.parse, without negative parts. */
const DURATION = /^\+?P(?=.)(?:\+?(\d+)D)?(?:T(?=.)(?:\+?(\d+)H)?(?:\+?(\d+)M)?(?:\+?(\d+(?:[.,]\d{0,9})?)S)?)?$/i;
const UNITS_MS = [86_400_000, 3_600_000, 60_000, 1000];

/** Parses a value of `share.auto.offset.reset`; undefined if it is invalid. */
export function readOffsetReset(value: string): ShareOffsetReset | undefined {
  if (value === "earliest" || value === "latest") return { to: value };
  const prefix = "by_duration:";
  const parts = value.startsWith(prefix) ? DURATION.exec(value.slice(prefix.length)) : null;
  if (parts === null) return undefined;
  const durationMs = UNITS_MS.reduce((sum, unit, i) => sum + unit * Number(parts[i + 1]?.replace(",", ".") ?? 0), 0);
  return { to: "by_duration", durationMs: Math.floor(durationMs) };
}
