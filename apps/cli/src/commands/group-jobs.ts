import type { JobPosition, QueuedJob } from "@moldau/client";
import { JOB_STATES } from "@moldau/extensions";
import { type Command, InvalidArgumentError, Option } from "commander";
import { examples, printable, type Session, showTime, table, wholeNumber } from "@moldau/admin-kit";
import { exactText } from "../records/exact-text";

const SHOWN_LENGTH_MAX = 60;

const idOf = ({ topic, partition, offset }: JobPosition) => `${topic}:${partition}:${offset}`;

function parseJob(text: string): JobPosition {
  const [, topic, partition, offset] = /^([^:]+):(\d+):(\d+)$/.exec(text) ?? [];
  if (topic === undefined)
    throw new InvalidArgumentError("Expected TOPIC:PARTITION:OFFSET, as moldau group jobs prints it.");
  return { topic, partition: Number(partition), offset: Number(offset) };
}

function fieldsOf(job: QueuedJob) {
  const { topic, partition, offset, state, deliveryCount, timestampMs, dueMs } = job;
  const { text: key, encoding: keyEncoding } = exactText(job.key);
  const { text: value, encoding: valueEncoding } = exactText(job.value);
  return { topic, partition, offset, state, deliveryCount, timestampMs, dueMs, key, keyEncoding, value, valueEncoding };
}

function shown(text: string | null, encoding: "utf8" | "hex"): string | undefined {
  if (text === null) return undefined;
  const whole = encoding === "hex" ? `0x${text}` : printable(text);
  return whole.length > SHOWN_LENGTH_MAX ? `${whole.slice(0, SHOWN_LENGTH_MAX)}…` : whole;
}

export function groupJobs(parent: Command, session: Session): void {
  parent
    .command("jobs")
    .description("list the waiting, delayed and running jobs of a share group")
    .argument("<group>", "id")
    .addOption(new Option("--state <state>", "only these jobs").choices(JOB_STATES))
    .option("--limit <n>", "the number of jobs", wholeNumber("--limit", 1), 100)
    .option("--after <job>", "continue a list after this job", parseJob)
    .addHelpText(
      "after",
      examples([["moldau group jobs emails --state delayed", "with the times at which they are due"]]),
    )
    .action(async (groupId: string, options: { state?: QueuedJob["state"]; limit: number; after?: JobPosition }) => {
      const jobs = await session.withAdmin((admin) => admin.listJobs(groupId, options));
      const data = jobs.map(fieldsOf);
      const rows = data.map((job) => [
        idOf(job),
        job.state,
        job.deliveryCount,
        showTime(job.timestampMs),
        job.dueMs === null ? undefined : showTime(job.dueMs),
        shown(job.key, job.keyEncoding),
        shown(job.value, job.valueEncoding),
      ]);
      const head = ["JOB", "STATE", "ATTEMPTS", "SENT", "DUE", "KEY", "VALUE"];
      await session.print({ data, text: () => (rows.length === 0 ? "no jobs" : table(head, rows)) });
      if (jobs.length === options.limit) await session.note(`for further jobs, add --after ${idOf(jobs.at(-1)!)}`);
    });

  for (const [name, method, description, done] of [
    ["cancel-job", "cancelJob", "finish a waiting or delayed job without running it", "is cancelled"],
    ["run-job", "runJobNow", "end the delay or the retry backoff of a job", "is due"],
  ] as const) {
    parent
      .command(name)
      .description(description)
      .argument("<group>", "id")
      .argument("<job>", "TOPIC:PARTITION:OFFSET", parseJob)
      .addHelpText(
        "after",
        examples([[`moldau group ${name} emails emails:0:17`, "exit status 1 if the job is running or finished"]]),
      )
      .action(async (groupId: string, job: JobPosition) => {
        const outcome = await session.withAdmin((admin) => admin[method](groupId, job));
        if (outcome !== "done") session.exitCode = 1;
        const text = () =>
          `job ${idOf(job)} ${outcome === "done" ? done : `is already ${outcome}, and was not changed`}`;
        await session.print({ data: { groupId, ...job, outcome }, text });
      });
  }
}
