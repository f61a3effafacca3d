import type { KafkaErrorCode } from "@moldau/base";
import type { AlterReplicaLogDirsReply, AlterReplicaLogDirsRequest } from "@moldau/contracts";
import { LoopTurn } from "@moldau/host";
import type { BrokerCore } from "../broker-core";
import type { DirectoryMoves } from "../directories/directory-moves";
import { CallTiming } from "./call-timing";

/** Moves replicas between the broker's directories (KIP-113); the response says which moves have begun. */
export function createAlterReplicaLogDirs(
  moves: DirectoryMoves,
  core: BrokerCore,
): (request: AlterReplicaLogDirsRequest) => Promise<AlterReplicaLogDirsReply> {
  return async ({ replicas }) => {
    const errorCodes: KafkaErrorCode[] = [];
    const timing = new CallTiming(core);
    const turn = new LoopTurn(core.clock);
    for (const { path, topicName: topic, partition } of replicas) {
      errorCodes.push(await timing.during("diskUs", moves.alter({ path, topic, partition })));
      if (turn.isOver()) await turn.next();
    }
    return { errorCodes, phases: timing.phases() };
  };
}
