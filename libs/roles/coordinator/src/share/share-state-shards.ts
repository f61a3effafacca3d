import { SHARE_GROUP_STATE_TOPIC } from "@moldau/metadata";
import {
  decodeShareStateRecord,
  encodeShareStateRecord,
  type ShareStateCalls,
  type ShareStateEvent,
  ShareStateMachine,
  type ShareStateRecord,
  type ShareStates,
  sizeOfShareStateRecord,
} from "@moldau/share-state";
import type { Config } from "@moldau/config";
import { reportGroupLoss } from "../loss-reports";
import { buildShardBatch, readShardBatches } from "../shards/log-batches";
import type { OwnedShard, ShardKind } from "../shards/owned-shard";
import { LOAD_BYTES_MAX, OwnedShards, type ShardsBase } from "../shards/owned-shards";

export type ShareStateShards = OwnedShards<ShareStateCalls, ShareStateRecord, ShareStateEvent, ShareStates>;
type ShareStateShard = OwnedShard<ShareStateCalls, ShareStateRecord, ShareStateEvent, ShareStates>;

/** The shards of `__share_group_state` that this node owns. Each prunes its own log. */
export function createShareStateShards(base: ShardsBase, config: Config, signal: AbortSignal): ShareStateShards {
  const pruning = new WeakSet<ShareStateShard>();
  const shards: ShareStateShards = new OwnedShards(shareStateKind(base, config), {
    ...base,
    loadBytes: Math.min(config.number("share.coordinator.load.buffer.size"), LOAD_BYTES_MAX),
    appendTimeoutMs: config.number("share.coordinator.write.timeout.ms"),
    onEvent(event, identity) {
      if (event.event === "state was cut") {
        void reportGroupLoss(base, { ...event.key, from: event.from, to: event.to }, signal);
        return;
      }
      const shard = shards.find(identity);
      if (shard === undefined || pruning.has(shard)) return;
      pruning.add(shard);
      prune(shard)
        .catch((error: unknown) => {
          const facts = { err: error, topic: SHARE_GROUP_STATE_TOPIC, shard: identity.partition };
          base.log.warn(facts, "the shard's log was not pruned; the next round tries again");
        })
        .finally(() => pruning.delete(shard));
    },
  });
  return shards;
}

function shareStateKind(
  { image }: ShardsBase,
  config: Config,
): ShardKind<ShareStateCalls, ShareStateRecord, ShareStateEvent, ShareStates> {
  const codec = config.number("share.coordinator.state.topic.compression.codec");
  return {
    topic: SHARE_GROUP_STATE_TOPIC,
    machine: (timeline) =>
      new ShareStateMachine(timeline, {
        updatesPerSnapshot: config.number("share.coordinator.snapshot.update.records.per.snapshot"),
        pruneIntervalMs: config.number("share.coordinator.state.topic.prune.interval.ms"),
        partitionCount: (topicId) => image().topicsById.get(topicId)?.partitions.length,
      }),
    sizeOf: sizeOfShareStateRecord,
    build: (entries, nowMs) => buildShardBatch(entries.map(encodeShareStateRecord), codec, nowMs),
    read: (bytes, bounds) => readShardBatches(bytes, bounds, { record: decodeShareStateRecord }),
    contents: (state) => ({ sharePartitions: state.size }),
  };
}

/**
 * Every share-partition gets a new snapshot, after which the log below them is redundant. A reply is sent only when
 * the state that it saw is committed, so no key can be missed, even if an append is rolled back.
 */
async function prune(shard: ShareStateShard): Promise<void> {
  const { committedOffset } = shard.log;
  // The event is reported while the shard carries out its effects.
  await Promise.resolve();
  const listed = await shard.ask("keys", {});
  if ("refused" in listed) return;
  let keys = listed.reply;
  let fromOffset: number | undefined;
  do {
    const rewritten = await shard.ask("rewrite", { keys, fromOffset });
    if ("refused" in rewritten) return;
    keys = keys.slice(rewritten.reply.count);
    fromOffset = rewritten.reply.fromOffset;
  } while (keys.length > 0);
  await shard.log.deleteBelow(committedOffset);
}
