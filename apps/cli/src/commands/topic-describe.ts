import type { Admin } from "@moldau/client";
import {
  endOffsetsWhereKnown,
  firstOffsetsWhereKnown,
  logDirsOf,
  partitionName,
  partitionStorageOf,
} from "@moldau/inspect";
import type { Command } from "commander";
import { examples, fields, plural, type Session, table } from "@moldau/admin-kit";
import { STORAGE_COLUMNS, storageCells } from "../cluster/storage-text";
import { withTopic } from "../nearest";

export function topicDescribe(parent: Command, session: Session): void {
  parent
    .command("describe")
    .description("show partitions, replicas, offsets and configuration")
    .argument("<topic...>", "names")
    .option("--all-configs", "include default values")
    .addHelpText(
      "after",
      examples([
        ["moldau topic describe orders", "replicas and offsets of each partition"],
        ["moldau topic describe orders --all-configs", "with every configuration key"],
      ]),
    )
    .action((topics: string[], options: { allConfigs?: boolean }) => run(session, topics, options));
}

type Described = Awaited<ReturnType<typeof describe>>;

async function run(session: Session, topics: string[], options: { allConfigs?: boolean }): Promise<void> {
  const described = await session.withAdmin(async (admin) => {
    const all: Described[] = [];
    for (const name of topics) all.push(await describe(admin, name, options.allConfigs ?? false));
    return all;
  });
  await session.print({
    data: described,
    text: async () => (await Promise.all(described.map(textOf))).join("\n\n"),
  });
}

async function describe(admin: Admin, name: string, allConfigs: boolean) {
  const [topic] = await withTopic(admin, name, () => admin.describeTopics([name]));
  if (!topic) throw new Error(`the cluster did not describe topic ${name}`);
  // Offsets can be listed only for partitions that have a leader.
  const led = topic.partitions.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic: name, partition }));
  const [first, end, configs] = await Promise.all([
    firstOffsetsWhereKnown(admin, led),
    endOffsetsWhereKnown(admin, led),
    admin.describeConfigs({ type: "topic", name }),
  ]);
  const isTiered = configs.some(({ name, value }) => name === "remote.storage.enable" && value === "true");
  const storage = await storageByPartition(admin, name, isTiered ? topic.partitions.map(({ leader }) => leader) : []);
  const { withoutAddingReplicas } = await import("@moldau/client");
  const [settled] = await withoutAddingReplicas(admin, [topic]);
  return {
    name,
    topicId: topic.topicId,
    internal: topic.internal,
    replicationFactor: Math.max(0, ...settled!.partitions.map(({ replicas }) => replicas.length)),
    configs: configs
      .filter((entry) => allConfigs || isSetOnTopic(entry))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ name, value, isDefault }) => ({ name, value, isDefault })),
    partitions: [...topic.partitions]
      .sort((a, b) => a.partition - b.partition)
      .map((partition) => ({
        ...partition,
        firstOffset: first.get(partitionName({ topic: name, partition: partition.partition })) ?? null,
        endOffset: end.get(partitionName({ topic: name, partition: partition.partition })) ?? null,
        tieredStorage: storage.get(partition.partition),
      })),
  };
}

async function storageByPartition(admin: Admin, name: string, leaders: readonly number[]) {
  const asked = [...new Set(leaders)].filter((leader) => leader >= 0);
  const all = partitionStorageOf((await Promise.all(asked.map((leader) => logDirsOf(admin, leader)))).flat());
  return new Map(
    all.flatMap(({ topic, partition, leader: _, ...figures }) =>
      topic === name ? [[partition, figures] as const] : [],
    ),
  );
}

/** ConfigSource DYNAMIC_TOPIC_CONFIG of DescribeConfigs: set on this topic, not inherited from a broker. */
function isSetOnTopic(entry: { source: number }): boolean {
  return entry.source === 1;
}

async function textOf(topic: Described): Promise<string> {
  const head: [string, string][] = [
    ["Topic", topic.internal ? `${topic.name} (internal)` : topic.name],
    ["Id", topic.topicId],
    ["Partitions", `${topic.partitions.length}, ${plural(topic.replicationFactor, "replica")} each`],
  ];
  const configs = topic.configs.map(({ name, value }): [string, string] => [`  ${name}`, value ?? "(not shown)"]);
  const storageColumns = topic.partitions.some(({ tieredStorage }) => tieredStorage) ? STORAGE_COLUMNS : [];
  const rows = topic.partitions.map((partition) => [
    partition.partition,
    partition.leader < 0 ? "none" : String(partition.leader),
    partition.replicas.join(","),
    partition.isr.join(",") || "none",
    partition.firstOffset ?? undefined,
    partition.endOffset ?? undefined,
    ...(partition.tieredStorage ? storageCells(partition.tieredStorage) : storageColumns.map(() => undefined)),
  ]);
  return [
    fields(head),
    ...(configs.length > 0 ? [`Configs:\n${fields(configs)}`] : []),
    "",
    await table(["PARTITION", "LEADER", "REPLICAS", "IN SYNC", "FIRST OFFSET", "END OFFSET", ...storageColumns], rows),
  ].join("\n");
}
