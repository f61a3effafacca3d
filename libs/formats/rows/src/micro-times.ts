// TIME(6) and TIMESTAMP(6), the times of databases. The calendar works on their milliseconds, and the other digits are carried along.
import { checkedInt64, type Int64 } from "./int64";
import { formatTime, formatTimestamp, parseTime, parseTimestamp } from "./times";
import { type DataType, Types } from "./types";

type Kinded = Pick<DataType, "kind">;

export function hasMicros({ kind }: Kinded): boolean {
  return kind === "TIME(6)" || kind === "TIMESTAMP(6)";
}

/** Converts TIME and TIMESTAMP to their forms with microseconds. Other types are returned unchanged. */
export function withMicros(type: DataType): DataType {
  if (type.kind === "TIME") return Types.MICRO_TIME;
  return type.kind === "TIMESTAMP" ? Types.MICRO_TIMESTAMP : type;
}

/** Converts TIME(6) and TIMESTAMP(6) to their forms with milliseconds. Other types are returned unchanged. */
export function withoutMicros(type: DataType): DataType {
  if (type.kind === "TIME(6)") return Types.TIME;
  return type.kind === "TIMESTAMP(6)" ? Types.TIMESTAMP : type;
}

/** Whole milliseconds, rounded down, and the microseconds that remain. */
export function splitMicros(micros: Int64): { ms: number; rest: number } {
  const rest = ((typeof micros === "number" ? micros % 1000 : Number(micros % 1000n)) + 1000) % 1000;
  return {
    ms: typeof micros === "number" ? Math.round((micros - rest) / 1000) : Number((micros - BigInt(rest)) / 1000n),
    rest,
  };
}

/** @throws ValueError beyond 64 bits */
export function joinMicros(ms: number, rest = 0): Int64 {
  const micros = ms * 1000 + rest;
  return Number.isSafeInteger(micros) ? micros : checkedInt64(BigInt(ms) * 1000n + BigInt(rest));
}

/** Applies a computation on milliseconds, and keeps the other digits. @throws ValueError */
export function shiftMicros(micros: Int64, shift: (ms: number) => number): Int64 {
  const { ms, rest } = splitMicros(micros);
  return joinMicros(shift(ms), rest);
}

/** ISO 8601 with six digits after the second. */
export function formatMicroTime({ kind }: Kinded, micros: Int64): string {
  const { ms, rest } = splitMicros(micros);
  return (kind === "TIME(6)" ? formatTime : formatTimestamp)(ms) + String(rest).padStart(3, "0");
}

/** Digits beyond microseconds are dropped. @throws ValueError */
export function parseMicroTime({ kind }: Kinded, text: string): Int64 {
  const [, rest = ""] = /\.\d{3}(\d{1,3})/.exec(text) ?? [];
  return joinMicros((kind === "TIME(6)" ? parseTime : parseTimestamp)(text), Number(rest.padEnd(3, "0")));
}
