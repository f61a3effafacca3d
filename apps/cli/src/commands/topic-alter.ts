import type { Command } from "commander";
import { CliError, collect, examples, parseConfigs, type Session, usageError, wholeNumber } from "@moldau/admin-kit";
import { withConfigKeys, withTopic } from "../nearest";

interface Options {
  partitions?: number;
  config?: string[];
  deleteConfig?: string[];
}

export function topicAlter(parent: Command, session: Session): void {
  parent
    .command("alter")
    .description("add partitions, change configurations")
    .argument("<topic>", "name")
    .option(
      "-p, --partitions <n>",
      "new number of partitions; it can only be increased",
      wholeNumber("--partitions", 1),
    )
    .option("-c, --config <key=value>", "set a configuration; may be repeated", collect)
    .option("--delete-config <key>", "remove a configuration, so that the default applies; may be repeated", collect)
    .addHelpText(
      "after",
      examples([
        ["moldau topic alter orders --partitions 12", "afterwards, keys map to different partitions"],
        ["moldau topic alter orders --config retention.ms=86400000", "keep records for a day"],
        ["moldau topic alter orders --delete-config retention.ms", "use the cluster's default again"],
      ]),
    )
    .action((topic: string, options: Options) => run(session, topic, options));
}

async function run(session: Session, name: string, options: Options): Promise<void> {
  const set = parseConfigs(options.config ?? []);
  const deleted = options.deleteConfig ?? [];
  const both = deleted.find((key) => key in set);
  if (both !== undefined) throw usageError(`${both} is both set and deleted; choose one`);
  const changes: Record<string, string | null> = { ...set };
  for (const key of deleted) changes[key] = null;
  const keys = Object.keys(changes);
  if (options.partitions === undefined && keys.length === 0) {
    throw usageError("nothing to change; use --partitions, --config or --delete-config");
  }
  const partitions = options.partitions;
  await session.withAdmin((admin) =>
    withTopic(admin, name, async () => {
      // Check first: for a missing topic Kafka would report another error.
      const [topic] = await admin.describeTopics([name]);
      const partitionCount = topic?.partitions.length ?? 0;
      if (partitions !== undefined && partitions < partitionCount) {
        throw new CliError(`topic ${name} has ${partitionCount} partitions, and the number can only be increased`);
      }
      if (keys.length > 0) await withConfigKeys(keys, () => admin.alterConfigs({ type: "topic", name }, changes));
      if (partitions !== undefined && partitions > partitionCount) await admin.createPartitions(name, partitions);
    }),
  );
  const changeTexts = [
    ...(partitions === undefined ? [] : [`partitions=${partitions}`]),
    ...Object.entries(changes).map(([key, value]) => (value === null ? `${key} deleted` : `${key}=${value}`)),
  ];
  await session.print({
    data: {
      name,
      ...(partitions === undefined ? {} : { partitions }),
      ...(keys.length === 0 ? {} : { configs: changes }),
    },
    text: () => `altered topic ${name}: ${changeTexts.join(", ")}`,
  });
}
