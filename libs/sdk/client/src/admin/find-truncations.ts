import type { Admin } from "../api";
import type { Cluster } from "../cluster";
import { findEpochEnds } from "../consumer/epoch-ends";
import { ReadEpochs } from "../consumer/read-epochs";
import { atLeaders } from "./at-leaders";

export async function findTruncations(
  cluster: Cluster,
  positions: Parameters<Admin["findTruncations"]>[0],
): ReturnType<Admin["findTruncations"]> {
  const known = positions
    .map((at) => ({ ...at, ...at.movedFrom }))
    .filter(({ offset, leaderEpoch }) => offset > 0 && leaderEpoch >= 0);
  const ends = await atLeaders(cluster, known, {
    what: "leader epochs of",
    failed: { leaderEpoch: -1, endOffset: -1 },
    async ask(nodeId, mine) {
      const wanted = mine.map(({ topic, partition, leaderEpoch }) => {
        const currentLeaderEpoch = cluster.topic(topic)?.partitions[partition]?.leaderEpoch ?? -1;
        return { topic, partition, leaderEpoch, currentLeaderEpoch };
      });
      const found = await findEpochEnds(cluster, nodeId, wanted, "main");
      return mine.map(({ topic, partition }, i) => ({ ...found[i]!, topic, partition }));
    },
  });
  return known.flatMap(({ topic, partition, offset, leaderEpoch }, i) => {
    const end = ends[i]!;
    if (end.error !== null) throw end.error;
    const epochs = new ReadEpochs();
    epochs.startAt(offset, leaderEpoch);
    const divergingOffset = epochs.divergingOffset(end);
    return divergingOffset === undefined ? [] : [{ topic, partition, offset, divergingOffset }];
  });
}
