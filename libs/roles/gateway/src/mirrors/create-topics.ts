import { KafkaError } from "@moldau/base";
import type { CreateTopicsRequest, CreateTopicsResponse, Draft } from "@moldau/protocol";
import type { Gateway } from "../gateway";
import type { Call } from "../requests/call";
import { askToCreateTopics } from "../routing/ask-to-create-topics";
import { waitForMirror } from "../requests/waits";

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
    (await askToCreateTopics(call, gateway, { ...request, validateOnly: true })).map((each) => [each.name, each]),
  );
  const own: CreateTopicsRequest["topics"] = [];
  for (const topic of request.topics.filter(({ name }) => results.get(name)?.errorCode === KafkaError.NONE)) {
    const { name, assignments, replicationFactor, configs } = topic;
    // Assignments name the brokers of this cluster.
    const numPartitions = assignments.length || topic.numPartitions;
    const creating = gateway.mirrors.createTopic({ name, numPartitions, replicationFactor, configs });
    const atSource = await waitForMirror(call, gateway.context, creating);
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
    for (const each of await askToCreateTopics(call, gateway, { ...request, topics: own }))
      results.set(each.name, each);
  return { topics: [...results.values()] };
}
