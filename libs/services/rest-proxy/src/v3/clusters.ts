// Version 3: the cluster and its brokers.
import type { Admin } from "@moldau/client";
import { nullish } from "@moldau/validation";
import { found } from "../api/errors";
import { numberIn } from "../api/look-up";
import type { RequestContext } from "../api/operation";
import { integer, text } from "../api/fields";
import { Address, BROKER, CLUSTER, link, resource } from "./resource";

type Cluster = Awaited<ReturnType<Admin["describeCluster"]>>;
type Broker = Cluster["nodes"][number];

const clusters = resource(
  "KafkaCluster",
  {
    controller: nullish(link),
    acls: link,
    brokers: link,
    broker_configs: link,
    consumer_groups: link,
    topics: link,
    partition_reassignments: link,
  },
  ({ clusterId, controllerId }: Cluster, _cluster, ctx) => {
    const at = Address.ofCluster(ctx, clusterId);
    return {
      at,
      controller: controllerId < 0 ? undefined : at.child("broker", controllerId).link(),
      acls: at.link("acls"),
      brokers: at.link("brokers"),
      broker_configs: at.link("broker-configs"),
      consumer_groups: at.link("consumer-groups"),
      topics: at.link("topics"),
      partition_reassignments: at.link("topics/-/partitions/-/reassignment"),
    };
  },
);

const brokers = resource(
  "KafkaBroker",
  { broker_id: integer, host: text, port: integer, rack: nullish(text), configs: link, partition_replicas: link },
  ({ nodeId, host, port, rack }: Broker, cluster) => {
    const at = cluster.child("broker", nodeId);
    const links = { configs: at.link("configs"), partition_replicas: at.link("partition-replicas") };
    return { at, broker_id: nodeId, host, port, rack, ...links };
  },
);

function clusterOf({ clients }: RequestContext): Promise<Cluster> {
  return clients.admin.describeCluster();
}

export async function brokersOf(ctx: RequestContext): Promise<Broker[]> {
  return (await clusterOf(ctx)).nodes.toSorted((a, b) => a.nodeId - b.nodeId);
}

export async function brokerOf(ctx: RequestContext): Promise<Broker> {
  const id = numberIn(ctx, "broker_id");
  const broker = (await brokersOf(ctx)).find(({ nodeId }) => nodeId === id);
  return found(broker, `Broker ${id}`);
}

export const clusterOperations = [
  clusters.list({ path: "/v3/clusters", summary: "List clusters" }, async (ctx) => [await clusterOf(ctx)]),
  clusters.get({ path: CLUSTER, summary: "Get the cluster" }, clusterOf),
  brokers.list({ path: `${CLUSTER}/brokers`, summary: "List brokers" }, brokersOf),
  brokers.get({ path: BROKER, summary: "Get a broker" }, brokerOf),
];
