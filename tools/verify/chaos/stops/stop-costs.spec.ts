import type { HistoryEvent } from "@moldau/history";
import { describeStops } from "./stop-costs";

/** A client records an operation when it begins, and again when it has ended. */
function send(process: string, invokeMs: number, endMs?: number): HistoryEvent[] {
  const value = `${process}:${invokeMs}`;
  const begun = { process, producer: process, sequence: invokeMs, partition: "t-0", value, idempotent: true, invokeMs };
  const outcomes = [{ kind: "unknown" as const }, ...(endMs ? [{ kind: "acked" as const, offset: 0, endMs }] : [])];
  return outcomes.map((outcome) => ({ type: "send", outcome, ...begun }));
}

function poll(values: string[], endMs: number): HistoryEvent {
  const records = values.map((value) => [0, value] as const);
  const reading = { mode: "subscribe", isolation: "read_uncommitted", consumer: "g1", process: "g1" } as const;
  return { type: "poll", partition: "t-0", position: 0, records, invokeMs: 0, endMs, ...reading };
}

const rowsOf = (text: string) =>
  text
    .split("\n")
    .slice(3)
    .map((line) => line.trim().split(/ {2,}/));

it("tells the median and the longest of the slowest operations that began around each stop", () => {
  const commit = { type: "commit", process: "g1", group: "g", partition: "t-0", offset: 1 } as const;
  const events = [
    ...[send("p1", 10, 15), send("p1", 90, 130), send("p1", 210, 230), send("p1", 150, 900)].flat(),
    ...send("rp1", 220, 290),
    poll(["p1:10", "p1:90"], 140),
    poll(["p1:210"], 240),
    { ...commit, invokeMs: 20, outcome: { kind: "acked", endMs: 27 } } as const,
  ];
  const times = [0, 200].map((fromMs) => ({ what: "broker", fromMs, toMs: fromMs + 100 }));
  expect(rowsOf(describeStops(events, times))).toEqual([["broker", "2", "20, 40", "0, 70", "30, 130", "0, 7"]]);
});

it("does not hide an operation that never ended", () => {
  const text = describeStops(send("p1", 10), [{ what: "gateway", fromMs: 0, toMs: 100 }]);
  expect(rowsOf(text)).toEqual([["gateway", "1", "Infinity, Infinity", "Infinity, Infinity"]]);
});
