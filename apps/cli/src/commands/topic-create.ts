import { KafkaError } from "@moldau/base";
import type { Command } from "commander";
import {
  collect,
  examples,
  hasCode,
  parseAssignments,
  parseConfigs,
  type Session,
  usageError,
  wholeNumber,
} from "@moldau/admin-kit";
import { withConfigKeys } from "../nearest";

interface Options {
  partitions?: number;
  replicationFactor?: number;
  assign?: string;
  config?: string[];
  ifNotExists?: boolean;
  dryRun?: boolean;
}

export function topicCreate(parent: Command, session: Session): void {
  parent
    .command("create")
    .description("create topics")
    .argument("<topic...>", "names")
    .option(
      "-p, --partitions <n>",
      "number of partitions; default: the cluster's num.partitions",
      wholeNumber("--partitions", 1),
    )
    .option(
      "-r, --replication-factor <n>",
      "replicas of each partition; default: the cluster's default.replication.factor",
      wholeNumber("--replication-factor", 1),
    )
    .option("--assign <ids;ids;…>", "explicit replicas: broker ids of partition 0, of partition 1, …")
    .option("-c, --config <key=value>", "a topic configuration; may be repeated", collect)
    .option("--if-not-exists", "succeed if the topic exists")
    .option("--dry-run", "validate only, create nothing")
    .addHelpText(
      "after",
      examples([
        ["moldau topic create orders --partitions 6", "six partitions"],
        ["moldau topic create state -p 3 -r 3 -c cleanup.policy=compact", "keeps the last record of each key"],
        ["moldau topic create audit --assign '1,2;2,3'", "partition 0 on brokers 1 and 2, partition 1 on 2 and 3"],
      ]),
    )
    .action((topics: string[], options: Options) => run(session, topics, options));
}

async function run(session: Session, topics: readonly string[], options: Options): Promise<void> {
  const assignments = options.assign === undefined ? undefined : parseAssignments(options.assign);
  if (assignments && (options.partitions !== undefined || options.replicationFactor !== undefined)) {
    throw usageError("--assign determines the numbers of partitions and replicas; omit the other two options");
  }
  const configs = parseConfigs(options.config ?? []);
  const results: { name: string; created: boolean }[] = [];
  const existing = new Set<string>();
  await session.withAdmin(async (admin) => {
    for (const name of topics) {
      try {
        await withConfigKeys(Object.keys(configs), () =>
          admin.createTopic({
            name,
            partitions: options.partitions,
            replicationFactor: options.replicationFactor,
            assignments,
            configs,
            validateOnly: options.dryRun,
          }),
        );
        results.push({ name, created: !options.dryRun });
      } catch (error) {
        if (!options.ifNotExists || !hasCode(error, KafkaError.TOPIC_ALREADY_EXISTS)) throw error;
        existing.add(name);
        results.push({ name, created: false });
      }
    }
  });
  await session.print({
    data: results,
    text: () =>
      results
        .map(({ name, created }) => {
          if (created) return `created topic ${name}`;
          return existing.has(name) ? `topic ${name} exists` : `topic ${name} could be created`;
        })
        .join("\n"),
  });
}
