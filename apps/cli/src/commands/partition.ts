import { KafkaError } from "@moldau/base";
import { partitionName } from "@moldau/inspect";
import type { Command } from "commander";
import {
  CliError,
  describeError,
  examples,
  parsePartitions,
  type Session,
  table,
  usageError,
  wholeNumber,
} from "@moldau/admin-kit";
import { withTopic } from "../nearest";
import { bytes } from "../terminal/progress";
import { drainingBrokers, readClusterLoad } from "../rebalance/cluster-load";
import { reassignTopics } from "./topic-reassign";

export function partitionCommands(parent: Command, session: Session): void {
  listCommand(parent, session);
  parent
    .command("set-replication")
    .description("set the number of replicas of topics")
    .argument("<n>", "number of replicas", wholeNumber("the number of replicas", 1))
    .argument("[topic...]", "topics; omit them with --all")
    .option("--all", "all topics, including internal ones")
    .option("--brokers <ids>", "brokers to use (default: all)")
    .option("--dry-run", "show the plan, change nothing")
    .option("--wait", "show progress until done; the cluster continues if interrupted")
    .addHelpText(
      "after",
      examples([
        ["moldau partition set-replication 3 orders --wait", "three replicas of each partition"],
        ["moldau partition set-replication 3 --all --brokers 1,2,3", "after adding brokers"],
      ]),
    )
    .action((replicationFactor: number, topics: string[], options: ReplicationOptions) =>
      setReplication(session, replicationFactor, topics, options),
    );
  electCommand(parent, session);
}

interface ReplicationOptions {
  all?: boolean;
  brokers?: string;
  dryRun?: boolean;
  wait?: boolean;
}

async function setReplication(
  session: Session,
  replicationFactor: number,
  named: string[],
  { all, ...options }: ReplicationOptions,
): Promise<void> {
  const hasNames = named.length > 0;
  if ((all ?? false) === hasNames) throw usageError("name topics, or use --all");
  const { topics, brokerIds, draining } = await session.withAdmin(async (admin) => ({
    topics: all ? (await admin.listTopics()).map(({ name }) => name) : named,
    // Include brokers without replicas: new ones are a common reason to add replicas.
    brokerIds: (await readClusterLoad(admin)).brokers.map(({ nodeId }) => nodeId),
    draining: await drainingBrokers(admin),
  }));
  if (topics.length === 0) throw new CliError("there are no topics");
  await reassignTopics(session, topics, {
    ...options,
    brokers: options.brokers ?? brokerIds.filter((id) => !draining.includes(id)).join(","),
    replicationFactor,
  });
}

function listCommand(parent: Command, session: Session): void {
  parent
    .command("list")
    .description("list partitions with their leaders, replicas and sizes")
    .argument("[topic...]", "topics (default: all)")
    .addHelpText("after", examples([["moldau partition list orders --output json", "for scripts"]]))
    .action(async (topics: string[]) => {
      const data = await session.withAdmin(async (admin) => {
        const described = async () => admin.describeTopics(topics.length > 0 ? topics : undefined);
        const [found, logDirs] = await Promise.all([
          topics[0] === undefined ? described() : withTopic(admin, topics[0], described),
          admin.describeLogDirs(),
        ]);
        const sizes = new Map<string, number>();
        for (const replica of logDirs.flatMap(({ dirs }) => dirs.flatMap(({ replicas }) => replicas))) {
          const name = partitionName(replica);
          sizes.set(name, Math.max(sizes.get(name) ?? 0, replica.bytes));
        }
        return found.flatMap(({ name: topic, partitions }) =>
          partitions.map(({ partition, leader, replicas, isr }) => ({
            topic,
            partition,
            leader,
            replicas,
            isr,
            bytes: sizes.get(partitionName({ topic, partition })) ?? 0,
          })),
        );
      });
      await session.print({
        data,
        text: () =>
          table(
            ["PARTITION", "LEADER", "REPLICAS", "IN SYNC", "SIZE"],
            data.map((each) => [
              partitionName(each),
              each.leader < 0 ? undefined : each.leader,
              each.replicas.join(","),
              each.isr.join(","),
              bytes(each.bytes),
            ]),
          ),
      });
    });
}

function electCommand(parent: Command, session: Session): void {
  parent
    .command("elect")
    .description("elect leaders: the preferred replica, or with --unclean any live replica, which may lose records")
    .argument("[topic...]", "topics (default: all)")
    .option("-p, --partitions <list>", "only these partitions of one topic, such as 0,3")
    .option("--unclean", "also elect replicas that are not in sync")
    .addHelpText("after", examples([["moldau partition elect", "move leadership back to the preferred replicas"]]))
    .action(async (topics: string[], options: { partitions?: string; unclean?: boolean }) => {
      if (options.unclean && topics.length === 0) throw usageError("--unclean may lose records: name the topics");
      if (options.partitions !== undefined && topics.length !== 1)
        throw usageError("--partitions requires exactly one topic");
      const outcomes = await session.withAdmin(async (admin) => {
        const only = options.partitions === undefined ? undefined : parsePartitions([options.partitions]);
        const wanted =
          topics.length === 0
            ? null
            : (await withTopic(admin, topics[0]!, () => admin.describeTopics(topics))).flatMap(({ name, partitions }) =>
                partitions
                  .filter(({ partition }) => only?.includes(partition) ?? true)
                  .map(({ partition }) => ({ topic: name, partition })),
              );
        return admin.electLeaders(options.unclean ? "unclean" : "preferred", wanted);
      });
      const data = outcomes
        .filter(({ error }) => error?.code !== KafkaError.ELECTION_NOT_NEEDED)
        .map(({ topic, partition, error }) => ({
          topic,
          partition,
          error: error === null ? null : describeError(error),
        }));
      if (data.some(({ error }) => error !== null)) session.exitCode = 1;
      await session.print({
        data,
        text: () =>
          data.length === 0
            ? "every partition is led by its preferred replica"
            : data.map((each) => `${partitionName(each)}: ${each.error ?? "elected"}`).join("\n"),
      });
    });
}
