import { KafkaError } from "@moldau/base";
import {
  ApiKey,
  type CreateTopicsRequest,
  type CreateTopicsResponse,
  type Draft,
  Reader,
  readCreateTopicsResponse,
  Writer,
  writeCreateTopicsRequest,
} from "@moldau/protocol";
import type { Gateway } from "../gateway";
import type { Call } from "../requests/call";
import { askController, kafkaCall } from "../routing/forward";

const NEWEST_VERSION = 7;

/**
 * CreateTopics during a cut-over, in which the source gets the topics that its mirror selects. The controller validates
 * the request first, so that this cluster's ACLs and policies apply before the mirror's user acts for the client.
 */
export async function createTopicsInCutover(
  call: Call,
  gateway: Gateway,
  request: CreateTopicsRequest,
): Promise<Draft<CreateTopicsResponse>> {
  const results = new Map(
    (await decide(call, gateway, { ...request, validateOnly: true })).map((each) => [each.name, each]),
  );
  const own: CreateTopicsRequest["topics"] = [];
  for (const topic of request.topics.filter(({ name }) => results.get(name)?.errorCode === KafkaError.NONE)) {
    const { name, assignments, replicationFactor, configs } = topic;
    // Assignments name the brokers of this cluster.
    const numPartitions = assignments.length || topic.numPartitions;
    const atSource = await gateway.mirrors.createTopic({ name, numPartitions, replicationFactor, configs });
    const copy = gateway.image.topicsByName.get(name);
    if (atSource)
      results.set(name, {
        ...results.get(name),
        ...atSource,
        topicId: copy?.id,
        numPartitions: copy?.partitions.length,
      });
    else own.push(topic);
  }
  if (own.length > 0)
    for (const each of await decide(call, gateway, { ...request, topics: own })) results.set(each.name, each);
  return { topics: [...results.values()] };
}

async function decide(
  call: Call,
  gateway: Gateway,
  request: CreateTopicsRequest,
): Promise<readonly Draft<CreateTopicsResponse["topics"][number]>[]> {
  // Version 0 cannot validate.
  const version = call.apiKey === ApiKey.CreateTopics ? Math.max(1, call.version) : NEWEST_VERSION;
  const writer = new Writer();
  writeCreateTopicsRequest(writer, request, version);
  const reply = await askController(call, gateway, request.timeoutMs, {
    ...kafkaCall(call, writer.toBytes(), version),
    apiKey: ApiKey.CreateTopics,
  });
  if (reply.error !== undefined) return request.topics.map(({ name }) => ({ name, errorCode: reply.error }));
  return readCreateTopicsResponse(new Reader(reply.body), version).topics;
}
