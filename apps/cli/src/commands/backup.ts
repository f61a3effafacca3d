import type { Command } from "commander";
import { examples, plural, type Session, table, wholeNumber } from "@moldau/admin-kit";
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
import { bytes } from "../terminal/progress";

export function backupCommands(program: Command, session: Session): void {
  const backup = program
    .command("backup")
    .description("copy topics, offsets and settings to a directory or an S3 store; list, verify and prune the copies")
    .addHelpText("after", examples([["moldau backup /mnt/backup", "more: moldau backup create --help"]]));
  for (const add of [create, list, verify, prune]) add(backup, session);
}

function create(parent: Command, session: Session): void {
  withStore(withSelection(parent.command("create", { isDefault: true })))
    .description("add a snapshot of the running cluster; copies only new records (the default)")
    .option("--full", "copy all records again")
    .addHelpText(
      "after",
      examples([
        ["moldau backup create /mnt/backup --exclude 'logs-*'", "all other topics"],
        ["moldau backup create /mnt/backup --encryption-key-file backup.key", "with the secrets of connectors"],
        ["moldau backup create s3://backups/prod --s3-region eu-west-1", "credentials from the environment"],
      ]),
    )
    .action(async (location: string, flags: StoreFlags & SelectionFlags & { full?: boolean }) => {
      const store = await storeOf(session, location, flags);
      await session.connect();
      const { backUp } = await import("@moldau/backup");
      const options = {
        client: await session.clientOptions(),
        full: flags.full,
        ...(await selectionOf(session, flags)),
      };
      const data = await watched(session, "backup", (watcher) => backUp(store, { ...options, ...watcher }));
      const copied = `copied ${plural(data.newRecords, "record")} (${bytes(data.newBytes)})`;
      await session.print({ data, text: () => `snapshot ${data.snapshot}: ${describeSnapshot(data)}; ${copied}` });
    });
}

function list(parent: Command, session: Session): void {
  withStore(parent.command("list"))
    .description("list the snapshots")
    .addHelpText("after", examples([["moldau backup list /mnt/backup", "needs no cluster"]]))
    .action(async (location: string, flags: StoreFlags) => {
      const { listSnapshots } = await import("@moldau/backup");
      const data = await listSnapshots(await storeOf(session, location, flags));
      const rows = data.snapshots.map((it) => [
        it.snapshot,
        it.time,
        it.topics,
        it.records,
        bytes(it.bytes),
        it.groups,
      ]);
      const head = ["SNAPSHOT", "TIME", "TOPICS", "RECORDS", "SIZE", "GROUPS"];
      const text = async (): Promise<string> =>
        (rows.length > 0 ? await table(head, rows) : `no snapshots in ${location}`) +
        (data.unfinished === null ? "" : `\nbackup ${data.unfinished} is unfinished, and cannot be restored`);
      await session.print({ data, text });
    });
}

function verify(parent: Command, session: Session): void {
  withStore(parent.command("verify"))
    .description("read every record of a snapshot and verify the checksums")
    .option("--snapshot <number>", "the snapshot to use; default: the newest", wholeNumber("--snapshot", 1))
    .addHelpText("after", examples([["moldau backup verify /mnt/backup", "exit status 1 if anything is damaged"]]))
    .action(async (location: string, { snapshot, ...flags }: StoreFlags & { snapshot?: number }) => {
      const { verifySnapshot } = await import("@moldau/backup");
      const store = await storeOf(session, location, flags);
      const data = await watched(session, "verification", (watcher) => verifySnapshot(store, { snapshot, ...watcher }));
      const problems = data.damaged.map(({ path, problem }) => `\n  ${path} ${problem}`).join("");
      const verdict = problems
        ? `damaged; moldau backup --full creates one that does not need these files:${problems}`
        : `whole: ${describeSnapshot(data)}`;
      await session.print({ data, text: () => `snapshot ${data.snapshot} of ${data.time} is ${verdict}` });
      if (problems) session.exitCode = 1;
    });
}

function prune(parent: Command, session: Session): void {
  withStore(parent.command("prune"))
    .description("delete old snapshots, and the files that no other snapshot needs")
    .requiredOption("--keep <count>", "number of newest snapshots to keep", wholeNumber("--keep", 1))
    .option("--dry-run", "only show how much would be deleted")
    .addHelpText("after", examples([["moldau backup prune /mnt/backup --keep 14", "two weeks of nightly backups"]]))
    .action(async (location: string, { keep, dryRun, ...flags }: StoreFlags & { keep: number; dryRun?: boolean }) => {
      const { pruneSnapshots } = await import("@moldau/backup");
      const data = await pruneSnapshots(await storeOf(session, location, flags), { keep, dryRun });
      const what = `${plural(data.snapshots, "snapshot")} and ${plural(data.files, "file")} (${bytes(data.bytes)})`;
      await session.print({ data, text: () => `${dryRun ? "would delete" : "deleted"} ${what}` });
    });
}
