type Codes = Readonly<Record<string, number>>;

/** Kafka's name of a code: ALTER_CONFIGS; UNKNOWN if there is none. */
export function nameOfCode(codes: Codes, code: number): string {
  return Object.keys(codes).find((name) => codes[name] === code) ?? "UNKNOWN";
}

/** Returns a code's name as Kafka's tools write it, such as AlterConfigs. */
export function wordOfCode(codes: Codes, code: number): string {
  return nameOfCode(codes, code)
    .split("_")
    .map((part) => part[0]! + part.slice(1).toLowerCase())
    .join("");
}
