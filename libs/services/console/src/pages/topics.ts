import { readCleanupPolicy } from "@moldau/base";
import { type Admin, type TopicDescription, withoutAddingReplicas } from "@moldau/client";
import { splitList } from "@moldau/config";
import { ownerTitle, type Topic, type TopicLoad, type TopicRow } from "@moldau/console-api";
import { endOffsetsWhereKnown, firstOffsetsWhereKnown, partitionName } from "@moldau/inspect";
import { validateInput } from "@moldau/services-kit";
import { stringEnum, Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { flag, topicInput } from "../input";
import { ownersOf } from "../pipeline/stages";
import { pageOf, type Readers } from "./page";

type Loads = ReadonlyMap<string, TopicLoad> | undefined;
const idle: TopicLoad = { recordsIn: 0, bytesIn: 0, bytesOut: 0, sizeBytes: 0 };

const topicsInput = Type.Object({
  sort: Type.Optional(stringEnum(["name", "partitions", "sizeBytes", "bytesIn", "bytesOut"])),
  internal: flag,
});

export const topicReads: Readers<"topics" | "topic" | "partitions"> = {
  async topics(input, ctx) {
    const { sort = "bytesIn", internal } = validateInput(topicsInput, input);
    const [all, loads, owners] = await Promise.all([
      ctx.admin.describeTopics(),
      loadsFor(ctx),
      ownersOf(ctx, "internalTopics"),
    ]);
    const topics = all.filter(({ name }) => internal === "true" || !(name.startsWith("_") || owners.has(name)));
    const loadOf = ({ name }: TopicDescription) => loads?.get(name) ?? idle;
    // `describeTopics` has already sorted the topics by name.
    if (sort === "partitions") topics.sort((a, b) => b.partitions.length - a.partitions.length);
    else if (sort !== "name")
      topics.sort((a, b) => loadOf(b)[sort] - loadOf(a)[sort] || loadOf(b).sizeBytes - loadOf(a).sizeBytes);
    const page = pageOf(input, topics, ({ name, partitions }) => {
      const { offline, underReplicated } = replicationOf(partitions);
      const owner = owners.get(name);
      return [
        name,
        offline > 0 ? `${offline} offline` : underReplicated > 0 && `${underReplicated} under-replicated`,
        owner && ownerTitle(owner),
      ];
    });
    const rows = await rowsOf(ctx, page.rows, loads);
    return { ...page, rows: rows.map((row) => ({ ...row, owner: owners.get(row.name) })) };
  },

  async topic(input, ctx) {
    const [topic, loads] = await Promise.all([ctx.topic(validateInput(topicInput, input).topic), loadsFor(ctx)]);
    const [[row], { topics }] = await Promise.all([
      rowsOf(ctx, [topic], loads),
      ctx.admin.authorizedOperations([topic.name]),
    ]);
    const operations = topics.get(topic.name) ?? [];
    // A request without the permission would add a denial to the audit log at each refresh.
    const policy = operations.includes("describe-configs") ? await policyOf(ctx.admin, topic.name) : null;
    return { ...row!, operations, policy };
  },

  async partitions(input, ctx) {
    const topic = await ctx.topic(validateInput(topicInput, input).topic);
    const page = pageOf(input, topic.partitions, ({ partition, leader, replicas, isr }) => [
      partition,
      leader < 0 && "none",
      ...replicas.map((id) => !isr.includes(id) && `${id} out of sync`),
    ]);
    const boundsOf = await readBounds(ctx.admin, [{ ...topic, partitions: page.rows }]);
    return {
      ...page,
      rows: page.rows.map(({ partition, leader, replicas, isr }) => ({
        partition,
        leader,
        replicas,
        isr,
        ...boundsOf(topic.name, partition),
      })),
    };
  },
};

async function policyOf(admin: Admin, name: string): Promise<Topic["policy"]> {
  const entries = await admin.describeConfigs({ type: "topic", name });
  const valueOf = (key: string) => entries.find((entry) => entry.name === key)?.value ?? "";
  const { compacts, deletes } = readCleanupPolicy(valueOf("cleanup.policy"));
  return {
    cleanup: splitList(valueOf("cleanup.policy")),
    compacts,
    deletes,
    retentionMs: valueOf("retention.ms"),
    retentionBytes: valueOf("retention.bytes"),
  };
}

async function loadsFor(ctx: UserContext): Promise<Loads> {
  return (await ctx.reportsIfAllowed())?.topicLoads();
}

async function rowsOf(ctx: UserContext, topics: readonly TopicDescription[], loads: Loads): Promise<TopicRow[]> {
  const boundsOf = await readBounds(ctx.admin, topics);
  const remoteLogs = await (await ctx.reportsIfAllowed())?.remoteLogs();
  return (await withoutAddingReplicas(ctx.admin, topics)).map(({ name, partitions }) => ({
    name,
    partitions: partitions.length,
    replicas: partitions[0]?.replicas.length ?? 0,
    ...replicationOf(partitions),
    records: partitions.reduce<number | null>((sum, { partition }) => {
      const { start, end } = boundsOf(name, partition);
      return sum === null || start === null || end === null ? null : sum + end - start;
    }, 0),
    load: loads === undefined ? null : (loads.get(name) ?? idle),
    remote: remoteLogs?.get(name) ?? null,
  }));
}

function replicationOf(partitions: TopicDescription["partitions"]): Pick<TopicRow, "offline" | "underReplicated"> {
  return {
    offline: partitions.filter(({ leader }) => leader < 0).length,
    underReplicated: partitions.filter(({ isr, replicas }) => isr.length < replicas.length).length,
  };
}

/** Partitions without a leader are left out of the request, because the page would wait for them. */
async function readBounds(admin: Admin, topics: readonly TopicDescription[]) {
  const led = topics.flatMap(({ name, partitions }) =>
    partitions.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic: name, partition })),
  );
  const [starts, ends] = await Promise.all([firstOffsetsWhereKnown(admin, led), endOffsetsWhereKnown(admin, led)]);
  return (topic: string, partition: number) => {
    const name = partitionName({ topic, partition });
    return { start: starts.get(name) ?? null, end: ends.get(name) ?? null };
  };
}
