// The ACLs of streams groups.
import { ApiKey } from "@moldau/protocol";
import { coordinatorIsThere } from "../scenarios/groups";
import { joining, streamsTopics } from "../scenarios/streams-groups";
import { type Check, checks } from "./check";

export const streamsGroupRights = checks("rights: streams groups", async (stage): Promise<readonly Check[]> => {
  await coordinatorIsThere(stage);
  await streamsTopics(stage, { "s-input": 1, "s-state": 1 });
  const member = joining("s-input,#s-state");
  // Kafka describes the partition counts of internal topics only after a group's second heartbeat.
  for (let beat = 0; beat < 2; beat++) {
    await stage.until(
      ApiKey.StreamsGroupHeartbeat,
      0,
      { groupId: "s-one", ...member },
      ({ errorCode }) => errorCode === 0,
    );
  }
  const describesTopics = ["Describe Topic s-input", "Describe Topic s-state"];
  return [
    {
      key: ApiKey.StreamsGroupHeartbeat,
      label: "heartbeat",
      needs: ["Read Group s-beat-*", ...describesTopics],
      body: (version, turn) => ({ groupId: `s-beat-${version}-${turn}`, ...member }),
    },
    {
      key: ApiKey.StreamsGroupHeartbeat,
      label: "internal topic",
      needs: ["Read Group s-new-*", "Describe Topic s-*", "Create Topic s-new-*"],
      from: 1,
      body: (_, turn) => ({ groupId: `s-new-${turn}`, ...joining(`s-input,#s-new-${turn}`) }),
    },
    {
      key: ApiKey.StreamsGroupDescribe,
      label: "describe",
      needs: ["Describe Group s-one", ...describesTopics],
      body: () => ({ groupIds: ["s-one", "s-other"], includeAuthorizedOperations: true }),
    },
    {
      key: ApiKey.StreamsGroupTopologyDescriptionUpdate,
      label: "update",
      needs: ["Read Group s-one"],
      body: () => ({ groupId: "s-one", memberId: "a", topologyDescription: {} }),
    },
    {
      key: ApiKey.UnregisterController,
      label: "stranger",
      needs: ["Alter Cluster"],
      body: () => ({ controllerId: 77 }),
    },
  ];
});
