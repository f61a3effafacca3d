import assert from "node:assert/strict";
import { ApiKey, apis } from "@moldau/protocol";
import { includesLong } from "../../support/suites";
import { OfferedTopics } from "./offered-topics";

const FINDINGS_SHOWN = 8;
const keysOf = (names: string) => names.split(" ").map((name) => ApiKey[name as keyof typeof ApiKey] as number);

const BRIEF = keysOf("Produce Fetch Metadata DeleteTopics ConsumerGroupHeartbeat");
/** The other APIs that name or list topics. */
const FURTHER = keysOf(
  "ListOffsets OffsetCommit OffsetFetch JoinGroup SyncGroup DescribeGroups CreateTopics DeleteRecords OffsetForLeaderEpoch " +
    "AddPartitionsToTxn WriteTxnMarkers TxnOffsetCommit DescribeConfigs AlterConfigs DescribeLogDirs CreatePartitions " +
    "IncrementalAlterConfigs ListPartitionReassignments OffsetDelete DescribeProducers DescribeTransactions ConsumerGroupDescribe " +
    "ListConfigResources DescribeTopicPartitions ShareGroupHeartbeat ShareGroupDescribe ShareFetch ShareAcknowledge " +
    "ReadShareGroupState StreamsGroupHeartbeat StreamsGroupDescribe DescribeShareGroupOffsets AlterShareGroupOffsets " +
    "DeleteShareGroupOffsets",
);
const WITH_CALLS = keysOf("Metadata DescribeShareGroupOffsets AlterShareGroupOffsets");

export function checkOfferedTopics(): void {
  const subjects = [
    ...[...BRIEF, ...(includesLong ? FURTHER : [])].map((key) => ({ key, withCalls: false })),
    ...(includesLong ? WITH_CALLS : []).map((key) => ({ key, withCalls: true })),
  ];
  describe("lets a tenant only read offered topics:", () => {
    let offered: OfferedTopics;
    beforeAll(async () => {
      offered = await OfferedTopics.start(subjects.length);
    });
    afterAll(async () => {
      console.log(`${offered.requests} requests of readers`);
      await offered.stop();
    });
    for (const subject of subjects) {
      test(`${subject.withCalls ? "the calls on " : ""}${apis.get(subject.key)!.name}`, async () => {
        const findings = await offered.check(subject);
        assert(findings.length === 0, findings.slice(0, FINDINGS_SHOWN).join("\n"));
      });
    }
  });
}
