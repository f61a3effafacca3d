import {
  buildBatch,
  buildControlBatch,
  type ControlMarker,
  readBatchHeader,
  readControlMarker,
} from "@moldau/record-batch";
import { ProducerState } from "./producer-state";

const SEAL: ControlMarker = { kind: "seal", sealId: 77, firstKeptId: 2 ** 45, endKeptId: 2 ** 45 + 1_000 };

function write(state: ProducerState, baseOffset: number, producerId: number, transactional = false): void {
  const records = [{ key: null, value: null, timestamp: 1 }];
  const batch = buildBatch({ records, baseOffset, producerId, producerEpoch: 0, baseSequence: 0, transactional });
  state.apply(readBatchHeader(batch, 0), undefined, 1);
}

function mark(state: ProducerState, baseOffset: number, marker: ControlMarker): void {
  const batch = buildControlBatch({ marker, baseOffset, timestamp: 1 });
  const header = readBatchHeader(batch, 0);
  state.apply(header, readControlMarker(batch, 0, header), 1);
}

function restored(state: ProducerState): ProducerState {
  const copy = new ProducerState();
  copy.import(state.export(), 1);
  return copy;
}

it("forgets the source's producers, and keeps those whose writes were forwarded", () => {
  const state = new ProducerState();
  write(state, 0, 5);
  write(state, 1, 2 ** 45 + 1);
  mark(state, 2, SEAL);
  for (const { producers, seal } of [state, restored(state)]) {
    expect(producers.export().map(({ producerId }) => producerId)).toEqual([2 ** 45 + 1]);
    expect(seal).toEqual({ sealId: 77, endOffset: 2, stableOffset: 2, lastOffset: 2 });
  }
});

it("is complete only when no transaction is open, and remembers where the source's records ended", () => {
  const before = new ProducerState();
  write(before, 2 ** 33, 5, true);
  mark(before, 2 ** 33 + 1, SEAL);
  const state = restored(before);
  const ends = { sealId: 77, endOffset: 2 ** 33 + 1, stableOffset: 2 ** 33 };
  expect(state.seal).toEqual({ ...ends, lastOffset: -1 });
  mark(state, 2 ** 33 + 2, { kind: "abort", producerId: 5, producerEpoch: 0, coordinatorEpoch: 0 });
  mark(state, 2 ** 33 + 3, SEAL);
  expect(restored(state).seal).toEqual({ ...ends, lastOffset: 2 ** 33 + 3 });
  expect(state.producers.size).toBe(0);
});
