import { type EncodedRecord, groupRecords, shareRecords } from "@moldau/protocol";
import { ORDERS } from "../testing/former-cluster";
import { groupCorrections } from "./group-corrections";
import { shareCorrections } from "./share-corrections";

async function* logOf(...records: EncodedRecord[]) {
  yield records.map((each, offset) => ({ offset, ...each }));
}

it("removes the members of all kinds of groups, assignments first, and the offsets of unknown topics", async () => {
  const member = { groupId: "g", memberId: "m" };
  const log = logOf(
    groupRecords.write("ConsumerGroupMetadata", { groupId: "g" }, { epoch: 3 }),
    groupRecords.write("ConsumerGroupMemberMetadata", member, {}),
    groupRecords.write("ShareGroupTargetAssignmentMember", member, {}),
    groupRecords.write("StreamsGroupCurrentMemberAssignment", member, {}),
    groupRecords.write("ShareGroupMemberMetadata", member, {}),
    groupRecords.write("ShareGroupMemberMetadata", member, null),
    groupRecords.write(
      "GroupMetadata",
      { group: "classic" },
      { generation: 5, leader: "m", members: [{ memberId: "m" }] },
    ),
    groupRecords.write("OffsetCommit", { group: "g", topic: "gone", partition: 0 }, { offset: 1 }),
  );
  const { records } = await groupCorrections(log, { endOffsetOf: () => undefined, nowMs: 0 });
  expect(records.map(({ key, value }) => groupRecords.read(key, value))).toMatchObject([
    { name: "GroupMetadata", value: { generation: 6, leader: null, members: [] } },
    { name: "OffsetCommit", value: null },
    { name: "StreamsGroupCurrentMemberAssignment", value: null },
    { name: "ShareGroupTargetAssignmentMember", value: null },
    { name: "ConsumerGroupMemberMetadata", value: null },
  ]);
});

it("cuts the state of a share-partition to the end", async () => {
  const key = (groupId: string) => ({ groupId, topicId: ORDERS, partition: 0 });
  const acknowledged = (firstOffset: number, lastOffset: number) => ({
    firstOffset,
    lastOffset,
    deliveryState: 2,
    deliveryCount: 1,
  });
  const log = logOf(
    shareRecords.write("ShareSnapshot", key("behind"), { startOffset: 4, stateBatches: [acknowledged(6, 9)] }),
    shareRecords.write("ShareSnapshot", key("ahead"), { startOffset: 30 }),
    shareRecords.write("ShareSnapshot", key("across"), { startOffset: 2, stateBatches: [acknowledged(3, 4)] }),
    shareRecords.write("ShareUpdate", key("across"), {
      startOffset: -1,
      stateBatches: [acknowledged(8, 12), acknowledged(14, 15)],
    }),
  );
  const { records, cutOffsets } = await shareCorrections(log, () => ({ topic: "orders", endOffset: 10 }));
  expect(cutOffsets.map(({ group, from, to }) => [group, from, to])).toEqual([
    ["ahead", 30, 10],
    ["across", 16, 10],
  ]);
  expect(records.map(({ key, value }) => shareRecords.read(key, value))).toMatchObject([
    { name: "ShareSnapshot", value: { startOffset: 10, stateBatches: [] } },
    { name: "ShareSnapshot", value: { startOffset: 2, stateBatches: [acknowledged(3, 4)] } },
    { name: "ShareUpdate", value: { startOffset: -1, stateBatches: [acknowledged(8, 9)] } },
  ]);
});
