import { usageError } from "@moldau/admin-kit";
import { parseQuantity, printQuantity } from "@moldau/console-api";

const SIZE = { unit: "bytes", unlimited: null } as const;

/** A parser for commander: bytes per second, or Infinity for `unlimited`. */
export function byteRate(flag: string): (text: string) => number {
  return (text) => {
    if (text === "unlimited") return Infinity;
    const parsed = parseQuantity(text.replace(/\/s$/, ""), SIZE);
    const rate = "value" in parsed ? Number(parsed.value) : 0;
    if (rate >= 1 && Number.isSafeInteger(rate)) return rate;
    throw usageError(`${flag} ${text} is not a size above 0; write it like 50MB, 1GiB or unlimited`);
  };
}

/** Formats a rate limit in the unit in which an option has set it. */
export function rateLimitText(bytesPerSecond: number): string {
  return `${sizeLimitText(bytesPerSecond)}/s`;
}

export function sizeLimitText(bytes: number): string {
  return printQuantity(String(bytes), SIZE) ?? `${bytes} B`;
}
