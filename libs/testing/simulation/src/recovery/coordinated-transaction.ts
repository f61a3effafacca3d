import { KafkaError } from "@moldau/base";
import { TRANSACTION_STATE_TOPIC } from "@moldau/metadata";
import {
  ApiKey,
  readAddPartitionsToTxnResponse,
  readEndTxnResponse,
  readInitProducerIdResponse,
  writeAddPartitionsToTxnRequest,
  writeEndTxnRequest,
  writeInitProducerIdRequest,
} from "@moldau/protocol";
import { askCoordinator, type CoordinatorApi } from "../clients/ask-coordinator";
import type { Cluster } from "./cluster";

/** Begins a transaction whose markers the coordinator writes. The transactional id must be new. */
export async function beginTransaction(cluster: Cluster, transactionalId: string, topics: readonly string[]) {
  const key = { shardTopic: TRANSACTION_STATE_TOPIC, id: transactionalId };
  function send<Q, R>(
    api: Omit<CoordinatorApi<Q, R>, "version">,
    request: NoInfer<Q>,
    codeOf: (response: R) => number,
  ) {
    return cluster.until(`a request of ${transactionalId}`, async () => {
      const response = await askCoordinator(cluster.admin.client, key, { version: 3, ...api }, request);
      return response && codeOf(response) === KafkaError.NONE && response;
    });
  }
  const { producerId, producerEpoch } = await send(
    { key: ApiKey.InitProducerId, write: writeInitProducerIdRequest, read: readInitProducerIdResponse },
    { transactionalId, transactionTimeoutMs: 600_000 },
    ({ errorCode }) => errorCode,
  );
  await send(
    { key: ApiKey.AddPartitionsToTxn, write: writeAddPartitionsToTxnRequest, read: readAddPartitionsToTxnResponse },
    {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: topics.map((name) => ({ name, partitions: [0] })),
    },
    (response) => response.resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode,
  );
  const commit = () =>
    send(
      { key: ApiKey.EndTxn, write: writeEndTxnRequest, read: readEndTxnResponse },
      { transactionalId, producerId, producerEpoch, committed: true },
      ({ errorCode }) => errorCode,
    );
  return { producerId, producerEpoch, commit };
}
