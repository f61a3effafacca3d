// `moldau cluster upload` asks all leaders to upload their committed records to the bucket of tiered storage now, and waits for
// them. The request is an extension of DescribeLogDirs. It is repeated with the same id, and each response reports the
// progress.
import { randomUUID } from "node:crypto";
import { CliError, examples, type Session, wholeNumber } from "@moldau/admin-kit";
import { isTrue, readCleanupPolicy } from "@moldau/base";
import type { Admin } from "@moldau/client";
import type { Command } from "commander";

const POLL_MS = 200;
/**
 * How long to keep polling when no upload is running. A transaction may end, or a failed request succeed, shortly after the
 * leaders' first attempt.
 */
const SETTLE_MS = 5_000;
const LISTED_MAX = 20;
/** The `ConfigSource` of a value that is set on the topic. */
const TOPIC_SOURCE = 1;

interface Options {
  verify?: boolean;
  wait: number;
}

interface Unfinished {
  topic: string;
  partition: number;
  isRunning: boolean;
  reason: string;
}

export function clusterUpload(parent: Command, session: Session): void {
  parent
    .command("upload")
    .description(
      "upload all committed records that the bucket of tiered storage lacks; exits with status 1 if some remain",
    )
    .option("--verify", "also read the remote segments that the brokers still have, and replace corrupt ones")
    .option("--wait <seconds>", "wait up to this long for the uploads", wholeNumber("--wait", 1), 600)
    .addHelpText(
      "after",
      examples([
        ["moldau cluster upload", "before you stop a cluster and delete its disks"],
        ["moldau cluster upload --verify", "after moldau bucket verify has found corrupt objects"],
      ]),
    )
    .action((options: Options) => session.withAdmin((admin) => run(session, admin, options)));
}

async function run(session: Session, admin: Admin, { verify = false, wait }: Options): Promise<void> {
  const { terminal } = session;
  const interrupted = terminal.interrupted();
  const upload = { id: randomUUID(), verify };
  const deadlineMs = terminal.nowMs() + wait * 1000;
  const optsOut = new Map<string, boolean>();
  let data = await progressOf(admin, upload, optsOut);
  let lastRunningMs = terminal.nowMs();
  let reportedCount = 0;
  while (data.unfinished.length > 0) {
    if (data.unfinished.some(({ isRunning }) => isRunning)) lastRunningMs = terminal.nowMs();
    if (interrupted.aborted || terminal.nowMs() >= Math.min(deadlineMs, lastRunningMs + SETTLE_MS)) break;
    if (data.unfinished.length !== reportedCount) {
      reportedCount = data.unfinished.length;
      await session.note(`partitions left: ${reportedCount}`);
    }
    await terminal.sleep(POLL_MS, interrupted);
    data = await progressOf(admin, upload, optsOut);
  }
  const { uploaded, unfinished, omitted } = data;
  if (uploaded + unfinished.length === 0)
    throw new CliError("no partition uploads to tiered storage; see moldau cluster storage");
  const lines = [
    `partitions that are complete in the bucket: ${uploaded} of ${uploaded + unfinished.length}`,
    ...unfinished.slice(0, LISTED_MAX).map(({ topic, partition, reason }) => `${topic}-${partition}: ${reason}`),
    ...(unfinished.length > LISTED_MAX ? ["--output json lists all partitions"] : []),
    ...(omitted.length > 0 ? [`topics whose settings turn their uploads off: ${omitted.join(", ")}`] : []),
  ];
  await session.print({ data, text: () => lines.join("\n") });
  if (unfinished.length > 0) session.exitCode = 1;
}

/** `optsOut` remembers between the polls whether a topic's settings keep it out of the bucket. */
async function progressOf(
  admin: Admin,
  request: { id: string; verify: boolean },
  optsOut: Map<string, boolean>,
): Promise<{ uploaded: number; unfinished: Unfinished[]; omitted: string[] }> {
  const brokers = await admin.describeLogDirs(undefined, { upload: request });
  const replicas = brokers
    .flatMap(({ dirs }) => dirs.flatMap((dir) => dir.replicas))
    .filter(({ remote, upload }) => remote ?? upload);
  const reported = new Map(replicas.map((each) => [`${each.topic}-${each.partition}`, each]));
  const usesBucket = new Set(replicas.map(({ topic }) => topic));
  const topics = await admin.describeTopics((await admin.listTopics()).map(({ name }) => name));
  if (replicas.length === 0 && topics.every(({ partitions }) => partitions.every(({ leader }) => leader >= 0)))
    return { uploaded: 0, unfinished: [], omitted: [] };
  const unknown = topics.flatMap(({ name, internal }) => (internal || optsOut.has(name) ? [] : name));
  const isDisabled = await admin.topicConfigValues(unknown, "remote.log.copy.disable");
  for (const name of unknown)
    optsOut.set(name, isTrue(isDisabled.get(name)) || (!usesBucket.has(name) && (await declinesBucket(admin, name))));
  const omitted = topics.flatMap(({ name }) => (optsOut.get(name) ? name : []));
  const unfinished: Unfinished[] = [];
  let uploaded = 0;
  for (const { name: topic, internal, partitions } of topics) {
    if (optsOut.get(topic)) continue;
    for (const { partition, leader } of partitions) {
      const replica = reported.get(`${topic}-${partition}`);
      // A restore does not need all internal topics.
      if (internal && !usesBucket.has(topic) && leader >= 0) continue;
      const { upload, remote } = replica ?? {};
      let reason = remote?.error ?? undefined;
      if (!upload) reason = leader < 0 ? "it has no leader" : "its leader does not upload it";
      else if (upload.isRunning) reason ??= "the upload is still running";
      else if (upload.missingOffsets > 0)
        reason ??= `${upload.missingOffsets} offsets wait for an open transaction, or for replicas`;
      if (reason === undefined) uploaded++;
      else unfinished.push({ topic, partition, isRunning: upload?.isRunning ?? false, reason });
    }
  }
  return { uploaded, unfinished, omitted };
}

/** Whether the topic itself sets remote.storage.enable=false, which does not apply to a compacted one. */
async function declinesBucket(admin: Admin, name: string): Promise<boolean> {
  const entries = await admin.describeConfigs({ type: "topic", name });
  const [enable, policy] = ["remote.storage.enable", "cleanup.policy"].map((key) =>
    entries.find((each) => each.name === key),
  );
  return (
    enable?.source === TOPIC_SOURCE && !isTrue(enable.value ?? undefined) && !readCleanupPolicy(policy?.value).compacts
  );
}
