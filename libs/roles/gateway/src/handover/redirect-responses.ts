// The responses that Kafka's clients get from a broker that has given up its partitions and groups. Every client reacts
// to them with a request for metadata, or for its coordinator.
import { KafkaError } from "@moldau/base";
import {
  ApiKey,
  readFetchRequest,
  readProduceRequest,
  writeFetchResponse,
  writeHeartbeatResponse,
  writeJoinGroupResponse,
  writeProduceResponse,
  type Writer,
} from "@moldau/protocol";
import { type ResponseFrame, encodeResponse, type Call, decode } from "../requests/call";

const { NOT_LEADER_OR_FOLLOWER, NOT_COORDINATOR } = KafkaError;

/** These errors are no failures: the client continues at another gateway. */
function redirection<T>(call: Call, write: (writer: Writer, message: T, version: number) => void, message: T) {
  const isOfGroup = call.apiKey === ApiKey.Heartbeat || call.apiKey === ApiKey.JoinGroup;
  call.routineError = isOfGroup ? NOT_COORDINATOR : NOT_LEADER_OR_FOLLOWER;
  return encodeResponse(call, write, message);
}

/** Returns undefined for acks=0: the producer would not learn that its records were rejected. */
export function redirectProduce(call: Call): ResponseFrame | undefined {
  const { acks, topicData } = decode(call, readProduceRequest);
  if (acks === 0) return undefined;
  return redirection(call, writeProduceResponse, {
    responses: topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => ({
        index,
        errorCode: NOT_LEADER_OR_FOLLOWER,
        baseOffset: -1,
      })),
    })),
  });
}

export function redirectFetch(call: Call): ResponseFrame {
  const { sessionEpoch, topics } = decode(call, readFetchRequest);
  // An incremental fetch does not name its partitions. The consumer repeats it as a full one (KIP-227).
  if (sessionEpoch > 0)
    return redirection(call, writeFetchResponse, { errorCode: KafkaError.FETCH_SESSION_ID_NOT_FOUND });
  return redirection(call, writeFetchResponse, {
    responses: topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map(({ partition }) => ({
        partitionIndex: partition,
        errorCode: NOT_LEADER_OR_FOLLOWER,
        highWatermark: -1,
        records: new Uint8Array(0),
      })),
    })),
  });
}

export function redirectHeartbeat(call: Call): ResponseFrame {
  return redirection(call, writeHeartbeatResponse, { errorCode: NOT_COORDINATOR });
}

export function redirectJoinGroup(call: Call): ResponseFrame {
  return redirection(call, writeJoinGroupResponse, { errorCode: NOT_COORDINATOR, generationId: -1 });
}
