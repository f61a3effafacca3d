// An offset that is past its retention stays while its partition has the records at which the group would continue
// (`expire-offsets.ts` in `cores/groups`). Only the leaders know which records that are.
import { KafkaError } from "@moldau/base";
import type { LogRange } from "@moldau/groups";
import { forEachLimited } from "@moldau/timers";
import type { ShardsBase } from "../shards/owned-shards";
import type { GroupShard } from "./group-kind";

type Partition = Pick<LogRange, "topic" | "partition">;

const REQUESTS_AT_ONCE = 4;
/** Limit per request, because encoding it delays heartbeats. */
const PARTITIONS_PER_REQUEST = 2_000;
const TIMEOUT_MS = 5_000;
const LATEST = -1;
const EARLIEST = -2;

/** Gives the shard the ranges of those partitions whose leaders respond. The others' offsets stay until its next round. */
export async function reviewOverdueOffsets(
  base: ShardsBase,
  shard: GroupShard,
  partitions: readonly Partition[],
): Promise<void> {
  const { topicsByName } = base.image();
  const led = partitions.flatMap((each) => {
    const topic = topicsByName.get(each.topic);
    const state = topic?.partitions[each.partition];
    return topic && state && state.leader >= 0 ? [{ ...each, topicId: topic.id, state }] : [];
  });
  const requests = [...Map.groupBy(led, ({ state }) => state.leader).values()].flatMap((all) =>
    Array.from({ length: Math.ceil(all.length / PARTITIONS_PER_REQUEST) }, (_, i) =>
      all.slice(i * PARTITIONS_PER_REQUEST, (i + 1) * PARTITIONS_PER_REQUEST),
    ),
  );
  const ranges: LogRange[] = [];
  await forEachLimited(requests, REQUESTS_AT_ONCE, async (some) => {
    const { leader } = some[0]!.state;
    async function offsetsAt(timestamp: number): Promise<Map<string, number>> {
      const asked = some.map(({ topicId, partition, state }) => ({
        topicId,
        partition,
        currentLeaderEpoch: state.leaderEpoch,
        timestamp,
      }));
      const request = { replicaId: -1, isolationLevel: 0, timeoutMs: TIMEOUT_MS, partitions: asked };
      const call = { traceparent: "", deadlineMs: TIMEOUT_MS, callerNodeId: base.nodeId };
      const reply = await base.peers.broker(leader).listOffsets(request, call);
      const found = reply.partitions.filter(({ errorCode, offset }) => errorCode === KafkaError.NONE && offset >= 0);
      return new Map(found.map(({ topicId, partition, offset }) => [`${topicId}:${partition}`, offset]));
    }
    try {
      const starts = await offsetsAt(EARLIEST);
      const ends = await offsetsAt(LATEST);
      for (const { topic, topicId, partition } of some) {
        const [start, end] = [starts, ends].map((offsets) => offsets.get(`${topicId}:${partition}`));
        if (start !== undefined && end !== undefined) ranges.push({ topic, partition, start, end });
      }
    } catch (error) {
      base.log.debug({ err: error, leader }, "failed to fetch the ranges of logs from a leader");
    }
  });
  if (ranges.length > 0) await shard.ask("expireOverdueOffsets", { ranges });
}
