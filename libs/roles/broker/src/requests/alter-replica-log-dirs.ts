import type { Clock, KafkaErrorCode } from "@moldau/base";
import type { AlterReplicaLogDirsReply, AlterReplicaLogDirsRequest } from "@moldau/contracts";
import { LoopTurn } from "@moldau/host";
import type { DirectoryMoves } from "../directories/directory-moves";

/** Moves replicas between the broker's directories (KIP-113); the response says which moves have begun. */
export function createAlterReplicaLogDirs(
  moves: DirectoryMoves,
  clock: Clock,
): (request: AlterReplicaLogDirsRequest) => Promise<AlterReplicaLogDirsReply> {
  return async ({ replicas }) => {
    const errorCodes: KafkaErrorCode[] = [];
    const turn = new LoopTurn(clock);
    for (const { path, topicName: topic, partition } of replicas) {
      errorCodes.push(await moves.alter({ path, topic, partition }));
      if (turn.isOver()) await turn.next();
    }
    return { errorCodes };
  };
}
