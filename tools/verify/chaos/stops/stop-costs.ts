// What clean stops cost clients: the slowest of their operations around each stop, beside the slowest in an equal time without one.
import type { HistoryEvent } from "@moldau/history";
import type { Phase } from "../hostile/verdict";
import { percentile } from "../verdicts/distribution";
import { table } from "../verdicts/verdict";

/** A time in which a process of this role stopped, or nothing happened. */
export interface Observed extends Phase {
  what: string;
}

const kinds = ["send", "send of librdkafka", "send to poll", "commit"] as const;

interface Operation extends Phase {
  kind: (typeof kinds)[number];
}

/** Operations that never ended have no end time; those of a kind are told apart by `key`. */
function operationsOf(events: readonly HistoryEvent[]): Operation[] {
  const operations = new Map<string, Operation>();
  const note = (kind: Operation["kind"], key: unknown, fromMs: number, toMs = Infinity) => {
    const known = operations.get(`${kind} ${String(key)}`);
    operations.set(`${kind} ${String(key)}`, { kind, fromMs, toMs: Math.min(toMs, known?.toMs ?? Infinity) });
  };
  const polledMs = new Map<unknown, number>();
  for (const event of events) {
    if (event.type !== "poll" || event.mode !== "subscribe") continue;
    for (const [, value] of event.records) if (!polledMs.has(value)) polledMs.set(value, event.endMs);
  }
  for (const event of events) {
    if (event.type !== "send" && event.type !== "commit") continue;
    const { invokeMs, outcome } = event;
    const endMs = outcome.kind === "acked" ? outcome.endMs : undefined;
    if (event.type === "commit") note("commit", invokeMs, invokeMs, endMs);
    else if (event.process.startsWith("rp")) note("send of librdkafka", event.value, invokeMs, endMs);
    else {
      note("send", event.value, invokeMs, endMs);
      note("send to poll", event.value, invokeMs, polledMs.get(event.value));
    }
  }
  return [...operations.values()];
}

/** A row for each `what`: of the slowest operation that began in each of its times, the median and the longest. */
export function describeStops(events: readonly HistoryEvent[], times: readonly Observed[]): string {
  const operations = operationsOf(events);
  const rows = [...new Set(times.map(({ what }) => what))].sort().map((what) => {
    const own = times.filter((time) => time.what === what);
    const cells = kinds.map((kind) => {
      const ofKind = operations.filter((operation) => operation.kind === kind);
      if (ofKind.length === 0) return "";
      const slowest = own.map((time) => {
        const begun = ofKind.filter(({ fromMs }) => fromMs >= time.fromMs && fromMs < time.toMs);
        return Math.max(0, ...begun.map(({ fromMs, toMs }) => toMs - fromMs));
      });
      return `${Math.round(percentile(slowest, 0.5))}, ${Math.round(percentile(slowest, 1))}`;
    });
    return [what, own.length, ...cells];
  });
  return `the slowest operation around each stop, ms: median, longest\n${table(["stopped", "times", ...kinds], rows)}`;
}
