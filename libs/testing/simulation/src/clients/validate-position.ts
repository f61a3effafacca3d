import { KafkaError } from "@moldau/base";
import type { ReadEpochs } from "@moldau/client";
import type { Client } from "./client";

interface Leader {
  readonly topicId: string;
  readonly image: { readonly partition: number; readonly leader: number; readonly leaderEpoch: number };
}

/**
 * What the real consumer does before a fetch (KIP-320). Returns the offset from which the leader lacks the records that were read,
 * "valid" if it has them, and "unknown" if it has not responded.
 */
export async function validatePosition(
  client: Client,
  epochs: ReadEpochs,
  { topicId, image: { partition, leader, leaderEpoch: currentLeaderEpoch } }: Leader,
): Promise<number | "valid" | "unknown"> {
  const leaderEpoch = epochs.epochToValidate(currentLeaderEpoch);
  if (leaderEpoch === undefined) return "valid";
  const reply = await client.peers
    .broker(leader)
    .epochEnds(
      { replicaId: -1, partitions: [{ topicId, partition, currentLeaderEpoch, leaderEpoch }] },
      client.call(1_000),
    )
    .catch(() => undefined);
  const end = reply?.partitions[0];
  if (end?.errorCode !== KafkaError.NONE) return "unknown";
  return epochs.validate(currentLeaderEpoch, end) ?? "valid";
}
