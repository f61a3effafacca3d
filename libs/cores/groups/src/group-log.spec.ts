import * as fc from "fast-check";
import { batchKeyOf, decodeGroupRecord, encodeGroupRecord, type GroupRecord } from "./index";

const bytes = fc.uint8Array({ maxLength: 20 });
const offsetRecord = fc.record({
  kind: fc.constant("offset" as const),
  groupId: fc.string(),
  topic: fc.string(),
  partition: fc.nat(),
  value: fc.option(
    fc.record({
      offset: fc.maxSafeNat(),
      leaderEpoch: fc.integer({ min: -1, max: 100 }),
      metadata: fc.string(),
      commitTimestampMs: fc.maxSafeNat(),
      expireTimestampMs: fc.constant(-1),
    }),
  ),
});
const groupRecord = fc.record({
  kind: fc.constant("group" as const),
  groupId: fc.string(),
  value: fc.option(
    fc.record({
      protocolType: fc.string(),
      generation: fc.nat(),
      protocol: fc.option(fc.string()),
      leader: fc.option(fc.string()),
      currentStateTimestampMs: fc.maxSafeNat(),
      members: fc.array(
        fc.record({
          memberId: fc.string(),
          groupInstanceId: fc.option(fc.string()),
          clientId: fc.string(),
          clientHost: fc.string(),
          rebalanceTimeoutMs: fc.nat(),
          sessionTimeoutMs: fc.nat(),
          subscription: bytes,
          assignment: bytes,
        }),
        { maxLength: 3 },
      ),
    }),
  ),
});

describe("log format of groups", () => {
  it("decodes the records that it encodes", async () => {
    await fc.assert(
      fc.property(fc.oneof(offsetRecord, groupRecord), (record) => {
        const { key, value } = encodeGroupRecord(record);
        const read = decodeGroupRecord(key, value);
        expect(plain(read)).toEqual(plain(record));
      }),
    );
  });

  it("encodes records exactly like Kafka", () => {
    // OffsetCommitKey version 1, OffsetCommitValue version 3.
    const { key, value } = encodeGroupRecord({
      kind: "offset",
      groupId: "g",
      topic: "t",
      partition: 2,
      value: { offset: 5, leaderEpoch: 7, metadata: "m", commitTimestampMs: 9, expireTimestampMs: -1 },
    });
    expect(hex(key)).toBe("0001 0001 67 0001 74 00000002".replaceAll(" ", ""));
    expect(hex(value as Uint8Array)).toBe(
      "0003 0000000000000005 00000007 0001 6d 0000000000000009".replaceAll(" ", ""),
    );
    // GroupMetadataKey version 2, GroupMetadataValue version 3.
    const group = encodeGroupRecord({
      kind: "group",
      groupId: "g",
      value: {
        protocolType: "",
        generation: 1,
        protocol: null,
        leader: null,
        currentStateTimestampMs: 9,
        members: [],
      },
    });
    expect(hex(group.key)).toBe("0002 0001 67".replaceAll(" ", ""));
    expect(hex(group.value as Uint8Array)).toBe(
      "0003 0000 00000001 ffff ffff 0000000000000009 00000000".replaceAll(" ", ""),
    );
  });

  it("encodes an expiry time in the last version that has it", () => {
    const record: GroupRecord = {
      kind: "offset",
      groupId: "g",
      topic: "t",
      partition: 0,
      value: { offset: 5, leaderEpoch: -1, metadata: "", commitTimestampMs: 9, expireTimestampMs: 12 },
    };
    const { key, value } = encodeGroupRecord(record);
    expect((value as Uint8Array)[1]).toBe(1);
    expect(decodeGroupRecord(key, value)).toEqual(record);
  });

  it("takes the producer of a transactional offset from the batch", () => {
    const transaction = { producerId: 7, producerEpoch: 3 };
    const value = { offset: 5, leaderEpoch: -1, metadata: "", commitTimestampMs: 9, expireTimestampMs: -1 };
    const record = { kind: "offset" as const, groupId: "g", topic: "t", partition: 0, value, transaction };
    const { key, value: bytes } = encodeGroupRecord(record);
    expect(decodeGroupRecord(key, bytes, transaction)).toEqual(record);
    // A tombstone also deletes pending offsets of transactions, so it does not need a producer.
    expect(decodeGroupRecord(key, null, transaction)).toEqual({ ...record, value: null, transaction: undefined });
  });

  it("gives records that may not share a batch different keys", () => {
    const plain: GroupRecord = { kind: "group", groupId: "g", value: null };
    const offset = { kind: "offset" as const, groupId: "g", topic: "t", partition: 0, value: null };
    const marker = { kind: "marker" as const, producerId: 7, producerEpoch: 0, coordinatorEpoch: 0, commit: true };
    const keys = [
      batchKeyOf(plain),
      batchKeyOf({ ...offset, transaction: { producerId: 7, producerEpoch: 0 } }),
      batchKeyOf({ ...offset, transaction: { producerId: 7, producerEpoch: 1 } }),
      batchKeyOf({ ...offset, transaction: { producerId: 71, producerEpoch: 0 } }),
      batchKeyOf(marker),
      batchKeyOf({ ...marker, commit: false }),
    ];
    expect(new Set(keys).size).toBe(keys.length);
    expect(batchKeyOf(offset)).toBe(batchKeyOf(plain));
  });

  it("skips kinds of records that it does not need", () => {
    const ofALaterRelease = Uint8Array.from([0, 99, 0, 1, 0x67]);
    expect(decodeGroupRecord(ofALaterRelease, Uint8Array.from([0, 0]))).toBeUndefined();
  });
});

function plain(record: GroupRecord | undefined): unknown {
  return JSON.parse(
    JSON.stringify(record, (_key, value: unknown) => (value instanceof Uint8Array ? hex(value) : value)),
  );
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}
