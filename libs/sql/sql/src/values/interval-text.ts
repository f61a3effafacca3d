import type { Int64 } from "@moldau/rows";

/** The units of time, in microseconds. */
const SECOND = 1_000_000n;
export const [MINUTE, HOUR, DAY] = [60_000_000n, 3_600_000_000n, 86_400_000_000n];

/** The text of a difference of times, such as `1 day 02:30:00`. */
export function differenceText(value: Int64): string {
  const [sign, micros] = value < 0 ? ["-", -BigInt(value)] : ["", BigInt(value)];
  const [days, rest] = [micros / DAY, micros % DAY];
  const time = [rest / HOUR, (rest % HOUR) / MINUTE, (rest % MINUTE) / SECOND]
    .map((part) => String(part).padStart(2, "0"))
    .join(":");
  const fraction = `.${String(rest % SECOND).padStart(6, "0")}`.replace(/\.?0+$/, "");
  const parts = [
    days > 0n && `${days} ${value < 0 || days > 1n ? "days" : "day"}`,
    (rest > 0n || days === 0n) && time + fraction,
  ];
  return parts.flatMap((part) => (part ? sign + part : [])).join(" ");
}
