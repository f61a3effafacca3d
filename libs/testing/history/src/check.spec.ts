import { check, violationsOf } from "./check";
import type { HistoryEvent, SendEvent } from "./events";
import { invariants, type Invariant } from "./findings";
import {
  beginHistory,
  commit,
  committedPoll,
  committedRead,
  finalReads,
  inEpoch,
  log,
  poll,
  rebalance,
  request,
  send,
  transaction,
  watermark,
  watermarkRead,
} from "./testing/example-events";

const inTransaction = { transaction: "x" };

/** Name, history, and the invariants that the checkers should report. */
const cases: [name: string, events: () => HistoryEvent[], expected: Invariant[]][] = [
  ["nothing", () => [], []],
  [
    "writes that are read",
    () => [send("a", 0), send("b", 1), send("c"), poll(0, [[0, "a"]]), poll(1, [[1, "b"]]), finalReads()],
    [],
  ],
  ["a write without an answer that is in the log", () => [send("a"), poll(0, [[0, "a"]])], []],
  [
    "a write that no consumer reads",
    () => [send("a", 0), send("b", 1), poll(0, [[1, "b"]])],
    ["lost-write", "poll-skip"],
  ],
  ["a write below the first offset read", () => [send("a", 0), send("b", 1), poll(1, [[1, "b"]])], []],
  ["a lost write with acks=1", () => [send("a", 0, { acks: 1 }), poll(0, [[1, "b"]]), send("b")], []],
  [
    "a loss after an unclean election",
    () => [send("a", 0), send("b", 1), poll(0, [[1, "b"]]), { type: "unclean-election", partition: "t-0", atMs: 1 }],
    [],
  ],
  [
    "two values acknowledged at one offset",
    () => [send("a", 3, { producer: "q" }), send("b", 3, { invokeMs: 0, sequence: 99 })],
    ["inconsistent-offsets"],
  ],
  [
    "two values read at one offset",
    () => [send("a"), send("b"), poll(0, [[0, "a"]]), poll(0, [[0, "b"]], { consumer: "d" })],
    ["inconsistent-offsets"],
  ],
  ["a value twice", () => [send("a", 0), poll(0, [[0, "a"]]), poll(1, [[1, "a"]])], ["duplicate"]],
  [
    "a value twice without idempotence",
    () => [
      send("a", 0, { idempotent: false }),
      poll(0, [
        [0, "a"],
        [1, "a"],
      ]),
    ],
    [],
  ],
  [
    "a record skipped between polls",
    () => [
      send("a"),
      send("b"),
      send("c"),
      poll(0, [
        [0, "a"],
        [1, "b"],
        [2, "c"],
      ]),
      poll(0, [[0, "a"]], { consumer: "d" }),
      poll(2, [[2, "c"]], { consumer: "d" }),
    ],
    ["poll-skip"],
  ],
  [
    "a record skipped after a seek",
    () => [
      ...["a", "b", "c"].map((value) => send(value)),
      poll(0, [
        [0, "a"],
        [1, "b"],
        [2, "c"],
      ]),
      poll(0, [[0, "a"]], { consumer: "d" }),
      { type: "seek", process: "d", consumer: "d", partition: "t-0", position: 2 },
      poll(2, [[2, "c"]], { consumer: "d" }),
    ],
    [],
  ],
  [
    "a skip under subscribe across a rebalance",
    () => [
      ...["a", "b", "c"].map((value) => send(value)),
      poll(0, [
        [0, "a"],
        [1, "b"],
        [2, "c"],
      ]),
      poll(0, [[0, "a"]], { consumer: "d", mode: "subscribe" }),
      rebalance("d", 2, 1002),
      poll(2, [[2, "c"]], { consumer: "d", mode: "subscribe" }),
    ],
    [],
  ],
  [
    "an empty poll that skipped a record",
    () => [
      ...["a", "b"].map((value) => send(value)),
      poll(0, [
        [0, "a"],
        [1, "b"],
      ]),
      poll(0, [], { consumer: "d" }),
      poll(1, [[1, "b"]], { consumer: "d" }),
    ],
    ["poll-skip"],
  ],
  [
    "aborted records skipped by read_committed",
    () => [
      send("a", 0, inTransaction),
      send("b", 2),
      transaction("aborted"),
      poll(0, [
        [0, "a"],
        [2, "b"],
      ]),
      committedPoll(0, [[2, "b"]]),
    ],
    [],
  ],
  ["a record delivered again", () => [send("a", 0), poll(0, [[0, "a"]]), poll(0, [[0, "a"]])], ["nonmonotonic-poll"]],
  [
    "records out of order within a poll",
    () => [
      send("a"),
      send("b"),
      poll(0, [
        [1, "b"],
        [0, "a"],
      ]),
    ],
    ["poll-skip", "nonmonotonic-poll"],
  ],
  ["a record below the requested position", () => [send("a"), poll(5, [[0, "a"]])], ["nonmonotonic-poll"]],
  ["a producer's sends in another order", () => [send("a", 1), send("b", 0)], ["nonmonotonic-send"]],
  [
    "reordered overlapping sends without idempotence",
    () => [send("a", 1, { idempotent: false, invokeMs: 0 }), send("b", 0, { idempotent: false, invokeMs: 3 })],
    [],
  ],
  [
    "a write with a lower offset than one that was acknowledged before it began",
    () => [send("a", 7, { producer: "q", invokeMs: 0 }), send("b", 7, { producer: "r", invokeMs: 50 })],
    ["inconsistent-offsets", "nonmonotonic-send"],
  ],
  [
    "a failed send that is in the log",
    () => [send("a", 0, { outcome: { kind: "failed", endMs: 5 } }), poll(0, [[0, "a"]])],
    ["aborted-read"],
  ],
  ["a value that was never sent", () => [poll(0, [[0, "?"]])], ["aborted-read"]],
  [
    "an aborted record visible to read_committed",
    () => [send("a", 0, inTransaction), transaction("aborted"), committedPoll(0, [[0, "a"]])],
    ["aborted-read"],
  ],
  [
    "an aborted record visible to read_uncommitted",
    () => [send("a", 0, inTransaction), transaction("aborted"), poll(0, [[0, "a"]])],
    [],
  ],
  [
    "half of a transaction with unknown outcome",
    () => [
      send("a", 0, inTransaction),
      send("b", 0, { ...inTransaction, partition: "t-1" }),
      send("c", 3, { partition: "t-1" }),
      committedPoll(0, [[0, "a"]]),
      committedPoll(0, [[3, "c"]], { partition: "t-1" }),
    ],
    ["torn-transaction"],
  ],
  [
    "half of a transaction, before the rest is read",
    () => [
      send("a", 0, inTransaction),
      send("b", 0, { ...inTransaction, partition: "t-1" }),
      transaction("committed"),
      committedPoll(0, [[0, "a"]]),
    ],
    [],
  ],
  [
    "half of a transaction at the end",
    () => [
      send("a", 0, inTransaction),
      send("b", 0, { ...inTransaction, partition: "t-1" }),
      committedPoll(0, [[0, "a"]]),
      committedPoll(0, [], { partition: "t-1" }),
      finalReads(),
    ],
    ["torn-transaction"],
  ],
  [
    "a record read before its transaction was committed",
    () => [send("a", 0, inTransaction), transaction("committed"), committedPoll(0, [[0, "a"]], { endMs: 499 })],
    ["precommitted-read"],
  ],
  [
    "a transaction that reads its own records",
    () => [send("a", 0, inTransaction), transaction("committed"), committedPoll(0, [[0, "a"]], inTransaction)],
    ["precommitted-read"],
  ],
  ["a committed offset", () => [commit(5, 0), committedRead(5, 10)], []],
  ["a lost committed offset", () => [commit(5, 0), committedRead(-1, 10)], ["committed-offset-lost"]],
  ["a read while the first commit is under way", () => [commit(5, 0), committedRead(-1, 2)], []],
  ["an offset that was never committed", () => [commit(5, 0), committedRead(6, 10)], ["committed-offset-lost"]],
  [
    "a committed offset that moved back",
    () => [commit(5, 0), commit(8, 10), committedRead(5, 20)],
    ["committed-offset-moved-back"],
  ],
  [
    "an offset from a commit without an answer",
    () => [commit(5, 0, { outcome: { kind: "unknown" } }), commit(8, 10), committedRead(5, 20)],
    [],
  ],
  [
    "a commit that failed",
    () => [commit(5, 0), commit(8, 10, { outcome: { kind: "failed", endMs: 11 } }), committedRead(5, 20)],
    [],
  ],
  [
    "offsets of a transaction that was aborted",
    () => [commit(5, 0), commit(8, 10, inTransaction), transaction("aborted"), committedRead(8, 600)],
    ["committed-offset-lost"],
  ],
  [
    "offsets of a transaction that was committed",
    () => [
      commit(5, 0),
      commit(8, 10, inTransaction),
      transaction("committed"),
      committedRead(5, 100),
      committedRead(8, 600),
    ],
    [],
  ],
  [
    "a write of a fenced producer",
    () => [{ type: "fence", process: "q", producer: "p", by: "q", atMs: 10 }, send("a", 0, { invokeMs: 20 })],
    ["zombie-write-after-fence"],
  ],
  [
    "a visible write of a fenced producer that got no answer",
    () => [
      { type: "fence", process: "q", producer: "p", by: "q", atMs: 10 },
      send("a", undefined, { invokeMs: 20 }),
      poll(0, [[0, "a"]]),
    ],
    ["zombie-write-after-fence"],
  ],
  [
    "a write before the producer was fenced",
    () => [{ type: "fence", process: "q", producer: "p", by: "q", atMs: 10 }, send("a", 0, { invokeMs: 5 })],
    [],
  ],
  [
    "a commit of an old generation",
    () => [rebalance("c", 1, 0), rebalance("d", 2, 10), commit(5, 20, { generation: 1 })],
    ["zombie-write-after-fence"],
  ],
  [
    "a commit while other members join",
    () => [rebalance("c", 1, 0), rebalance("d", 2, 10), commit(5, 9, { generation: 1 })],
    [],
  ],
  [
    "a partition assigned to two members in one generation",
    () => [rebalance("c", 1, 0), rebalance("d", 1, 10)],
    ["double-assignment"],
  ],
  [
    "a partition that moves to another member in the next generation",
    () => [rebalance("c", 1, 0), rebalance("c", 1, 5), rebalance("d", 2, 10)],
    [],
  ],
  [
    "KIP-848: a commit for a partition that was assigned to another member at a later epoch",
    () => [rebalance("c", 1, 0), rebalance("d", 2, 10), commit(5, 20, { process: "c", memberEpoch: 1 })],
    ["double-assignment"],
  ],
  [
    "KIP-848: a commit for a revoked partition that was assigned to another member at the same epoch",
    () => [rebalance("c", 2, 0, ["t-1"]), rebalance("d", 2, 10), commit(5, 20, { process: "c", memberEpoch: 2 })],
    ["double-assignment"],
  ],
  [
    "KIP-848: a commit for an owned partition at an earlier epoch than other members have",
    () => [rebalance("c", 1, 0), rebalance("d", 2, 10, ["t-1"]), commit(5, 20, { process: "c", memberEpoch: 1 })],
    [],
  ],
  [
    "KIP-848: a partition that returned to a member, while another one learned late of its own assignment",
    () => [
      rebalance("c", 1, 0),
      rebalance("c", 3, 10),
      rebalance("d", 2, 15),
      commit(5, 20, { process: "c", memberEpoch: 3 }),
    ],
    [],
  ],
  [
    "a commit of a static member's old process",
    () => [
      rebalance("i", 1, 0, ["t-0"], "c"),
      rebalance("i", 1, 10, ["t-0"], "d"),
      commit(5, 20, { process: "c", generation: 1 }),
    ],
    ["double-assignment"],
  ],
  [
    "a commit of a static member's new process",
    () => [
      rebalance("i", 1, 0, ["t-0"], "c"),
      rebalance("i", 1, 10, ["t-0"], "d"),
      commit(5, 20, { process: "d", generation: 1 }),
    ],
    [],
  ],
  [
    "an append of an old shard owner after the new owner's claim",
    () => [
      {
        type: "log",
        node: 1,
        partition: "t-0",
        highWatermark: 0,
        batches: [1, 2, 1].map((ownerEpoch, i) => ({
          baseOffset: i,
          lastOffset: i,
          leaderEpoch: 1,
          id: i,
          ownerEpoch,
        })),
        atMs: 0,
      },
    ],
    ["zombie-write-after-fence"],
  ],
  ["a high watermark that rises", () => [watermark("high-watermark", 3), watermark("high-watermark", 4)], []],
  [
    "a high watermark that decreases",
    () => [watermark("high-watermark", 4), watermark("high-watermark", 3)],
    ["high-watermark-moved-back"],
  ],
  [
    "a lower high watermark in another epoch",
    () => [watermark("high-watermark", 4), watermark("high-watermark", 3, 2)],
    [],
  ],
  [
    "a last stable offset that decreases",
    () => [watermark("last-stable-offset", 4), watermark("last-stable-offset", 3)],
    ["last-stable-offset-moved-back"],
  ],
  ["a high watermark above the acknowledged records", () => [send("a", 0), send("b"), watermarkRead(1)], []],
  [
    "a high watermark below an acknowledged record",
    () => [send("a", 0), send("b", 1), watermarkRead(1)],
    ["stale-high-watermark"],
  ],
  [
    "a high watermark below a record that is acknowledged during the request, or with acks=1",
    () => [send("a", 0, { acks: 1 }), send("b", 1, { invokeMs: 999 }), watermarkRead(0)],
    [],
  ],
  [
    "a former leader that lacks a record of its successor",
    () => [{ type: "leader", node: 2, ...inEpoch(2, 100) }, send("a", 0, { invokeMs: 200 }), watermarkRead(0)],
    [],
  ],
  [
    "a former leader that lacks a record from before its successor",
    () => [send("a", 0), { type: "leader", node: 2, ...inEpoch(2, 100) }, watermarkRead(0)],
    ["stale-high-watermark"],
  ],
  [
    "a stale Fetch below min.insync.replicas",
    () => [send("a", 0), { type: "under-min-isr", ...inEpoch(1) }, watermarkRead(0)],
    [],
  ],
  [
    "a stale Fetch after an epoch below min.insync.replicas",
    () => [send("a", 0), { type: "under-min-isr", ...inEpoch(0) }, watermarkRead(0)],
    ["stale-high-watermark"],
  ],
  [
    "a stale ListOffsets below min.insync.replicas",
    () => [send("a", 0), { type: "under-min-isr", ...inEpoch(1) }, watermarkRead(0, { request: "ListOffsets" })],
    ["stale-high-watermark"],
  ],
  ["equal logs of different lengths", () => [log(1, 2, ["a", "b", "c"]), log(2, 1, ["a", "b"])], []],
  [
    "logs that differ above the high watermark and by epoch",
    () => [log(1, 1, ["a", "b"]), log(2, 1, ["a", "c"], [1, 2])],
    [],
  ],
  ["logs that differ within an epoch", () => [log(1, 1, ["a", "b"]), log(2, 1, ["a", "c"])], ["log-prefix"]],
  [
    "logs that differ below both high watermarks",
    () => [log(1, 2, ["a", "b"]), log(2, 2, ["a", "c"], [1, 2])],
    ["log-prefix"],
  ],
  ["a log that ends below its high watermark", () => [log(1, 2, ["a"])], ["log-prefix"]],
  [
    "a log with a hole",
    () => {
      const whole = log(1, 1, ["a", "b", "c"]);
      return whole.type === "log" ? [{ ...whole, batches: whole.batches.filter((_, i) => i !== 1) }] : [];
    },
    ["log-prefix"],
  ],
  [
    "two leaders in an epoch",
    () => [1, 2].map((node) => ({ type: "leader", node, partition: "t-0", leaderEpoch: 3, atMs: 0 })),
    ["one-leader-per-epoch"],
  ],
  [
    "one leader per epoch",
    () => [1, 2].map((node) => ({ type: "leader", node, partition: "t-0", leaderEpoch: node, atMs: 0 })),
    [],
  ],
  [
    "two owners of a shard in an epoch",
    () => [1, 2].map((node) => ({ type: "shard-owner", node, shard: "s", ownerEpoch: 3, atMs: 0 })),
    ["one-owner-per-shard-epoch"],
  ],
  [
    "two controllers in a term",
    () => [1, 2].map((node) => ({ type: "controller", node, term: 3, atMs: 0 })),
    ["one-controller-per-term"],
  ],
  [
    "different metadata on two nodes",
    () => [1, 2].map((node) => ({ type: "metadata", node, offset: 3, hash: node, atMs: 0 })),
    ["metadata-agreement"],
  ],
  [
    "a write above the end of the final reads",
    () => [send("a", 0), send("b", 1), poll(0, [[0, "a"]]), finalReads()],
    ["unseen-after-heal"],
  ],
  ["a write above the offsets read so far", () => [send("a", 0), send("b", 1), poll(0, [[0, "a"]])], []],
  ["final reads that did not complete", () => [finalReads(false)], ["unseen-after-heal"]],
  ["an answer, and a connection that was closed", () => [request("answered"), request("peer-gone")], []],
  ["a request without an answer", () => [request("unanswered")], ["request-unanswered"]],
];

beforeEach(beginHistory);

it.each(cases)("%s", (_name, events, expected) => {
  const found = violationsOf(events());
  expect([...new Set(found.map(({ invariant }) => invariant))].sort()).toEqual([...expected].sort());
  for (const { message, events: proof } of found) {
    expect(message).not.toMatch(/undefined|NaN|\[object/);
    expect(proof.length).toBeGreaterThan(0);
  }
});

it("covers every invariant", () => {
  // checkers/share-groups.spec.ts has the others.
  const here = invariants.filter((invariant) => !invariant.startsWith("share-"));
  expect([...new Set(cases.flatMap(([, , expected]) => expected))].sort()).toEqual(here.sort());
});

it("uses an outcome that was recorded later", () => {
  const first = send("a");
  const known: SendEvent = { ...first, outcome: { kind: "acked", offset: 0, endMs: 9 } };
  expect(violationsOf([first, known, first, send("b", 1), poll(0, [[1, "b"]])]).map((each) => each.invariant)).toEqual([
    "lost-write",
    "poll-skip",
  ]);
});

it("counts all violations and checks, and keeps some violations", () => {
  const events = Array.from({ length: 50 }, (_, i) => send(`v${i}`, i));
  const verdict = check([...events, poll(0, [[60, "w"]])], { limit: 3 }).find(
    ({ invariant }) => invariant === "lost-write",
  )!;
  expect(verdict).toMatchObject({ checked: 50, count: 50 });
  expect(verdict.violations).toHaveLength(3);
});
