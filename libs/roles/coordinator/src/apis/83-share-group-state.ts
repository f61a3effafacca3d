/**
 * Initialize-, Read-, Write- and DeleteShareGroupState (83 to 86) and ReadShareGroupStateSummary (87), from KIP-932.
 * v1 of 85 and 87 adds the count of finished records (KIP-1226). Results are in the order of the request. The callers
 * are nodes; for a client, the gateway checks ClusterAction.
 */
import type { Uuid } from "@moldau/base";
import type { KafkaCall } from "@moldau/contracts";
import { mapInTurns } from "@moldau/host";
import { shareStateKey } from "@moldau/metadata";
import {
  type Reader,
  readDeleteShareGroupStateRequest,
  readInitializeShareGroupStateRequest,
  readReadShareGroupStateRequest,
  readReadShareGroupStateSummaryRequest,
  readWriteShareGroupStateRequest,
  writeDeleteShareGroupStateResponse,
  writeInitializeShareGroupStateResponse,
  writeReadShareGroupStateResponse,
  writeReadShareGroupStateSummaryResponse,
  type Writer,
  writeWriteShareGroupStateResponse,
} from "@moldau/protocol";
import type { SharePartitionKey, ShareStateCalls, StateResult } from "@moldau/share-state";
import { type ApiContext, type ApiHandler, decode, encode } from "./api";

interface StateRequest {
  readonly groupId: string;
  readonly topics: readonly {
    readonly topicId: Uuid;
    readonly partitions: readonly { readonly partition: number }[];
  }[];
}

type PartitionOf<R extends StateRequest> = R["topics"][number]["partitions"][number];
type PartitionCall = Exclude<keyof ShareStateCalls, "keys" | "rewrite">;
type Results = { topicId: Uuid; partitions: { partition: number; errorCode: number }[] }[];

/** A handler that makes one call to a shard for each partition. The calls to one shard share an append. */
function stateApi<R extends StateRequest, K extends PartitionCall>(
  name: K,
  read: (reader: Reader, version: number) => R,
  write: (writer: Writer, response: { results: Results }, version: number) => void,
  askOf: (key: SharePartitionKey, partition: PartitionOf<R>, request: R) => ShareStateCalls[K]["ask"],
): ApiHandler {
  return async (call: KafkaCall, { share, clock }: ApiContext) => {
    const request = decode(call, read);
    const { groupId, topics } = request;
    const asked = topics.flatMap(({ topicId, partitions }) => partitions.map((each) => ({ topicId, each })));
    const answered = await mapInTurns(clock, asked, async ({ topicId, each }) => {
      const { partition } = each;
      const key = { groupId, topicId, partition };
      const answer = await share.shards.ask(shareStateKey(key), name, askOf(key, each, request));
      const result: StateResult = "refused" in answer ? { errorCode: answer.refused } : answer.reply;
      return { partition, ...result };
    });
    let next = 0;
    const results = topics.map(({ topicId, partitions }) => {
      const from = next;
      next += partitions.length;
      return { topicId, partitions: answered.slice(from, next) };
    });
    return encode(call, write, { results });
  };
}

export const initializeShareGroupState = stateApi(
  "initialize",
  readInitializeShareGroupStateRequest,
  writeInitializeShareGroupStateResponse,
  (key, { stateEpoch, startOffset }, { keepExisting, keepFinished }) => ({
    key,
    stateEpoch,
    startOffset,
    keepExisting,
    keepFinished,
  }),
);

export const readShareGroupState = stateApi(
  "read",
  readReadShareGroupStateRequest,
  writeReadShareGroupStateResponse,
  (key, { leaderEpoch, pageOffset, rewinds }) => ({ key, leaderEpoch, pageOffset, rewinds }),
);

export const writeShareGroupState = stateApi(
  "write",
  readWriteShareGroupStateRequest,
  writeWriteShareGroupStateResponse,
  (key, { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches }) => ({
    key,
    stateEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    stateBatches,
  }),
);

export const deleteShareGroupState = stateApi(
  "delete",
  readDeleteShareGroupStateRequest,
  writeDeleteShareGroupStateResponse,
  (key) => ({ key }),
);

export const readShareGroupStateSummary = stateApi(
  "summarize",
  readReadShareGroupStateSummaryRequest,
  writeReadShareGroupStateSummaryResponse,
  (key) => ({ key }),
);
