import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { ClaimReply, ClaimRequest } from "@moldau/contracts";
import { buildControlBatch, readBatchHeader } from "@moldau/record-batch";
import { appendOwnBatch } from "./batch-append";
import { leaderHint } from "./leader-hint";
import type { BrokerCore } from "../broker-core";

/** How long the in-sync replicas may take to write the marker. The coordinator tries again. */
const MARKER_TIMEOUT_MS = 5_000;

/**
 * A coordinator claims a shard that it now owns. The broker appends a marker, replicated like any batch, whose offset tells the
 * coordinator how far to replay. Afterwards appends with lower owner epochs are rejected.
 */
export function createClaim(core: BrokerCore): (request: ClaimRequest) => Promise<ClaimReply> {
  return async (request) => {
    await core.partitions.whenReady([request]);
    const answer = (errorCode: KafkaErrorCode, markerOffset = -1): ClaimReply => {
      const hosted = core.partitions.get(request.topicId, request.partition);
      return {
        errorCode,
        markerOffset,
        logStartOffset: hosted?.replica.logStartOffset ?? -1,
        leaderEpoch: hosted?.replica.leaderEpoch ?? -1,
        currentLeaderId: leaderHint(core, request).currentLeaderId,
      };
    };
    const hosted = core.partitions.get(request.topicId, request.partition);
    if (!hosted) return answer(core.partitions.absence(request));
    if (hosted.isBusy) return answer(KafkaError.NOT_LEADER_OR_FOLLOWER);
    const { replica } = hosted;
    const notLeader = replica.checkLeader(-1);
    if (notLeader !== KafkaError.NONE) return answer(notLeader);
    const fenced = replica.claim(request.ownerEpoch);
    if (fenced !== KafkaError.NONE) return answer(fenced);

    const nowMs = core.clock.nowMs();
    const { ownerId, ownerEpoch } = request;
    const records = buildControlBatch({ marker: { kind: "claim", ownerId, ownerEpoch }, timestamp: nowMs });
    const batch = { records, header: readBatchHeader(records, 0), ownerEpoch };
    const { error, baseOffset } = await appendOwnBatch(core, hosted, batch, MARKER_TIMEOUT_MS);
    return answer(error, baseOffset);
  };
}
