import { KafkaError } from "@moldau/base";
import { Timeline } from "@moldau/timeline";
import type { ShareStateRequest } from "./share-state-calls";
import { ShareStateMachine } from "./share-state-machine";
import { decodeShareStateRecord, encodeShareStateRecord, type ShareStateRecord } from "./share-state-record";

const key = { groupId: "jobs", topicId: "b3JkZXJzQUFBQUFBQUFBQQ", partition: 0 };
const newMachine = () =>
  new ShareStateMachine(new Timeline(), { updatesPerSnapshot: 2, pruneIntervalMs: 1000, partitionCount: () => 1 });

let machine: ShareStateMachine;
let log: ShareStateRecord[];

function ask(request: ShareStateRequest): unknown {
  const { entries, replies } = machine.handle(1, request, 5);
  for (const entry of entries) machine.replay(entry);
  log.push(...entries);
  return replies[0]!.reply;
}

function write(startOffset: number, more: object = {}): unknown {
  const epochs = { stateEpoch: 1, leaderEpoch: 0 };
  return ask({ call: "write", key, ...epochs, startOffset, deliveryCompleteCount: 0, stateBatches: [], ...more });
}

const accepted = (firstOffset: number, lastOffset: number) => ({
  stateBatches: [{ firstOffset, lastOffset, deliveryState: 2, deliveryCount: 1, notBeforeMs: 0 }],
});

beforeEach(() => {
  [machine, log] = [newMachine(), []];
  ask({ call: "initialize", key, stateEpoch: -1, startOffset: -1, keepExisting: true });
});

it("a late write or initialization does not move the start offset back", () => {
  write(10, { deliveryCompleteCount: 3 });
  write(4, { deliveryCompleteCount: 8 });
  ask({ call: "initialize", key, stateEpoch: -1, startOffset: -1, keepExisting: true });
  expect(ask({ call: "summarize", key })).toMatchObject({ startOffset: 10, deliveryCompleteCount: 3 });
});

it.each([
  { resets: [1], kept: 2 },
  { resets: [1, 6], kept: 1 },
  { resets: [0], kept: 0 },
  { resets: [3], kept: 0 },
])("only a reset that skips one job keeps the finished jobs after it: $resets", ({ resets, kept }) => {
  write(0, accepted(1, 4));
  write(0, accepted(6, 9));
  for (const startOffset of resets) ask({ call: "initialize", key, stateEpoch: -1, startOffset, keepExisting: false });
  expect(machine.state.get(key)!.batches.length).toBe(kept);
});

it("a read by a new leader fences the former one", () => {
  ask({ call: "read", key, leaderEpoch: 4 });
  expect(write(1, { leaderEpoch: 3 })).toMatchObject({ errorCode: KafkaError.FENCED_LEADER_EPOCH });
  expect(write(1, { leaderEpoch: 4 })).toEqual({ errorCode: KafkaError.NONE });
});

it("rejects an inverted range", () => {
  expect(write(0, accepted(5, 4))).toMatchObject({ errorCode: KafkaError.INVALID_REQUEST });
});

it("the log gives the same state from any offset up to its last snapshot", () => {
  for (let i = 1; i <= 7; i++) write(i, accepted(3 * i, 3 * i + 1));
  expect(log.map(({ kind }) => kind[0]).join("")).toBe("suusuusu");
  for (let from = 0; from <= 6; from++) {
    const loaded = newMachine();
    for (const { key, value } of log.slice(from).map(encodeShareStateRecord)) {
      loaded.replay(decodeShareStateRecord(key, value)!);
    }
    expect(loaded.state.get(key)).toEqual(machine.state.get(key));
  }
});

it("pruning is due only if something was written since the last time", () => {
  const isDue = () => machine.onTimer("prune", 0).events.length > 0;
  expect(isDue()).toBe(true);
  expect(ask({ call: "rewrite", keys: ask({ call: "keys" }) as (typeof key)[] })).toEqual({ count: 1 });
  expect(isDue()).toBe(false);
  write(1);
  expect(isDue()).toBe(true);
});

it("a recreated group gets a new state epoch, also after pruning and a reload", () => {
  ask({ call: "delete", key });
  log = [];
  expect(ask({ call: "keys" })).toEqual([]);
  ask({ call: "rewrite", keys: [] });
  expect(machine.onTimer("prune", 0).events).toEqual([]);
  machine = newMachine();
  for (const record of log) machine.replay(record);
  expect(machine.state.size).toBe(0);
  ask({ call: "initialize", key, stateEpoch: -1, startOffset: -1, keepExisting: true });
  expect(write(7)).toMatchObject({ errorCode: KafkaError.FENCED_STATE_EPOCH });
});

it("a state of several records survives an interrupted rewrite, a pruned log, and a skip", () => {
  const stateBatches = Array.from({ length: 15_000 }, (_, i) => accepted(2 * i + 1, 2 * i + 1).stateBatches[0]);
  const lengthAfter = (records: ShareStateRecord[]) => {
    const loaded = newMachine();
    for (const { key, value } of records.map(encodeShareStateRecord))
      loaded.replay(decodeShareStateRecord(key, value)!);
    return loaded.state.get(key)!.batches.length;
  };
  write(0, { stateBatches });
  const prunedBelow = log.length;
  const { fromOffset } = ask({ call: "rewrite", keys: [key] }) as { fromOffset: number };
  expect(lengthAfter(log)).toBe(15_000);
  expect(ask({ call: "rewrite", keys: [key], fromOffset })).toEqual({ count: 1 });
  ask({ call: "initialize", key, stateEpoch: -1, startOffset: 2, keepExisting: false, keepFinished: true });
  expect(lengthAfter(log.slice(prunedBelow))).toBe(14_999);
  expect(ask({ call: "read", key, leaderEpoch: 0, pageOffset: 0 })).toMatchObject({ stateEpoch: 2, hasMore: true });
  ask({ call: "initialize", key, stateEpoch: -1, startOffset: 1, keepExisting: false, keepFinished: true });
  expect(machine.state.get(key)!.batches.length).toBe(0);
});

describe("after an unclean election", () => {
  const election = { leaderEpoch: 2, atMs: 6, offset: 5 };
  const read = (leaderEpoch: number, rewind: object = {}) =>
    ask({ call: "read", key, leaderEpoch, rewinds: [{ ...election, ...rewind }] });

  it("the first read cuts the start offset, and reports the loss", () => {
    write(10, accepted(12, 14));
    const { events } = machine.handle(1, { call: "read", key, leaderEpoch: 2, rewinds: [election] }, 7);
    expect(events).toEqual([{ event: "state was cut", key, from: 5, to: 15 }]);
    expect(read(2)).toMatchObject({ startOffset: 5, stateBatches: [] });
    write(30, { leaderEpoch: 2 });
    expect(read(3)).toMatchObject({ startOffset: 30 });
  });

  it("the ranges below the offset stay, also if they need several records", () => {
    for (let first = 1; first < 200_000; first += 50_000) {
      const stateBatches = Array.from(
        { length: 25_000 },
        (_, i) => accepted(first + 2 * i, first + 2 * i).stateBatches[0]!,
      );
      write(0, { stateBatches });
    }
    read(2, { offset: 150_000 });
    const written = log;
    machine = newMachine();
    for (const record of written) machine.replay(record);
    expect(machine.state.get(key)!.batches).toMatchObject({ length: 75_000, endOffset: 150_000 });
  });

  it("a state that was reset after the election stays", () => {
    ask({ call: "initialize", key, stateEpoch: -1, startOffset: 900, keepExisting: false });
    expect(read(2, { atMs: 4 })).toMatchObject({ startOffset: 900 });
  });
});
