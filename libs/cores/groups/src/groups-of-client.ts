import { classicGroupType } from "./classic/classic-group-type";
import { consumerGroupType } from "./consumer/consumer-group-type";
import type { GroupState } from "./group-state";
import type { GroupType } from "./group-type";
import { streamsGroupType } from "./streams/streams-group-type";

interface Client {
  readonly clientId: string;
  readonly clientHost: string;
}

interface AnyGroup {
  readonly groupId: string;
  readonly state: string;
  readonly members: Iterable<readonly [string, Client | { readonly metadata: Client }]>;
}

export interface MemberOfClient {
  readonly groupId: string;
  readonly memberId: string;
  /** The partitions of the topic that the member holds. */
  readonly partitions: readonly number[];
}

/** The members with this client id and host, in the groups that subscribe to a topic. */
export function* membersOfClient(state: GroupState, client: Client, topic: string): Generator<MemberOfClient> {
  const topicId = state.cluster.topic(topic)?.id ?? "";
  function* membersIn<G extends AnyGroup>(
    type: Pick<GroupType<G>, "groupsIn" | "subscriptionOf" | "assignmentsOf">,
  ): Generator<MemberOfClient> {
    for (const [groupId, group] of type.groupsIn(state)) {
      for (const [memberId, member] of group.members) {
        const { clientId, clientHost } = "clientId" in member ? member : member.metadata;
        if (clientId !== client.clientId || clientHost !== client.clientHost) continue;
        if (!type.subscriptionOf(group)(topic)) break;
        const partitions = type
          .assignmentsOf(state, group, memberId)
          .flatMap((each) => [...(each?.get(topicId) ?? [])]);
        yield { groupId, memberId, partitions };
      }
    }
  }
  yield* membersIn(classicGroupType);
  yield* membersIn(consumerGroupType);
  yield* membersIn(streamsGroupType);
}
