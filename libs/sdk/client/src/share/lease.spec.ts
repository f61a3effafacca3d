import { KafkaError, ZERO_UUID } from "@moldau/base";
import { buildBatch } from "@moldau/record-batch";
import { KafkaClientError } from "../client-error";
import { type AcknowledgedRange, combined } from "./acknowledgements";
import { Lease } from "./lease";

const at = { topic: "jobs", partition: 0, topicId: ZERO_UUID, key: "jobs:0" };
const lost = new KafkaClientError("lost", KafkaError.NETWORK_EXCEPTION);

function batch(baseOffset: number, offsetDeltas: number[], lastOffsetDelta?: number): Buffer {
  const records = offsetDeltas.map((offsetDelta) => ({ offsetDelta, value: Buffer.alloc(5_000, offsetDelta) }));
  return Buffer.from(buildBatch({ baseOffset, records, lastOffsetDelta }));
}

const acquired = (firstOffset: number, lastOffset: number, deliveryCount = 1) => ({
  firstOffset,
  lastOffset,
  deliveryCount,
});
const shown = (ranges: readonly AcknowledgedRange[]) => ranges.map((r) => `${r.type} ${r.firstOffset}-${r.lastOffset}`);

function leaseOf(batches: Buffer[], ...ranges: ReturnType<typeof acquired>[]) {
  const unsent: string[] = [];
  const warnings: string[] = [];
  const bytes = Buffer.concat(batches);
  const lease = new Lease(
    { onPending() {}, onUnsent: (_at, each) => unsent.push(...shown(each)), warn: (line) => warnings.push(line) },
    { at, bytes, ranges, decompressedBytesMax: undefined, nowMs: 0, lockMs: 1_000 },
  );
  const takeAll = () => {
    const taken: string[] = [];
    for (let record; (record = lease.take());) taken.push(`${record.offset}#${record.deliveryCount}`);
    return taken;
  };
  return { lease, bytes, unsent, warnings, takeAll };
}

it("returns only the acquired records of a batch, with their delivery counts", () => {
  const { lease, takeAll } = leaseOf([batch(10, [0, 1, 2, 3, 4, 5])], acquired(11, 12), acquired(14, 14, 3));
  expect(takeAll()).toEqual(["11#1", "12#1", "14#3"]);
  expect(lease.hasUnsent).toBe(false);
  expect(lease.openCount).toBe(3);
});

it("acknowledges offsets that compaction has removed as gaps", () => {
  const { lease, takeAll } = leaseOf([batch(0, [1, 3], 5), batch(9, [0])], acquired(0, 9));
  expect(takeAll()).toEqual(["1#1", "3#1", "9#1"]);
  expect(shown(lease.takeUnsent())).toEqual(["gap 0-0", "gap 2-2", "gap 4-8"]);
});

it("releases the offsets of a corrupt or missing batch, and reads the other batches", () => {
  const corrupt = batch(2, [0, 1]);
  corrupt[100]! ^= 1;
  const { lease, takeAll, warnings } = leaseOf([batch(0, [0, 1]), corrupt, batch(4, [0])], acquired(0, 6));
  expect(takeAll()).toEqual(["0#1", "1#1", "4#1"]);
  expect(shown(lease.takeUnsent())).toEqual(["release 2-3", "release 5-6"]);
  expect(warnings).toEqual(["jobs-0: released the unreadable batch at offset 2: it does not match its checksum"]);
});

it("does not retain a large response for one record", () => {
  const { lease, bytes } = leaseOf([batch(0, [0, 1, 2, 3, 4, 5, 6, 7])], acquired(5, 5));
  expect(lease.take()!.value!.buffer).not.toBe(bytes.buffer);
  expect(lease.unreadBytes).toBe(0);
});

it("renews the taken and the unread records, and sorts acknowledgements that finish out of order", () => {
  const { lease } = leaseOf([batch(0, [0, 1, 2, 3, 4, 5])], acquired(0, 5));
  for (let i = 0; i < 5; i++) lease.take();
  for (const offset of [2, 0, 1]) lease.acknowledge(offset, "accept");
  lease.acknowledge(4, "reject");
  expect(shown(lease.openRanges())).toEqual(["renew 3-3", "renew 5-5"]);
  expect(lease.overlaps([acquired(0, 0)])).toBe(true);
  expect(shown(combined([{ at, ranges: lease.takeUnsent() }])[0]!.ranges)).toEqual(["accept 0-2", "reject 4-4"]);
  expect(lease.overlaps([acquired(0, 2)])).toBe(false);
  expect(lease.overlaps([acquired(5, 9)])).toBe(true);
});

it("releases unread records only in their first delivery", () => {
  const first = leaseOf([batch(0, [0, 1, 2])], acquired(0, 2)).lease;
  first.take();
  first.releaseUnread();
  expect([shown(first.takeUnsent()), first.openCount]).toEqual([["release 1-2"], 1]);
  const again = leaseOf([batch(0, [0, 1, 2])], acquired(0, 2, 2)).lease;
  again.releaseUnread();
  expect([again.hasUnsent, again.unreadCount]).toEqual([false, 3]);
});

it("sends nothing after its locks are lost", () => {
  const { lease, unsent } = leaseOf([batch(0, [0, 1, 2])], acquired(0, 2));
  lease.acknowledge(lease.take()!.offset, "accept");
  const running = lease.take()!;
  lease.lose(lost);
  lease.acknowledge(running.offset, "accept");
  expect({ unsent, reason: lease.lostBy }).toEqual({ unsent: ["accept 0-0", "accept 1-1"], reason: lost });
  expect([lease.take(), lease.hasUnsent]).toEqual([undefined, false]);
});
