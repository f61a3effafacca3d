import { KafkaError } from "@moldau/base";
import type { Call, RequestFor } from "../calls";
import { isClientError } from "../client-error";
import type { Cluster } from "../cluster";

/** Sends a request to the node that metadata names as controller: old brokers do not forward such requests. */
export function onController<T>(
  cluster: Cluster,
  work: (ask: <Q, S>(call: Call<Q, S>, request: RequestFor<Q>) => Promise<S>) => Promise<T>,
): Promise<T> {
  let controllerId: number | undefined;
  return cluster.retry(
    async () => {
      controllerId ??= (await cluster.metadata([])).controllerId;
      const nodeId = controllerId;
      try {
        return await work((call, request) =>
          nodeId < 0 ? cluster.callAny(call, request) : cluster.call(nodeId, call, request),
        );
      } catch (error) {
        if (isClientError(error)) controllerId = undefined;
        throw error;
      }
    },
    // Retrying does not help where the topic does not exist.
    { again: (error) => error.retriable && error.code !== KafkaError.UNKNOWN_TOPIC_OR_PARTITION },
  );
}
