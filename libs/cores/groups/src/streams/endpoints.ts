import type { StreamsGroupHeartbeatResponse } from "@moldau/protocol";
import type { ClusterView } from "../consumer/cluster-view";
import { Hash64 } from "../consumer/topic-racks";
import type { StreamsGroup } from "./streams-group";
import { type TaskId, taskIdsOf } from "./tasks";
import { inputTopicsOf } from "./topology";

/** Where interactive queries find each partition's state. */
export interface EndpointInformation {
  /**
   * A member reports the last epoch that it has seen, and gets the endpoints if it differs. The epoch is a hash of the
   * endpoints: Kafka's counter restarts with each coordinator, and can then repeat a number that a member has seen.
   */
  readonly epoch: number;
  readonly endpoints: NonNullable<StreamsGroupHeartbeatResponse["partitionsByUserEndpoint"]>;
}

const cache = new WeakMap<object, EndpointInformation>();

/** Has one entry for each member with an endpoint. The epoch is 0 if there is none. */
export function endpointInformationOf(group: StreamsGroup, cluster: ClusterView): EndpointInformation {
  let information = cache.get(group.cacheKey);
  if (information !== undefined) return information;
  const partitionsOf = inputPartitionsIn(group, cluster);
  const endpoints = [...group.members.values()]
    .sort((a, b) => (a.memberId < b.memberId ? -1 : 1))
    .flatMap(({ metadata: { userEndpoint }, current: { assigned } }) => {
      if (userEndpoint === null) return [];
      const activePartitions = partitionsOf(assigned.active);
      return {
        userEndpoint,
        activePartitions,
        standbyPartitions: partitionsOf([...assigned.standby, ...assigned.warmup]),
      };
    });
  const hash = new Hash64();
  hash.add(JSON.stringify(endpoints));
  information = { epoch: endpoints.length === 0 ? 0 : Number(BigInt.asUintN(30, hash.value)) + 1, endpoints };
  cache.set(group.cacheKey, information);
  return information;
}

/** Returns a function that lists the input partitions of tasks. A topic may have fewer partitions than there are tasks. */
export function inputPartitionsIn(
  { topology }: StreamsGroup,
  cluster: ClusterView,
): (tasks: Iterable<TaskId>) => { topic: string; partitions: number[] }[] {
  const inputTopics = new Map(topology.subtopologies.map((each) => [each.subtopologyId, inputTopicsOf(each)]));
  return (tasks) =>
    taskIdsOf(tasks).flatMap(({ subtopologyId, partitions: all }) =>
      (inputTopics.get(subtopologyId) ?? []).flatMap((topic) => {
        const count = cluster.topic(topic)?.partitionCount ?? 0;
        const partitions = all.filter((partition) => partition < count);
        return partitions.length === 0 ? [] : { topic, partitions };
      }),
    );
}
