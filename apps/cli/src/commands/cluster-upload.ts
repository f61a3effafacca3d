// `moldau cluster upload` asks all leaders to upload their committed records to the bucket of tiered storage now, and waits for
// them. The request is an extension of DescribeLogDirs. It is repeated with the same id, and each response reports the
// progress.
import { randomUUID } from "node:crypto";
import { CliError, examples, type Session, wholeNumber } from "@moldau/admin-kit";
import type { Admin } from "@moldau/client";
import type { Command } from "commander";

const POLL_MS = 200;
/**
 * How long to keep polling when no upload is running. A transaction may end, or a failed request succeed, shortly after the
 * leaders' first attempt.
 */
const SETTLE_MS = 5_000;
const LISTED_MAX = 20;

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
  let data = await progressOf(admin, upload);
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
    data = await progressOf(admin, upload);
  }
  const { uploaded, unfinished } = data;
  if (uploaded + unfinished.length === 0)
    throw new CliError("no partition uploads to tiered storage; see moldau cluster storage");
  const lines = [
    `partitions that are complete in the bucket: ${uploaded} of ${uploaded + unfinished.length}`,
    ...unfinished.slice(0, LISTED_MAX).map(({ topic, partition, reason }) => `${topic}-${partition}: ${reason}`),
    ...(unfinished.length > LISTED_MAX ? ["--output json lists all partitions"] : []),
  ];
  await session.print({ data, text: () => lines.join("\n") });
  if (unfinished.length > 0) session.exitCode = 1;
}

async function progressOf(
  admin: Admin,
  request: { id: string; verify: boolean },
): Promise<{ uploaded: number; unfinished: Unfinished[] }> {
  const brokers = await admin.describeLogDirs(undefined, { upload: request });
  const replicas = brokers
    .flatMap(({ dirs }) => dirs.flatMap((dir) => dir.replicas))
    .filter(({ remote, upload }) => remote ?? upload);
  const reported = new Map(replicas.map((each) => [`${each.topic}-${each.partition}`, each]));
  const usesBucket = new Set(replicas.map(({ topic }) => topic));
  const topics = await admin.describeTopics((await admin.listTopics()).map(({ name }) => name));
  const unfinished: Unfinished[] = [];
  let uploaded = 0;
  for (const { name: topic, partitions } of topics) {
    for (const { partition, leader } of partitions) {
      const replica = reported.get(`${topic}-${partition}`);
      // Only a leader can tell whether a topic uses the bucket.
      if (!usesBucket.has(topic) && leader >= 0) continue;
      const { upload, remote } = replica ?? {};
      let reason = remote?.error ?? undefined;
      if (!upload) reason = "it has no leader";
      else if (upload.isRunning) reason ??= "the upload is still running";
      else if (upload.missingOffsets > 0)
        reason ??= `${upload.missingOffsets} offsets wait for an open transaction, or for replicas`;
      if (reason === undefined) uploaded++;
      else unfinished.push({ topic, partition, isRunning: upload?.isRunning ?? false, reason });
    }
  }
  return { uploaded, unfinished };
}
