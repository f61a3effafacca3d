// Version 3: partitions, their replicas, and reassignments.
import type { Reassignment } from "@moldau/client";
import { partitionName } from "@moldau/inspect";
import { nullish, Type } from "@moldau/validation";
import { found } from "../api/errors";
import { numberIn, offsetRangeOf, type Partition, partitionOf, partitionsOf, topicOf } from "../api/look-up";
import { flag, integer, text } from "../api/fields";
import { brokerOf } from "./clusters";
import { BROKER, CLUSTER, link, PARTITION, resource, TOPIC } from "./resource";

type Replica = Partition & { broker: number };

export const place = { topic_name: text, partition_id: integer };

export function placeOf({ topic, partition }: { topic: string; partition: number }) {
  return { topic_name: topic, partition_id: partition };
}

const partitions = resource(
  "KafkaPartition",
  { ...place, leader: nullish(link), replicas: link, reassignment: link },
  (partition: Partition, cluster) => {
    const at = cluster.partition(partition);
    const leader = partition.leader < 0 ? undefined : at.child("replica", partition.leader).link();
    return { at, ...placeOf(partition), leader, replicas: at.link("replicas"), reassignment: at.link("reassignment") };
  },
);

const offsets = resource(
  "KafkaPartitionWithOffsets",
  { ...place, earliest_offset: integer, latest_offset: integer },
  (partition: Partition & { range: [number, number] }, cluster) => ({
    at: cluster.partition(partition).part("offset"),
    ...placeOf(partition),
    earliest_offset: partition.range[0],
    latest_offset: partition.range[1],
  }),
);

const replicas = resource(
  "KafkaReplica",
  { ...place, broker_id: integer, is_leader: flag, is_in_sync: flag, broker: link },
  (replica: Replica, cluster) => ({
    at: cluster.partition(replica).child("replica", replica.broker),
    ...placeOf(replica),
    broker_id: replica.broker,
    is_leader: replica.leader === replica.broker,
    is_in_sync: replica.isr.includes(replica.broker),
    broker: cluster.child("broker", replica.broker).link(),
  }),
);

const reassignments = resource(
  "KafkaReassignment",
  { ...place, adding_replicas: Type.Array(integer), removing_replicas: Type.Array(integer), replicas: link },
  (move: Reassignment, cluster) => ({
    at: cluster.partition(move).part("reassignment"),
    ...placeOf(move),
    adding_replicas: move.adding,
    removing_replicas: move.removing,
    replicas: cluster.partition(move).link("replicas"),
  }),
);

function replicasOf(partition: Partition): Replica[] {
  return partition.replicas.map((broker) => ({ broker, ...partition }));
}

export const partitionOperations = [
  partitions.list({ path: `${TOPIC}/partitions`, summary: "List partitions" }, async (ctx) =>
    partitionsOf(await topicOf(ctx)),
  ),
  partitions.get({ path: PARTITION, summary: "Get a partition" }, partitionOf),
  offsets.get({ path: `${PARTITION}/offset`, summary: "Get the offsets of a partition" }, async (ctx) => {
    const partition = await partitionOf(ctx);
    return { range: await offsetRangeOf(ctx, partition), ...partition };
  }),
  replicas.list({ path: `${PARTITION}/replicas`, summary: "List the replicas of a partition" }, async (ctx) =>
    replicasOf(await partitionOf(ctx)),
  ),
  replicas.get({ path: `${PARTITION}/replicas/{broker_id}`, summary: "Get a replica" }, async (ctx) => {
    const id = numberIn(ctx, "broker_id");
    const replica = replicasOf(await partitionOf(ctx)).find(({ broker }) => broker === id);
    return found(replica, `Replica on broker ${id}`);
  }),
  replicas.list({ path: `${BROKER}/partition-replicas`, summary: "List the replicas of a broker" }, async (ctx) => {
    const { nodeId } = await brokerOf(ctx);
    const all = (await ctx.clients.admin.describeTopics()).flatMap(partitionsOf);
    return all.flatMap(replicasOf).filter(({ broker }) => broker === nodeId);
  }),
  reassignments.list(
    { path: `${CLUSTER}/topics/-/partitions/-/reassignment`, summary: "List all reassignments" },
    ({ clients }) => clients.admin.listReassignments(),
  ),
  reassignments.list(
    { path: `${TOPIC}/partitions/-/reassignment`, summary: "List the reassignments of a topic" },
    async ({ clients, params }) =>
      (await clients.admin.listReassignments()).filter(({ topic }) => topic === params.topic_name),
  ),
  reassignments.get({ path: `${PARTITION}/reassignment`, summary: "Get a reassignment" }, async (ctx) => {
    const name = partitionName(await partitionOf(ctx));
    const move = (await ctx.clients.admin.listReassignments()).find((each) => partitionName(each) === name);
    return found(move, `Reassignment of ${name}`);
  }),
];
