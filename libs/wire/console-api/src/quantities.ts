// Durations and sizes as people write them. The console displays them exactly, so it accepts whatever it displays.

export type Unit = "ms" | "seconds" | "minutes" | "hours" | "bytes";

export interface Measure {
  /** The unit of the plain number; null for a value that is neither a duration nor a size. */
  unit: Unit | null;
  /** The value that means "no limit", if there is one. */
  unlimited: string | null;
}

/** A unit: its factor, the name that is displayed, and other names that are accepted. */
type Scale = readonly [factor: bigint, name: string, ...aliases: string[]];

const UNLIMITED = "no limit";
const durations: readonly Scale[] = [
  [86_400_000n, "d", "day", "days"],
  [3_600_000n, "h", "hour", "hours"],
  [60_000n, "min", "m", "minute", "minutes"],
  [1_000n, "s", "sec", "second", "seconds"],
  [1n, "ms"],
];
const sizes: readonly Scale[] = [
  ...["P", "T", "G", "M", "K"].flatMap((prefix, i): Scale[] => [
    [1024n ** BigInt(5 - i), `${prefix}iB`, `${prefix}i`],
    [1000n ** BigInt(5 - i), prefix === "K" ? "kB" : `${prefix}B`],
  ]),
  [1n, "B", "byte", "bytes"],
];
const bases: Record<Unit, bigint> = { ms: 1n, seconds: 1_000n, minutes: 60_000n, hours: 3_600_000n, bytes: 1n };

const scalesOf = (unit: Unit): readonly Scale[] => (unit === "bytes" ? sizes : durations);

/** `7 d`, `1 GiB` or `no limit`. Undefined if no larger unit expresses the value exactly. */
export function printQuantity(value: string, { unit, unlimited }: Measure): string | undefined {
  if (value === unlimited) return UNLIMITED;
  if (unit === null || !/^[1-9]\d*$/.test(value)) return undefined;
  const amount = BigInt(value) * bases[unit];
  const [factor, name] = scalesOf(unit).find(([factor]) => amount % factor === 0n)!;
  return factor === bases[unit] || amount / factor >= 100_000n ? undefined : `${amount / factor} ${name}`;
}

/** The plain number for `3d`, `1h 30min`, `1.5 GiB`, `no limit` or a plain number. Other kinds of values are kept. */
export function parseQuantity(typed: string, { unit, unlimited }: Measure): { value: string } | { problem: string } {
  const text = typed.trim().toLowerCase();
  if (unlimited !== null && text === UNLIMITED) return { value: unlimited };
  if (unit === null || /^[+-]?\d+$/.test(text)) return { value: typed };
  const terms = [...text.matchAll(/(\d{1,20})(?:\.(\d{1,9}))? ?([a-z]+) ?/gy)];
  const examples = unit === "bytes" ? "500 MB or 1 GiB" : "90 s, 12 h or 3 d";
  const unknown = { problem: `"${typed}" is neither a number of ${unit} nor a value like ${examples}` };
  if (text === "" || terms.map(([term]) => term).join("") !== text) return unknown;
  if (unit !== "bytes" && /\d ?M(?![a-zA-Z])/.test(typed)) {
    return { problem: `M in "${typed}" can mean minutes or months; write min, or a number of days such as 30 d` };
  }
  // Billionths keep decimal fractions exact.
  let billionths = 0n;
  for (const [, whole, fraction = "", name] of terms) {
    const scale = scalesOf(unit).find(([, ...names]) => names.some((each) => each.toLowerCase() === name));
    if (scale === undefined) return unknown;
    billionths += BigInt(whole + fraction.padEnd(9, "0")) * scale[0];
  }
  const divisor = 1_000_000_000n * bases[unit];
  if (billionths % divisor !== 0n) return { problem: `"${typed}" is not a whole number of ${unit}` };
  return { value: String(billionths / divisor) };
}
