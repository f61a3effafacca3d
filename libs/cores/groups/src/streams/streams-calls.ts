import type {
  Draft,
  StreamsGroupDescribeResponse,
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from "@moldau/protocol";
import type { Caller } from "../caller";
import type { Status } from "./status";
import type { InternalTopic } from "./topology";

export type DescribedStreamsGroup = Omit<StreamsGroupDescribeResponse["groups"][number], "authorizedOperations">;

export type StreamsHeartbeatReply = Omit<Draft<StreamsGroupHeartbeatResponse>, "status"> & {
  readonly status: Status[];
  /** Internal topics that the driver creates on behalf of the member. */
  readonly missingTopics?: readonly InternalTopic[];
};

/** The requests of streams groups to a shard. */
export interface StreamsCalls {
  streamsHeartbeat: { ask: { caller: Caller; body: StreamsGroupHeartbeatRequest }; reply: StreamsHeartbeatReply };
  /** Undefined if there is no such streams group. */
  streamsDescribe: { ask: { groupId: string }; reply: DescribedStreamsGroup | undefined };
}
