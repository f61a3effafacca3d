// None of Kafka's tools can join a streams group, so the script sends the heartbeats itself.
import { ApiKey } from "@moldau/protocol";
import { joining } from "../../differential/scenarios/streams-groups";
import { Stage } from "../../differential/stage";

interface MemberStep {
  groupId: string;
  /** The member joins with this topology, and waits for its tasks. Without one it leaves. */
  topology?: string;
}

export async function playStreamsMember(bootstrap: string, { groupId, topology }: MemberStep): Promise<void> {
  const seed = new Stage("moldau", bootstrap.split(",")[0]!, new Map());
  const { host, port } = await seed.until(
    ApiKey.FindCoordinator,
    3,
    { key: groupId },
    ({ errorCode }) => errorCode === 0,
  );
  seed.close();
  const coordinator = new Stage("moldau", `${host}:${port}`, new Map());
  const request = topology === undefined ? { memberId: "a", memberEpoch: -1 } : joining(topology);
  await coordinator.until(
    ApiKey.StreamsGroupHeartbeat,
    0,
    { groupId, ...request },
    ({ errorCode, activeTasks }) => errorCode === 0 && (topology === undefined || activeTasks.length > 0),
  );
  coordinator.close();
}
