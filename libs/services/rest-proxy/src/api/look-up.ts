// Resolves path parameters to resources, for both API versions.
import { KafkaError } from "@moldau/base";
import { type Admin, KafkaClientError, type TopicDescription } from "@moldau/client";
import { partitionName } from "@moldau/inspect";
import { Code, found } from "./errors";
import { type RequestContext, versionOf } from "./operation";

export type Partition = TopicDescription["partitions"][number] & { topic: string };

export function numberIn({ params }: RequestContext, name: "partition_id" | "broker_id"): number {
  const given = params[name]!;
  return found(/^\d{1,9}$/.test(given) ? Number(given) : undefined, `${name} ${given}`);
}

export async function findTopic(admin: Admin, name: string): Promise<TopicDescription | undefined> {
  const [topic] = await admin.describeTopics([name]).catch((error: unknown) => {
    if (error instanceof KafkaClientError && error.code === KafkaError.UNKNOWN_TOPIC_OR_PARTITION) return [];
    throw error;
  });
  return topic;
}

export async function topicOf(ctx: RequestContext, name = ctx.params.topic_name!): Promise<TopicDescription> {
  const topic = await findTopic(ctx.clients.admin, name);
  return found(topic, `Topic ${name}`, isV2(ctx) ? Code.NO_TOPIC : Code.NO_TOPIC_OR_PARTITION);
}

export function partitionsOf({ name, partitions }: TopicDescription): Partition[] {
  return partitions.map((partition) => ({ topic: name, ...partition }));
}

export async function partitionOf(ctx: RequestContext): Promise<Partition> {
  const id = numberIn(ctx, "partition_id");
  const topic = await topicOf(ctx);
  const partition = partitionsOf(topic).find((each) => each.partition === id);
  return found(partition, `Partition ${id} of ${topic.name}`, isV2(ctx) ? Code.NO_PARTITION : 404);
}

export async function offsetRangeOf(
  { clients }: RequestContext,
  partition: Partition,
): Promise<[start: number, end: number]> {
  const at = async (where: "earliest" | "latest"): Promise<number> =>
    (await clients.admin.listOffsets([partition], where)).get(partitionName(partition))!;
  return Promise.all([at("earliest"), at("latest")]);
}

function isV2({ request }: RequestContext): boolean {
  return versionOf({ path: request.url! }) === "v2";
}
