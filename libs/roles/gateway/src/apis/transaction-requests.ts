/**
 * Requests of one transactional producer: AddPartitionsToTxn up to v3 (24), AddOffsetsToTxn (25), EndTxn (26). The owner of the
 * transactional id's shard responds in the client's version. KIPs: 98, 360, 588, 890.
 */
import type { KafkaErrorCode } from "@moldau/base";
import { TRANSACTION_STATE_TOPIC } from "@moldau/metadata";
import {
  type AddPartitionsToTxnRequest,
  readAddOffsetsToTxnRequest,
  readAddPartitionsToTxnRequest,
  readAddPartitionsToTxnResponse,
  readEndTxnRequest,
  writeAddOffsetsToTxnResponse,
  writeAddPartitionsToTxnRequest,
  writeAddPartitionsToTxnResponse,
  writeEndTxnResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";
import { CLUSTER_DENIED, mayUseCluster } from "../requests/authorization";
import { relayToOwner } from "../routing/forward";
import type { Gateway, Handler } from "../gateway";
import { perOwner } from "../routing/per-owner";

/** From this version on, brokers send the request, for many transactions at once. */
const batchVersion = 4;

type Transaction = AddPartitionsToTxnRequest["transactions"][number];

export async function addPartitionsToTxn(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readAddPartitionsToTxnRequest);
  if (call.version < batchVersion) {
    const shard = { shardTopic: TRANSACTION_STATE_TOPIC, id: request.v3AndBelowTransactionalId };
    return relayToOwner(call, gateway, shard, (errorCode) =>
      encodeResponse(call, writeAddPartitionsToTxnResponse, {
        resultsByTopicV3AndBelow: topicResults(request.v3AndBelowTopics, errorCode),
      }),
    );
  }
  if (!mayUseCluster(call, gateway, AclOperation.CLUSTER_ACTION)) {
    return encodeResponse(call, writeAddPartitionsToTxnResponse, { errorCode: CLUSTER_DENIED });
  }
  const resultsByTransaction = await perOwner(
    call,
    gateway,
    TRANSACTION_STATE_TOPIC,
    request.transactions,
    (transaction: Transaction) => transaction.transactionalId,
    {
      write: (writer, transactions, version) => writeAddPartitionsToTxnRequest(writer, { transactions }, version),
      read: (reader, version) => readAddPartitionsToTxnResponse(reader, version).resultsByTransaction,
      refused: ({ transactionalId, topics }, errorCode) => ({
        transactionalId,
        topicResults: topicResults(topics, errorCode),
      }),
      keyOf: (result) => result.transactionalId,
    },
  );
  return encodeResponse(call, writeAddPartitionsToTxnResponse, { resultsByTransaction });
}

function topicResults(topics: Transaction["topics"], partitionErrorCode: KafkaErrorCode) {
  return topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode })),
  }));
}

export const addOffsetsToTxn: Handler = (call, gateway) => {
  const { transactionalId } = decode(call, readAddOffsetsToTxnRequest);
  return relayToOwner(call, gateway, { shardTopic: TRANSACTION_STATE_TOPIC, id: transactionalId }, (errorCode) =>
    encodeResponse(call, writeAddOffsetsToTxnResponse, { errorCode }),
  );
};

export const endTxn: Handler = (call, gateway) => {
  const { transactionalId } = decode(call, readEndTxnRequest);
  return relayToOwner(call, gateway, { shardTopic: TRANSACTION_STATE_TOPIC, id: transactionalId }, (errorCode) =>
    encodeResponse(call, writeEndTxnResponse, { errorCode }),
  );
};
