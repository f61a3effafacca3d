// Quotas as people write them. The console accepts whatever it displays, and no unit of another kind of quota.
import { parseQuantity, printQuantity } from "./quantities";
import type { QuotaRow } from "./views";

const BYTES = { unit: "bytes", unlimited: null } as const;
/** Many languages write a thousand as 1.000. */
const LIKE_THOUSANDS = /(?<![\d.])[1-9]\d{0,2}\.\d{3}(?![\de])/i;
/** Network rates are usually in bits, which a small b stands for. */
const LIKE_BITS = /[\d ]([kKmMgGtTpP]i?)?b\b/;

/** `suffix` follows a value, and `example` is a value with it. */
const RATE = { suffix: "/s", example: "20/s" };
const BYTE_RATE = { unit: "bytes per second", suffix: "/s", example: "5 MB/s" };

export const quotaKinds: Readonly<Record<string, Record<"title" | "unit" | "suffix" | "example", string>>> = {
  producer_byte_rate: { title: "Produce", ...BYTE_RATE },
  consumer_byte_rate: { title: "Fetch", ...BYTE_RATE },
  request_percentage: { title: "Request time", unit: "% of a thread", suffix: " %", example: "20 %" },
  controller_mutation_rate: { title: "Partitions created or deleted", unit: "per second", ...RATE },
  connection_creation_rate: { title: "New connections", unit: "per second", ...RATE },
};

/** The parts of a quota entity, each with its noun. A part is undefined if the quota does not name it, and null for the default. */
export const entityParts = [
  ["user", "user"],
  ["clientId", "client"],
  ["ip", "address"],
] as const;

export function entityLabel({ entity, tenant }: QuotaRow): string {
  if (tenant !== undefined) return `tenant ${tenant}, all users together`;
  return entityParts
    .flatMap(([part, noun]) => {
      if (entity[part] === undefined) return [];
      return entity[part] === null ? `each ${noun}, by default` : `${noun} ${entity[part]}`;
    })
    .join(" with ");
}

export function printQuota({ key, value }: { key: string; value: number }): string {
  // A fourth decimal keeps a fraction such as 1.125 from being rejected as ambiguous.
  const number = String(value).replace(LIKE_THOUSANDS, "$&0");
  const amount = key.endsWith("byte_rate") ? (printQuantity(number, BYTES) ?? `${number} B`) : number;
  return `${amount}${quotaKinds[key]?.suffix ?? ""}`;
}

export function parseQuota({ key, typed }: { key: string; typed: string }): { value: number } | { problem: string } {
  const { title = key, suffix = "", example = "20" } = quotaKinds[key] ?? {};
  const whole = typed.trim();
  const amount = whole.endsWith(suffix.trim()) ? whole.slice(0, whole.length - suffix.trim().length).trim() : whole;
  const [grouped] = LIKE_THOUSANDS.exec(amount) ?? [];
  if (grouped !== undefined) {
    const fraction = grouped.endsWith("0") ? Number(grouped) : `${grouped}0`;
    return {
      problem: `the point in "${typed}" can separate thousands or decimals; write ${grouped.replace(".", "")} or ${fraction}`,
    };
  }
  if (key.endsWith("byte_rate") && LIKE_BITS.test(amount))
    return { problem: `b in "${typed}" can mean bits or bytes; write bytes with a capital B, as in ${example}` };
  if (/^\d+(\.\d+)?(e[+-]?\d+)?$/i.test(amount)) return { value: Number(amount) };
  const size = key.endsWith("byte_rate") ? parseQuantity(amount, BYTES) : undefined;
  if (size !== undefined && "value" in size) return { value: Number(size.value) };
  return { problem: `"${typed}" is not a limit for the quota "${title}"; write a value like ${example}` };
}
