// Limits for the effect of hostile clients: on the latency of well-behaved clients and on the memory of the cluster's processes.
import type { HistoryEvent } from "@moldau/history";
import type { VerdictRow } from "../verdicts/verdict";

/** On the run's clock. */
export interface Phase {
  fromMs: number;
  toMs: number;
}

/** Peak anonymous memory of a process, without and with hostile clients. */
export interface MemoryPeaks {
  name: string;
  calmMb: number;
  hostileMb: number;
}

/** Limit for the anonymous memory of each process. Unit: MB. */
export const memoryBoundMb = 1_000;
/** A lower p99 counts as this value, because such short times vary with the machine's other work. Unit: ms. */
const leastMs = 25;

export function p99(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * 0.99))] ?? NaN;
}

/** Acknowledgement times of the sends that began within a phase, and the number of sends without an acknowledgement. */
export function sendsWithin(
  events: readonly HistoryEvent[],
  { fromMs, toMs }: Phase,
): { times: number[]; lost: number } {
  const times = new Map<string, number | undefined>();
  for (const event of events) {
    if (event.type !== "send" || event.invokeMs < fromMs || event.invokeMs >= toMs) continue;
    const key = `${event.producer} ${event.sequence}`;
    if (event.outcome.kind === "acked") times.set(key, event.outcome.endMs - event.invokeMs);
    else if (!times.has(key)) times.set(key, undefined);
  }
  const all = [...times.values()];
  const known = all.filter((ms) => ms !== undefined);
  return { times: known, lost: all.length - known.length };
}

/** Violated if hostile clients more than double the p99. */
export function latencyRow(what: string, calm: readonly number[], hostile: readonly number[]): VerdictRow {
  const isSlow = !(p99(hostile) <= 2 * Math.max(leastMs, p99(calm)));
  return row(`${what}-p99-at-most-doubles`, hostile.length, isSlow ? 1 : 0);
}

export function memoryRow(peaks: readonly MemoryPeaks[]): VerdictRow {
  return row("memory-is-bounded", peaks.length, peaks.filter(({ hostileMb }) => hostileMb > memoryBoundMb).length);
}

export function row(invariant: string, checked: number, violations: number): VerdictRow {
  return {
    invariant,
    checked,
    violations,
    verdict: violations > 0 ? "VIOLATED" : checked > 0 ? "held" : "not looked at",
  };
}
