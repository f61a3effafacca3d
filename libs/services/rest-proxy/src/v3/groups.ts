// Version 3: consumer groups, their members, and their lag.
import type { GroupDescription, TopicPartitionName } from "@moldau/client";
import { firstOffsetsWhereKnown, partitionName } from "@moldau/inspect";
import { nullish } from "@moldau/validation";
import { Code, found } from "../api/errors";
import { numberIn } from "../api/look-up";
import type { RequestContext } from "../api/operation";
import { flag, integer, text } from "../api/fields";
import { place, placeOf } from "./partitions";
import { CLUSTER, constantOf, link, resource } from "./resource";

type Member = GroupDescription["members"][number] & { groupId: string };
type Assignment = TopicPartitionName & { member: Member };
type Lag = Assignment & { committed: number; end: number; lag: number };

const GROUP = `${CLUSTER}/consumer-groups/{consumer_group_id}`;
const MEMBER = `${GROUP}/consumers/{consumer_id}`;
const OF_PARTITION = "{topic_name}/partitions/{partition_id}";

const identity = { consumer_group_id: text, consumer_id: text, instance_id: nullish(text), client_id: text };

function identityOf({ groupId, memberId, instanceId, clientId }: Member) {
  return { consumer_group_id: groupId, consumer_id: memberId, instance_id: instanceId, client_id: clientId };
}

const groups = resource(
  "KafkaConsumerGroup",
  {
    consumer_group_id: text,
    is_simple: flag,
    partition_assignor: text,
    state: text,
    type: text,
    is_mixed_consumer_group: flag,
    coordinator: link,
    consumers: link,
    lag_summary: link,
  },
  (group: GroupDescription, cluster) => {
    const at = cluster.child("consumer-group", group.groupId);
    return {
      at,
      consumer_group_id: group.groupId,
      is_simple: group.protocolType === "",
      partition_assignor: group.protocol,
      state: constantOf(group.state),
      type: constantOf(group.type),
      is_mixed_consumer_group: group.members.some(({ upgraded }) => upgraded === false),
      coordinator: cluster.child("broker", group.coordinator).link(),
      consumers: at.link("consumers"),
      lag_summary: at.link("lag-summary"),
    };
  },
);

const members = resource("KafkaConsumer", { ...identity, assignments: link }, (member: Member, cluster) => {
  const at = cluster.child("consumer-group", member.groupId).child("consumer", member.memberId);
  return { at, ...identityOf(member), assignments: at.link("assignments") };
});

const assignments = resource(
  "KafkaConsumerAssignment",
  { consumer_group_id: text, consumer_id: text, ...place, partition: link, lag: link },
  (assignment: Assignment, cluster) => {
    const { groupId, memberId } = assignment.member;
    const group = cluster.child("consumer-group", groupId);
    return {
      at: group.child("consumer", memberId).partition(assignment, "assignment"),
      consumer_group_id: groupId,
      consumer_id: memberId,
      ...placeOf(assignment),
      partition: cluster.partition(assignment).link(),
      lag: group.partition(assignment, "lag").link(),
    };
  },
);

const lags = resource(
  "KafkaConsumerLag",
  { ...identity, ...place, current_offset: integer, log_end_offset: integer, lag: integer },
  (lag: Lag, cluster) => ({
    at: cluster.child("consumer-group", lag.member.groupId).partition(lag, "lag"),
    ...identityOf(lag.member),
    ...placeOf(lag),
    current_offset: lag.committed,
    log_end_offset: lag.end,
    lag: lag.lag,
  }),
);

const summaries = resource(
  "KafkaConsumerGroupLagSummary",
  {
    consumer_group_id: text,
    max_lag_consumer_id: text,
    max_lag_instance_id: nullish(text),
    max_lag_client_id: text,
    max_lag_topic_name: text,
    max_lag_partition_id: integer,
    max_lag: integer,
    total_lag: integer,
    max_lag_consumer: link,
    max_lag_partition: link,
  },
  (all: Lag[], cluster) => {
    const { member, ...worst } = found(all[0], "Committed offsets of this group");
    const group = cluster.child("consumer-group", member.groupId);
    return {
      at: group.part("lag-summary"),
      consumer_group_id: member.groupId,
      max_lag_consumer_id: member.memberId,
      max_lag_instance_id: member.instanceId,
      max_lag_client_id: member.clientId,
      max_lag_topic_name: worst.topic,
      max_lag_partition_id: worst.partition,
      max_lag: worst.lag,
      total_lag: all.reduce((sum, { lag }) => sum + lag, 0),
      max_lag_consumer: group.child("consumer", member.memberId).link(),
      max_lag_partition: cluster.partition(worst).link(),
    };
  },
);

export const groupOperations = [
  groups.list({ path: `${CLUSTER}/consumer-groups`, summary: "List consumer groups" }, async ({ clients }) => {
    const all = await clients.admin.listGroups();
    const ofConsumers = all.filter(({ protocolType }) => protocolType === "consumer" || protocolType === "");
    return clients.admin.describeGroups(ofConsumers.map(({ groupId }) => groupId));
  }),
  groups.get({ path: GROUP, summary: "Get a consumer group" }, groupOf),
  members.list({ path: `${GROUP}/consumers`, summary: "List consumers" }, membersOf),
  members.get({ path: MEMBER, summary: "Get a consumer" }, memberOf),
  assignments.list({ path: `${MEMBER}/assignments`, summary: "List assignments" }, async (ctx) =>
    assignmentsOf(await memberOf(ctx)),
  ),
  assignments.get({ path: `${MEMBER}/assignments/${OF_PARTITION}`, summary: "Get an assignment" }, async (ctx) =>
    namedBy(ctx, assignmentsOf(await memberOf(ctx)), "Assignment"),
  ),
  lags.list({ path: `${GROUP}/lags`, summary: "List lags" }, lagsOf),
  lags.get({ path: `${GROUP}/lags/${OF_PARTITION}`, summary: "Get a lag" }, async (ctx) =>
    namedBy(ctx, await lagsOf(ctx), "Committed offset"),
  ),
  summaries.get({ path: `${GROUP}/lag-summary`, summary: "Get the lag summary" }, lagsOf),
];

async function groupOf({ clients, params }: RequestContext): Promise<GroupDescription> {
  const id = params.consumer_group_id!;
  const group = (await clients.admin.describeGroups([id])).find(({ state }) => state !== "Dead");
  return found(group, `Consumer group ${id}`, Code.NO_GROUP);
}

async function membersOf(ctx: RequestContext): Promise<Member[]> {
  const group = await groupOf(ctx);
  return group.members.map((member) => ({ groupId: group.groupId, ...member }));
}

async function memberOf(ctx: RequestContext): Promise<Member> {
  const member = (await membersOf(ctx)).find(({ memberId }) => memberId === ctx.params.consumer_id);
  return found(member, `Consumer ${ctx.params.consumer_id}`);
}

function assignmentsOf(member: Member): Assignment[] {
  return member.assignment.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition, member })),
  );
}

/**
 * The lag of all partitions that are assigned or have a committed offset, largest first. A partition without a consumer
 * has empty ids. A partition without a committed offset counts from its log start offset, as in the CLI and the
 * metrics.
 */
async function lagsOf(ctx: RequestContext): Promise<Lag[]> {
  const { admin } = ctx.clients;
  const groupId = ctx.params.consumer_group_id!;
  const assigned = (await membersOf(ctx)).flatMap(assignmentsOf);
  const owners = new Map(assigned.map((each) => [partitionName(each), each.member]));
  const none = { groupId, memberId: "", instanceId: null, clientId: "", host: "", assignment: [] };
  const committed = (await admin.committedOffsets(groupId)).filter(({ offset }) => offset >= 0);
  const offsets = new Map(committed.map((each) => [partitionName(each), each.offset]));
  const uncommitted = assigned.filter((each) => !offsets.has(partitionName(each)));
  const starts = await firstOffsetsWhereKnown(admin, uncommitted);
  const known = uncommitted.filter((each) => starts.has(partitionName(each)));
  const partitions = new Map([...committed, ...known].map((each) => [partitionName(each), each]));
  const ends = await admin.listOffsets([...partitions.values()], "latest");
  const all = [...partitions].map(([name, { topic, partition }]) => {
    const offset = offsets.get(name) ?? starts.get(name)!;
    const end = ends.get(name) ?? offset;
    return {
      topic,
      partition,
      member: owners.get(name) ?? none,
      committed: offsets.get(name) ?? -1,
      end,
      lag: Math.max(0, end - offset),
    };
  });
  return all.sort((a, b) => b.lag - a.lag);
}

function namedBy<T extends TopicPartitionName>(ctx: RequestContext, all: readonly T[], what: string): T {
  const name = partitionName({ topic: ctx.params.topic_name!, partition: numberIn(ctx, "partition_id") });
  const item = all.find((each) => partitionName(each) === name);
  return found(item, `${what} of ${name}`);
}
