import type { Command } from "commander";
import { collect, examples, parseConfigs, type Session, wholeNumber } from "@moldau/admin-kit";
import {
  describeSnapshot,
  type SelectionFlags,
  selectionOf,
  type StoreFlags,
  storeOf,
  watched,
  withSelection,
  withStore,
} from "../backups/backup-options";

interface Flags extends StoreFlags, SelectionFlags {
  snapshot?: number;
  prefix?: string;
  replicationFactor?: number;
  config?: string[];
  ignoreSchemaIds?: boolean;
  dryRun?: boolean;
}

export function restoreCommand(program: Command, session: Session): void {
  withStore(withSelection(program.command("restore")))
    .description("restore a backup into a cluster and verify it; never appends to existing topics")
    .option("--snapshot <number>", "the snapshot to use; default: the newest", wholeNumber("--snapshot", 1))
    .option("--prefix <text>", "prefix for the names of restored topics and groups")
    .option(
      "--replication-factor <n>",
      "replication factor to use instead of each topic's saved value",
      wholeNumber("--replication-factor", 1),
    )
    .option("--config <key=value>", "configuration for all topics; key= drops a saved value; may be repeated", collect)
    .option("--ignore-schema-ids", "restore records even if the cluster's registry does not have their schemas")
    .option("--dry-run", "only check whether the restore is possible")
    .addHelpText(
      "after",
      examples([
        ["moldau restore /mnt/backup", "everything, into a new cluster"],
        [
          "moldau restore /mnt/backup --topic orders --prefix old.",
          "one topic and its groups, alongside the live ones",
        ],
        ["moldau restore /mnt/backup --snapshot 3 --config retention.ms=-1", "keep records regardless of their age"],
      ]),
    )
    .action((location: string, flags: Flags) => run(session, location, flags));
}

async function run(session: Session, location: string, flags: Flags): Promise<void> {
  const { snapshot, prefix, replicationFactor, ignoreSchemaIds, dryRun } = flags;
  const configs = parseConfigs(flags.config ?? []);
  const store = await storeOf(session, location, flags);
  await session.connect();
  const { rebuildsText, restore } = await import("@moldau/backup");
  const client = await session.clientOptions();
  const options = {
    client,
    snapshot,
    prefix,
    replicationFactor,
    configs,
    ignoreSchemaIds,
    dryRun,
    ...(await selectionOf(session, flags)),
  };
  const data = await watched(session, "restore", (watcher) => restore(store, { ...options, ...watcher }));
  const done = dryRun ? "would restore" : "restored and verified";
  await session.print({
    data,
    text: () =>
      [
        `${done} snapshot ${data.snapshot} of ${data.time}: ${describeSnapshot(data)}`,
        ...data.notes,
        rebuildsText(data.rebuilds),
      ]
        .join("\n")
        .trimEnd(),
  });
}
