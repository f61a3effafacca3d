import { KafkaError, kafkaErrorName, type Uuid } from "@moldau/base";
import { type Assignment, assignmentOf } from "@moldau/groups";
import type { MetadataImage } from "@moldau/metadata";
import { type Logger, rateLimited } from "@moldau/telemetry";
import type { GroupShards } from "../groups/group-kind";
import type { Outcome, PartitionStart, ShareStateClient, TopicPartitionId } from "./share-state-client";

export interface ShareGroupsContext {
  readonly shards: GroupShards;
  readonly state: ShareStateClient;
  readonly log: Logger;
  image(): MetadataImage;
}

/**
 * The changes of a share group that span its own shard and the shards of its state. The group first records its
 * intent, then the state is changed, and then the group records the result, so a client can repeat any of them after a
 * failure. The changes of one group run one after the other. Source: GroupCoordinatorService.
 */
export class ShareGroups {
  /** The last queued change of each group. */
  private readonly queues = new Map<string, Promise<unknown>>();
  /** The initialization of each group that has not begun, which further members can join. */
  private readonly initializations = new Map<string, Promise<void>>();

  constructor(private readonly context: ShareGroupsContext) {}

  /** Creates the state of the subscribed partitions that have none. After a failure, the next heartbeat tries again. */
  initialize(groupId: string): Promise<void> {
    let queued = this.initializations.get(groupId);
    if (queued === undefined) {
      queued = this.enqueue(groupId, () => {
        this.initializations.delete(groupId);
        return this.initializeNow(groupId);
      });
      this.initializations.set(groupId, queued);
    }
    return queued;
  }

  /** Returns an outcome for each partition, or one for the group. `shards` is the request's view from `withHolds`. */
  reset(
    groupId: string,
    offsets: readonly PartitionStart[],
    { shards, ...options }: { keepFinished: boolean; shards: GroupShards },
  ): Promise<Outcome | Outcome[]> {
    const { state } = this.context;
    return this.enqueue(groupId, async () => {
      const begun = await shards.ask(groupId, "shareBeginReset", { groupId, partitions: toAssignment(offsets) });
      if ("refused" in begun) return { errorCode: begun.refused };
      // A reply is the reason why the group cannot be reset.
      if (begun.reply !== null) return begun.reply;
      const outcomes = await state.reset(groupId, offsets, options);
      const partitions = toAssignment(offsets.filter((_, i) => outcomes[i]!.errorCode === KafkaError.NONE));
      const ended = await shards.ask(groupId, "shareEndInitialize", { groupId, partitions });
      return "refused" in ended ? { errorCode: ended.refused } : outcomes;
    });
  }

  /** Returns an outcome for each of the topics that had state, or one for the group. */
  deleteOffsets(
    groupId: string,
    topicIds: readonly Uuid[],
    shards: GroupShards,
  ): Promise<Outcome | Map<Uuid, Outcome>> {
    return this.enqueue(groupId, () => this.deleteState(groupId, topicIds, shards));
  }

  /** Deletes the state and then the group. Undefined if the id does not belong to a share group. */
  deleteGroup(groupId: string): Promise<Outcome | undefined> {
    return this.enqueue(groupId, async () => {
      const deleted = await this.deleteState(groupId, null);
      if (!(deleted instanceof Map)) return deleted.errorCode === KafkaError.GROUP_ID_NOT_FOUND ? undefined : deleted;
      const failed = [...deleted.values()].find(({ errorCode }) => errorCode !== KafkaError.NONE);
      if (failed !== undefined) return failed;
      const answer = await this.context.shards.ask(groupId, "deleteGroup", { groupId });
      return { errorCode: "refused" in answer ? answer.refused : answer.reply };
    });
  }

  private async initializeNow(groupId: string): Promise<void> {
    const { shards, state, log } = this.context;
    const begun = await shards.ask(groupId, "shareBeginInitialize", { groupId });
    if ("refused" in begun || begun.reply.missing.size === 0) return;
    // A partition that is added to one of the group's topics starts at 0, or "latest" would skip its first records.
    const missing = partitionsOf(begun.reply.missing).map((each) => ({
      ...each,
      startOffset: begun.reply.initialized.has(each.topicId) ? 0 : -1,
    }));
    const outcomes = await state.create(groupId, missing);
    const failed = outcomes.find(({ errorCode }) => errorCode !== KafkaError.NONE);
    if (failed !== undefined) {
      rateLimited(log).warn(
        { group: groupId, error: kafkaErrorName(failed.errorCode) },
        "partitions of a share group are not assigned until their state is written; check __share_group_state",
      );
    }
    // A topic counts as a whole, so that the next attempt does not take its remaining partitions for added ones.
    const incomplete = new Set(
      missing.filter((_, i) => outcomes[i]!.errorCode !== KafkaError.NONE).map(({ topicId }) => topicId),
    );
    const partitions = toAssignment(missing.filter(({ topicId }) => !incomplete.has(topicId)));
    await shards.ask(groupId, "shareEndInitialize", { groupId, partitions });
  }

  /**
   * Deletes the state of these topics, or of all if `topicIds` is null. Returns an outcome for each topic, or one error for
   * the group.
   */
  private async deleteState(
    groupId: string,
    topicIds: readonly Uuid[] | null,
    shards = this.context.shards,
  ): Promise<Outcome | Map<Uuid, Outcome>> {
    const { state, image } = this.context;
    const begun = await shards.ask(groupId, "shareBeginDelete", { groupId, topicIds });
    if ("refused" in begun) return { errorCode: begun.refused };
    // The reply is the ids of the topics to delete, or an error.
    if (!Array.isArray(begun.reply)) return begun.reply;
    const partitions = begun.reply.flatMap((topicId) =>
      (image().topicsById.get(topicId)?.partitions ?? []).map(({ partition }) => ({ topicId, partition })),
    );
    const byTopic = new Map<Uuid, Outcome>(begun.reply.map((topicId) => [topicId, { errorCode: KafkaError.NONE }]));
    (await state.delete(groupId, partitions)).forEach((outcome, i) => {
      const { topicId } = partitions[i]!;
      if (outcome.errorCode !== KafkaError.NONE && image().topicsById.has(topicId)) byTopic.set(topicId, outcome);
    });
    const deleted = begun.reply.filter((topicId) => byTopic.get(topicId)!.errorCode === KafkaError.NONE);
    const ended = await shards.ask(groupId, "shareEndDelete", { groupId, topicIds: deleted });
    return "refused" in ended ? { errorCode: ended.refused } : byTopic;
  }

  private enqueue<T>(groupId: string, change: () => Promise<T>): Promise<T> {
    const result = (this.queues.get(groupId) ?? Promise.resolve()).then(change);
    const forget = (): void => {
      if (this.queues.get(groupId) === settled) this.queues.delete(groupId);
    };
    const settled = result.then(forget, forget);
    this.queues.set(groupId, settled);
    return result;
  }
}

export function partitionsOf(assignment: Assignment): TopicPartitionId[] {
  return [...assignment].flatMap(([topicId, partitions]) => partitions.map((partition) => ({ topicId, partition })));
}

function toAssignment(partitions: readonly TopicPartitionId[]): Assignment {
  return assignmentOf(partitions.map(({ topicId, partition }) => ({ topicId, partitions: [partition] })));
}
