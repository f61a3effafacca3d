import { KafkaError } from "@moldau/base";
import type { EpochEndsReply, EpochEndsRequest } from "@moldau/contracts";
import { mapInTurns } from "@moldau/host";
import { endOfEpoch } from "@moldau/tiering";
import type { BrokerCore } from "../broker-core";
import { endOfEpochIn } from "../mirroring/local-access";
import { CallTiming } from "./call-timing";

/** OffsetForLeaderEpoch: the end offset of the largest epoch that is not above the requested one (KIP-101, KIP-279). */
export function createEpochEnds(core: BrokerCore): (request: EpochEndsRequest) => Promise<EpochEndsReply> {
  return async (request) => {
    const timing = new CallTiming(core);
    await timing.during("queueUs", core.partitions.whenReady(request.partitions));
    return {
      partitions: await mapInTurns(core.clock, request.partitions, (asked) => {
        const { topicId, partition } = asked;
        const none = { topicId, partition, leaderEpoch: -1, endOffset: -1 };
        const hosted = core.partitions.get(topicId, partition);
        if (!hosted) return { ...none, errorCode: core.partitions.absence(asked) };
        const errorCode = hosted.replica.checkLeader(asked.currentLeaderEpoch);
        if (errorCode !== KafkaError.NONE) return { ...none, errorCode };
        const manifest = hosted.remote?.manifest;
        const { epoch, endOffset } =
          (manifest && endOfEpoch(manifest, asked.leaderEpoch)) ?? endOfEpochIn(hosted, asked.leaderEpoch);
        return { topicId, partition, errorCode, leaderEpoch: epoch, endOffset };
      }),
      phases: timing.phases(),
    };
  };
}
