/** DescribeProducers, version 0: the producers that a partition's leader remembers. KIP-664. */
import { KafkaError, topicNameProblem } from "@moldau/base";
import { readDescribeProducersRequest, writeDescribeProducersResponse } from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { type ResponseFrame, type Call, decode } from "../requests/call";
import type { Gateway } from "../gateway";
import { perLeader } from "../routing/per-leader";
import { respondInSlices } from "../slices";

const timeoutMs = 30_000;

export async function describeProducers(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readDescribeProducersRequest);
  const results = await perLeader(call, gateway, timeoutMs, {
    items: request.topics.flatMap((topic) =>
      topic.partitionIndexes.map((partition) => ({ topic: topic.name, partition })),
    ),
    needs: AclOperation.READ,
    ask: (broker, partitions, context) => broker.describeProducers({ partitions }, context),
    failed: ({ topic, partition }, errorCode) => {
      const invalid = topicNameProblem(topic) !== undefined;
      const code = invalid ? KafkaError.INVALID_TOPIC_EXCEPTION : errorCode;
      return { topicId: "", partition, errorCode: code, producers: [] };
    },
  });
  let next = 0;
  const takeResults = (count: number) => {
    const from = next;
    next += count;
    return results.slice(from, next);
  };
  return respondInSlices(call, gateway.clock, writeDescribeProducersResponse, {
    items: request.topics.map((topic) => ({
      ...topic,
      results: takeResults(topic.partitionIndexes.length),
    })),
    describe: ({ name, partitionIndexes, results }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex, i) => {
        const { errorCode, producers } = results[i]!;
        const errorMessage = messageOf(errorCode, name);
        return { partitionIndex, errorCode, errorMessage, activeProducers: producers };
      }),
    }),
    messageWith: (topics) => ({ throttleTimeMs: 0, topics }),
  });
}

function messageOf(errorCode: number, topic: string): string | null | undefined {
  if (errorCode === KafkaError.UNKNOWN_TOPIC_OR_PARTITION) return "This server does not host this topic-partition.";
  return errorCode === KafkaError.INVALID_TOPIC_EXCEPTION ? topicNameProblem(topic) : null;
}
