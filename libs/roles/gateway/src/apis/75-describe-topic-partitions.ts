/** DescribeTopicPartitions, version 0: topics in pages, with eligible leader replicas, for topics that the client may describe. KIP-966. */
import { LoopTurn, sortInTurns } from "@moldau/host";
import { KafkaError, topicNameProblem, ZERO_UUID } from "@moldau/base";
import { isInternalTopic, type MetadataImage, type TopicImage } from "@moldau/metadata";
import {
  type DescribeTopicPartitionsRequest,
  readDescribeTopicPartitionsRequest,
  writeDescribeTopicPartitionsResponse,
} from "@moldau/protocol";
import { AclOperation } from "@moldau/security";
import { type ResponseFrame, type Call, decode } from "../requests/call";
import type { AdvertisedEndpoints } from "../advertise";
import { topicOperations } from "../authorized-operations";
import { TOPIC, TOPIC_DENIED } from "../requests/authorization";
import type { Gateway } from "../gateway";
import { offlineReplicas } from "../offline-replicas";
import { respondInSlices } from "../slices";

/** A page of a topic's partitions, or the name of an unknown topic. */
interface Shown {
  name: string;
  topic: TopicImage | undefined;
  first: number;
  count: number;
}

/** The sorted names of all topics, for clients that request page after page. */
const orderOf = new WeakMap<MetadataImage, readonly string[]>();

/** The cursor tells where the last page ended. If it is in none of the requested topics, each gets INVALID_REQUEST. */
export async function describeTopicPartitions(call: Call, gateway: Gateway): Promise<ResponseFrame> {
  const request = decode(call, readDescribeTopicPartitionsRequest);
  const { image, clock } = gateway;
  const endpoints = gateway.endpointsForClient(call);
  const all = request.topics.length === 0;
  let names = all ? orderOf.get(image) : undefined;
  if (names === undefined) {
    names = await sortInTurns(clock, all ? image.topicsByName.keys() : namesOf(request));
    if (all) orderOf.set(image, names);
  }
  const { access } = gateway;
  const mayDescribe = (name: string) =>
    access.allows(call.requester, AclOperation.DESCRIBE, TOPIC, name, { quiet: all });
  const start = request.cursor;
  const isInUnrequestedTopic = start && !all && !names.includes(start.topicName);
  if (start && (start.partitionIndex < 0 || isInUnrequestedTopic)) {
    return respondInSlices(call, clock, writeDescribeTopicPartitionsResponse, {
      items: request.topics,
      describe: ({ name }) => ({ name, errorCode: KafkaError.INVALID_REQUEST }),
      messageWith: (topics) => ({ topics }),
    });
  }
  const partitionLimitMax = gateway.config.number("max.request.partition.size.limit");
  let room = Math.min(Math.max(1, request.responsePartitionLimit), partitionLimitMax);
  let nextCursor: { topicName: string; partitionIndex: number } | null = null;
  const items: Shown[] = [];
  const denied: string[] = [];
  const turn = new LoopTurn(clock);
  for (const name of names) {
    if (start && name < start.topicName) continue;
    if (turn.isOver()) await turn.next();
    if (!mayDescribe(name)) {
      if (!all) denied.push(name);
      continue;
    }
    const topic = image.topicsByName.get(name);
    if (!topic) {
      items.push({ name, topic, first: 0, count: 0 });
      continue;
    }
    const first = start?.topicName === name ? start.partitionIndex : 0;
    if (room === 0) {
      nextCursor = { topicName: name, partitionIndex: first };
      break;
    }
    const count = Math.min(room, Math.max(0, topic.partitions.length - first));
    room -= count;
    items.push({ name, topic, first, count });
    if (first + count < topic.partitions.length) {
      nextCursor = { topicName: name, partitionIndex: first + count };
      break;
    }
  }
  return respondInSlices(call, clock, writeDescribeTopicPartitionsResponse, {
    items: [...items, ...denied],
    describe: (shown) =>
      typeof shown === "string"
        ? { name: shown, errorCode: TOPIC_DENIED }
        : {
            ...describe(shown, image, endpoints),
            topicAuthorizedOperations: topicOperations(call, gateway, shown.name),
          },
    messageWith: (topics) => ({ throttleTimeMs: 0, topics, nextCursor }),
  });
}

function* namesOf({ topics }: DescribeTopicPartitionsRequest): Generator<string, void, undefined> {
  for (const { name } of topics) yield name;
}

function describe({ name, topic, first, count }: Shown, image: MetadataImage, endpoints: AdvertisedEndpoints) {
  if (!topic) {
    const isValid = topicNameProblem(name) === undefined;
    return {
      errorCode: isValid ? KafkaError.UNKNOWN_TOPIC_OR_PARTITION : KafkaError.INVALID_TOPIC_EXCEPTION,
      name,
      topicId: ZERO_UUID,
      isInternal: false,
      partitions: [],
    };
  }
  return {
    errorCode: 0,
    name,
    topicId: topic.id,
    isInternal: isInternalTopic(name),
    partitions: topic.partitions.slice(first, first + count).map((partition, i) => ({
      errorCode: partition.leader < 0 ? KafkaError.LEADER_NOT_AVAILABLE : 0,
      partitionIndex: first + i,
      leaderId: partition.leader,
      leaderEpoch: partition.leaderEpoch,
      replicaNodes: [...partition.replicas],
      isrNodes: [...partition.isr],
      eligibleLeaderReplicas: [...partition.elr],
      lastKnownElr: [...partition.lastKnownElr],
      offlineReplicas: offlineReplicas(image, endpoints, partition),
    })),
  };
}
