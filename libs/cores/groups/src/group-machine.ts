import type { CallId, ShardMachine } from "@moldau/shards";
import type { Timeline } from "@moldau/timeline";
import { commitOffsets } from "./offsets/commit-offsets";
import { cutOffsets, findOutdatedOffsets } from "./offsets/cut-offsets";
import type { ClusterView } from "./consumer/cluster-view";
import { consumerHeartbeat } from "./consumer/consumer-heartbeat";
import { describeConsumerGroup } from "./consumer/describe-consumer-group";
import { deleteGroup, deleteGroupOffsets } from "./delete-group";
import { deleteOffsets, forgetTopics } from "./offsets/delete-offsets";
import { describe, list } from "./describe-groups";
import { expireOffsets, expireOverdueOffsets } from "./offsets/expire-offsets";
import { committedPartitions, fetchOffsets } from "./offsets/fetch-offsets";
import type { GroupReply, GroupRequest } from "./group-calls";
import type { GroupConfig } from "./group-config";
import type { GroupEvent } from "./group-event";
import type { GroupRecord } from "./group-record";
import { GroupState } from "./group-state";
import { allGroupTypes, findGroup } from "./group-types";
import { heartbeat } from "./classic/heartbeat";
import { join } from "./classic/join";
import { leave } from "./classic/leave";
import { decideShareRequest } from "./share/share-requests";
import { type GroupOutcome, Step } from "./step";
import { describeStreamsGroup } from "./streams/describe-streams-group";
import { streamsHeartbeat } from "./streams/streams-heartbeat";
import { sync, refuseAssignment } from "./classic/sync";
import { commitTransactionalOffsets, endTransaction, guardTransaction } from "./offsets/transactional-offsets";
import { expireOffsetsKey, parseTimerKey } from "./timer-key";

/** One shard of groups: passes each call and timer to the function that implements it. */
export class GroupMachine implements ShardMachine<GroupRequest, GroupReply, GroupRecord, GroupEvent> {
  readonly state: GroupState;

  /** `cluster` has the metadata for groups of the consumer protocol (KIP-848). */
  constructor(timeline: Timeline, config: GroupConfig, cluster?: ClusterView) {
    this.state = new GroupState(timeline, config, cluster);
  }

  handle(call: CallId, request: GroupRequest, nowMs: number): GroupOutcome {
    const step = new Step(nowMs);
    const { state } = this;
    switch (request.call) {
      case "join":
        join(state, call, request, step);
        break;
      case "sync":
        sync(state, call, request, step);
        break;
      case "heartbeat":
        heartbeat(state, call, request, step);
        break;
      case "leave":
        leave(state, call, request, step);
        break;
      case "consumerHeartbeat":
        consumerHeartbeat(state, call, request, step);
        break;
      case "consumerDescribe":
        describeConsumerGroup(state, call, request, step);
        break;
      case "streamsHeartbeat":
        streamsHeartbeat(state, call, request, step);
        break;
      case "streamsDescribe":
        describeStreamsGroup(state, call, request, step);
        break;
      case "commitOffsets":
        commitOffsets(state, call, request, step);
        break;
      case "guardTransaction":
        guardTransaction(state, call, request, step);
        break;
      case "commitTransactionalOffsets":
        commitTransactionalOffsets(state, call, request, step);
        break;
      case "endTransaction":
        endTransaction(state, call, request, step);
        break;
      case "fetchOffsets":
        fetchOffsets(state, call, request, step);
        break;
      case "refuseAssignment":
        refuseAssignment(state, call, request, step);
        break;
      case "committedPartitions":
        committedPartitions(state, call, request, step);
        break;
      case "deleteOffsets":
        deleteOffsets(state, call, request, step);
        break;
      case "describe":
        describe(state, call, request, step);
        break;
      case "list":
        list(state, call, request, step);
        break;
      case "deleteGroup":
        deleteGroup(state, call, request, step);
        break;
      case "deleteGroupOffsets":
        deleteGroupOffsets(state, call, request, step);
        break;
      case "forgetTopics":
        forgetTopics(state, call, request, step);
        break;
      case "findOutdatedOffsets":
        findOutdatedOffsets(state, call, step);
        break;
      case "cutOffsets":
        cutOffsets(state, call, request, step);
        break;
      case "expireOverdueOffsets":
        expireOverdueOffsets(state, call, request, step);
        break;
      case "shareHeartbeat":
      case "shareDescribe":
      case "sharePartitions":
      case "shareBeginInitialize":
      case "shareBeginReset":
      case "shareEndInitialize":
      case "shareBeginDelete":
      case "shareEndDelete":
        step.answer(request.call, call, decideShareRequest(state, request, step));
        break;
    }
    return step.outcome();
  }

  onTimer(key: string, nowMs: number): GroupOutcome {
    const step = new Step(nowMs);
    const { state } = this;
    const timer = parseTimerKey(key);
    if (timer.timer === "expire offsets") expireOffsets(state, step);
    else {
      const found = findGroup(state, timer.groupId);
      found?.type.onTimer(state, found.group, timer, step);
    }
    return step.outcome();
  }

  replay(record: GroupRecord): void {
    this.state.replay(record);
  }

  onLoaded(nowMs: number): GroupOutcome {
    const step = new Step(nowMs);
    const { state } = this;
    for (const type of allGroupTypes) {
      for (const group of [...type.groupsIn(state).values()]) type.onLoaded(state, group, step);
    }
    step.scheduleIn(expireOffsetsKey, state.config.offsetsRetentionCheckIntervalMs);
    return step.outcome();
  }
}
