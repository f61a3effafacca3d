import type { MetadataDelta } from "@moldau/metadata";
import type { GroupShard, GroupShards } from "./group-kind";

/** Deletes the offsets of deleted topics in all shards of this node. */
export function forgetDeletedTopics(shards: GroupShards, delta: MetadataDelta): void {
  const deleted = [...delta.topics.values()].filter(({ kind }) => kind === "deleted").map(({ name }) => name);
  if (deleted.length > 0) void forgetInTurns([...shards.all()], deleted);
}

/** Each shard searches its groups in an event-loop iteration of its own. */
async function forgetInTurns(shards: readonly GroupShard[], topics: readonly string[]): Promise<void> {
  for (const shard of shards) {
    void forget(shard, topics);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

async function forget(shard: GroupShard, topics: readonly string[]): Promise<void> {
  for (let more = true; more;) {
    const answer = await shard.ask("forgetTopics", { topics });
    more = "reply" in answer && answer.reply.more;
  }
}
