import { violationsOf } from "../check";
import type { HistoryEvent, ShareAcknowledgeEvent, ShareDeliveryEvent } from "../events";

const place = { process: "p", group: "g", partition: "t-0" };

function got(consumer: string, invokeMs: number, more: Partial<ShareDeliveryEvent> = {}): HistoryEvent {
  const times = { lockMs: 100, invokeMs, endMs: invokeMs + 1 };
  return { type: "share-delivery", consumer, records: [[0, "v", 1]], leaderEpoch: 0, ...place, ...times, ...more };
}

function said(consumer: string, kind: ShareAcknowledgeEvent["kind"], invokeMs: number, result = "acked"): HistoryEvent {
  const outcome = { kind: result, endMs: invokeMs + 1 } as ShareAcknowledgeEvent["outcome"];
  return { type: "share-acknowledge", consumer, offsets: [0], kind, invokeMs, outcome, ...place };
}

const sent = {
  type: "send",
  process: "p",
  producer: "p",
  sequence: 0,
  partition: "t-0",
  value: "v",
  idempotent: true,
  invokeMs: 0,
  outcome: { kind: "acked", offset: 0, endMs: 1 },
} as const;
const drained = {
  type: "share-drained",
  group: "g",
  partitions: ["t-0"],
  isolation: "read_committed",
  completed: true,
  atMs: 999,
} as const;
const deadLetter: HistoryEvent = { type: "dead-letter", group: "g", partition: "t-0", offset: 0, atMs: 50 };
const aborted: HistoryEvent[] = [
  { ...sent, transaction: "x" },
  {
    type: "transaction",
    process: "p",
    producer: "p",
    transaction: "x",
    beginMs: 0,
    outcome: { kind: "aborted", endMs: 2 },
  },
];

it.each<[string, HistoryEvent[], string?]>([
  ["a second holder", [got("a", 10), got("b", 20), said("a", "accept", 30, "not-held")], "share-two-holders"],
  ["a second holder after a release", [got("a", 10), said("a", "release", 15), got("b", 20)]],
  ["a second holder after the lock", [got("a", 10), got("b", 110), said("a", "accept", 130, "not-held")]],
  [
    "a second holder despite a renewal",
    [got("a", 10), said("a", "renew", 60), got("b", 120), said("a", "accept", 130, "not-held")],
    "share-two-holders",
  ],
  ["a second holder after a lost session", [got("a", 10), got("b", 20), said("a", "accept", 30, "unknown")]],
  [
    "a second holder under a new leader",
    [got("a", 10), got("b", 20, { leaderEpoch: 1 }), said("a", "accept", 30, "not-held")],
  ],
  [
    "a delivery after an accept",
    [got("a", 10), said("a", "accept", 15), got("b", 20, { leaderEpoch: 1 })],
    "share-returned-after-accept",
  ],
  ["a delivery after an unconfirmed accept", [got("a", 10), said("a", "accept", 15, "unknown"), got("b", 20)]],
  ["a rejected record without a dead letter", [sent, got("a", 10), said("a", "reject", 15), drained], "share-lost-job"],
  ["a rejected record with a dead letter", [sent, got("a", 10), said("a", "reject", 15), deadLetter, drained]],
  ["an unconfirmed accept at the end", [sent, got("a", 10), said("a", "accept", 15, "unknown"), drained]],
  [
    "a failed accept at the end",
    [sent, said("a", "accept", 15, "unknown"), said("a", "accept", 15, "not-held"), drained],
    "share-lost-job",
  ],
  ["a group that does not finish", [{ ...drained, completed: false }], "share-lost-job"],
  ["an aborted record that is skipped", [...aborted, drained]],
  ["an aborted record that is delivered", [...aborted, got("a", 10), drained], "share-aborted-delivery"],
])("%s", (...[, events, invariant]) => {
  expect(violationsOf(events).map((each) => each.invariant)).toEqual(invariant === undefined ? [] : [invariant]);
});
