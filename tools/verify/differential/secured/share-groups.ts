// ACLs for share groups.
import { ApiKey } from "@moldau/protocol";
import { joinShareGroup, shareStateIsThere } from "../scenarios/share-groups";
import { type Check, checks } from "./check";

export const shareGroupRights = checks("rights: share groups", async (stage): Promise<readonly Check[]> => {
  await shareStateIsThere(stage);
  const topicName = "s-a";
  const topicId = await stage.topic(topicName);
  await joinShareGroup(stage, "s-queue", topicName);
  const partition = [{ topicId, partitions: [{ partition: 0, partitionIndex: 0 }] }];
  const session = (turn: number) => ({ groupId: "s-queue", memberId: `m${turn}`, topics: partition });
  return [
    {
      key: ApiKey.ShareGroupHeartbeat,
      label: "heartbeat",
      needs: ["Read Group s-queue", "Describe Topic s-a"],
      body: () => ({ groupId: "s-queue", memberId: "stranger", memberEpoch: 1, subscribedTopicNames: [topicName] }),
    },
    {
      key: ApiKey.ShareGroupDescribe,
      label: "describe",
      needs: ["Describe Group s-queue", "Describe Topic s-a"],
      body: () => ({ groupIds: ["s-queue"], includeAuthorizedOperations: true }),
    },
    {
      key: ApiKey.DescribeShareGroupOffsets,
      label: "all topics",
      needs: ["Describe Group s-queue", "Describe Topic s-a"],
      body: () => ({ groups: [{ groupId: "s-queue", topics: null }] }),
    },
    {
      key: ApiKey.DescribeShareGroupOffsets,
      label: "a topic",
      needs: ["Describe Group s-queue", "Describe Topic s-a"],
      body: () => ({ groups: [{ groupId: "s-queue", topics: [{ topicName, partitions: [0] }] }] }),
    },
    {
      key: ApiKey.AlterShareGroupOffsets,
      label: "alter",
      needs: ["Read Group s-idle", "Read Topic s-a"],
      body: () => ({ groupId: "s-idle", topics: [{ topicName, partitions: [{ partitionIndex: 0 }] }] }),
    },
    {
      key: ApiKey.DeleteShareGroupOffsets,
      label: "delete",
      needs: ["Delete Group s-idle", "Read Topic s-a"],
      body: () => ({ groupId: "s-idle", topics: [{ topicName }] }),
    },
    {
      key: ApiKey.ShareFetch,
      label: "fetch",
      needs: ["Read Group s-queue", "Read Topic s-a"],
      body: (_, turn) => ({ ...session(turn), maxWaitMs: 100, minBytes: 1, maxRecords: 1, batchSize: 1 }),
    },
    {
      key: ApiKey.ShareAcknowledge,
      label: "acknowledge",
      needs: ["Read Group s-queue"],
      body: (_, turn) => ({ ...session(100 + turn), shareSessionEpoch: 1 }),
    },
    ...[84, 85, 86, 87, 83].map((key) => ({
      key,
      label: "share state",
      needs: ["ClusterAction Cluster"],
      body: () => ({ groupId: "s-state", topics: partition }),
    })),
  ];
});
