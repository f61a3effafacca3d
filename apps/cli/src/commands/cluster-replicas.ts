// `moldau cluster replicas`. If no replica of a partition is known to be complete, the controller keeps it offline and waits
// for absent replicas that may have more records (the awaited ones). This command compares the replicas' logs, can end that
// wait with an unclean election, and lists or acknowledges the records that were lost.
import { CliError, describeError, examples, type Session, table } from "@moldau/admin-kit";
import { countText, KafkaError } from "@moldau/base";
import type { ComparedPartition, ComparedReplica, ReplicaComparison, ReplicaSilence } from "@moldau/extensions";
import type { Admin } from "@moldau/client";
import { partitionName } from "@moldau/inspect";
import { type Command, Option } from "commander";
import { withTopic } from "../nearest";
import { bytes } from "../terminal/progress";

/** The reasons why a replica's log is not known. */
const SILENCES: Record<ReplicaSilence, string> = {
  down: "the broker is down",
  unregistered: "the broker is not registered",
  "no-response": "the broker has not responded",
  "disk-offline": "its log directory is offline",
};

export function clusterReplicas(parent: Command, session: Session): void {
  parent
    .command("replicas")
    .description("compare the logs of replicas, show what offline partitions wait for, and list lost records")
    .argument("[topic...]", "topics (default: the offline partitions of all topics)")
    .option("--stop-waiting", "elect the most complete running replicas; records that only others have are lost")
    .addOption(
      new Option("--acknowledge", "accept the loss of records, so that it is no longer reported").conflicts(
        "stopWaiting",
      ),
    )
    .addHelpText(
      "after",
      examples([
        ["moldau cluster replicas", "why partitions are offline"],
        ["moldau cluster replicas orders", "all replicas of a topic"],
        ["moldau cluster replicas --stop-waiting", "if the awaited brokers will not return"],
        ["moldau cluster replicas orders --acknowledge", "end the incident of a topic that has lost records"],
      ]),
    )
    .action((topics: string[], options: { stopWaiting?: boolean; acknowledge?: boolean }) =>
      session.withAdmin(async (admin) => {
        for (const topic of topics) await withTopic(admin, topic, () => admin.describeTopics([topic]));
        if (options.acknowledge) return acknowledge(session, admin, topics);
        const data = await admin.compareReplicas(topics);
        if (data === undefined) throw new CliError("the controller is Apache Kafka, which cannot compare replicas");
        await (options.stopWaiting ? elect(session, admin, topics) : session.print({ data, text: () => textOf(data) }));
      }),
    );
}

async function elect(session: Session, admin: Admin, topics: readonly string[]): Promise<void> {
  const wanted =
    topics.length === 0
      ? null
      : (await admin.describeTopics(topics)).flatMap(({ name: topic, partitions }) =>
          partitions.map(({ partition }) => ({ topic, partition })),
        );
  const data = (await admin.electLeaders("unclean", wanted))
    .filter(({ error }) => error?.code !== KafkaError.ELECTION_NOT_NEEDED)
    .map(({ topic, partition, error }) => ({ topic, partition, error: error && describeError(error) }));
  if (data.some(({ error }) => error !== null)) session.exitCode = 1;
  const lines = data.map(
    (each) => `${partitionName(each)}: ${each.error ?? "the most complete running replica leads"}`,
  );
  await session.print({ data, text: () => lines.join("\n") || "No partition is offline." });
}

async function acknowledge(session: Session, admin: Admin, topics: readonly string[]): Promise<void> {
  const data = await admin.acknowledgeLosses(topics);
  if (data === undefined) throw new CliError("the controller is Apache Kafka, which stores no losses");
  const lines = data.map(
    (each) => `${partitionName(each)}: acknowledged the loss of offsets ${each.from}-${each.to - 1}`,
  );
  await session.print({ data, text: () => lines.join("\n") || "No loss is open." });
}

function noteOfLoss({ isAborted, groups }: NonNullable<ReplicaComparison["losses"]>[number]): string {
  if (isAborted) return "a transaction was aborted, but may have been committed";
  const readers = groups === undefined ? "" : `; groups that had read the records: ${groups.join(", ")}`;
  return `the offsets are used again${readers}`;
}

async function textOf({ partitions, omitted, setAside, losses }: ReplicaComparison): Promise<string> {
  const columns = ["PARTITION", "BROKER", "STATE", "START", "COMMITTED", "END", "EPOCH", "SIZE", "NOTE"];
  const rows = partitions.flatMap((partition) => partition.replicas.map((replica) => rowOf(partition, replica)));
  const sections = [rows.length === 0 ? "No partition is offline." : await table(columns, rows)];
  if (omitted > 0) sections.push(`The table omits ${countText(omitted, "partition")}. Name topics to see others.`);
  if (partitions.some(({ awaited }) => awaited.length > 0)) {
    const canElect = partitions.some(({ mostComplete }) => mostComplete >= 0);
    sections.push(
      "The awaited replicas may have records that the others lack. Start their brokers, with a new disk if the old one is lost." +
        (canElect ? "\nTo continue without those records, repeat this command with --stop-waiting." : ""),
    );
  }
  if (partitions.some(({ emptied }) => emptied !== undefined)) {
    sections.push(
      "Brokers have started without their logs. Check that their data volumes are mounted at log.dirs, and restart them.\n" +
        "If the volumes are lost, repeat this command with --stop-waiting. The partitions then start again at offset 0, or continue from the bucket.",
    );
  }
  if (losses.length > 0) {
    const lost = losses.map((each) => [partitionName(each), `${each.from}-${each.to - 1}`, noteOfLoss(each)]);
    sections.push(
      "Records are lost:",
      await table(["PARTITION", "OFFSETS", "NOTE"], lost),
      "Produce them again if you can, and repeat this command with --acknowledge.",
    );
  }
  if (setAside.length > 0) {
    const files = setAside.map((each) => [
      partitionName(each),
      each.brokerId,
      `${each.from}-${each.to - 1}`,
      each.committedTo > each.from ? `${each.from}-${each.committedTo - 1}` : "not known",
      new Date(each.expiresMs).toISOString(),
      each.path,
    ]);
    sections.push(
      "Followers have set aside records that their leaders lack:",
      await table(["PARTITION", "BROKER", "OFFSETS", "COMMITTED", "KEPT UNTIL", "FILE"], files),
      "On the broker's machine, read a file with: moldau log dump --print-data-log --files FILE",
    );
  }
  return sections.join("\n\n");
}

function rowOf(partition: ComparedPartition, { brokerId, state, log }: ComparedReplica) {
  const head = [partitionName(partition), brokerId, state];
  if (typeof log === "string") {
    const note = `${partition.awaited.includes(brokerId) ? "awaited: " : ""}${SILENCES[log]}`;
    const unknownFigures = Array<undefined>(5);
    return [...head, ...unknownFigures, note];
  }
  const notes = [
    ...(partition.emptied?.includes(brokerId) ? ["its log is missing"] : []),
    ...(partition.mostComplete === brokerId ? ["most complete"] : []),
    ...(log.damagedOffsets > 0 ? [`${countText(log.damagedOffsets, "offset")} damaged`] : []),
  ];
  const epoch = log.lastEpoch < 0 ? undefined : log.lastEpoch;
  return [
    ...head,
    log.logStartOffset,
    log.highWatermark,
    log.logEndOffset,
    epoch,
    bytes(log.sizeBytes),
    notes.join(", "),
  ];
}
