// The commands that list, cancel and expedite the jobs of a queue. A queue is a share group, and a job is a record that the
// group has not finished. A job is named by its position, TOPIC:PARTITION:OFFSET, or by the id that its producer gave it.
import type { JobChanges, JobPosition, JobSelection, QueuedJob } from "@moldau/client";
import { JOB_STATES } from "@moldau/extensions";
import { type Command, InvalidArgumentError, Option } from "commander";
import {
  collect,
  examples,
  plural,
  printable,
  type Session,
  showTime,
  table,
  usageError,
  wholeNumber,
} from "@moldau/admin-kit";
import { exactText } from "../records/exact-text";

const SHOWN_LENGTH_MAX = 60;
const PROGRESS_JOBS = 20_000;

interface ListOptions {
  state?: QueuedJob["state"];
  id?: string[];
  limit: number;
  after?: JobPosition;
}

interface SelectionOptions {
  state?: "waiting" | "delayed" | "all";
  id?: string[];
  execute?: boolean;
}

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
  const fields = { topic, partition, offset, state, deliveryCount, timestampMs, dueMs };
  return { ...fields, key, keyEncoding, value, valueEncoding, jobId: job.jobId };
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
    .option("--id <id>", "only the jobs with this id; may be repeated", collect)
    .option("--limit <n>", "the number of jobs", wholeNumber("--limit", 1), 100)
    .option("--after <job>", "continue a list after this job", parseJob)
    .addHelpText(
      "after",
      examples([
        ["moldau group jobs emails --state delayed", "with the times at which they are due"],
        ["moldau group jobs emails --id order-17", "find a job by its id"],
      ]),
    )
    .action(async (groupId: string, { id: jobIds, state, limit, after }: ListOptions) => {
      const jobs = await session.withAdmin((admin) => admin.listJobs(groupId, { state, jobIds, limit, after }));
      const data = jobs.map(fieldsOf);
      const hasIds = data.some(({ jobId }) => jobId !== undefined);
      const rows = data.map((job) => [
        idOf(job),
        job.state,
        job.deliveryCount,
        showTime(job.timestampMs),
        job.dueMs === null ? undefined : showTime(job.dueMs),
        shown(job.key, job.keyEncoding),
        shown(job.value, job.valueEncoding),
        ...(hasIds ? [shown(job.jobId ?? null, "utf8")] : []),
      ]);
      const head = ["JOB", "STATE", "ATTEMPTS", "SENT", "DUE", "KEY", "VALUE", ...(hasIds ? ["ID"] : [])];
      await session.print({ data, text: () => (rows.length === 0 ? "no jobs" : table(head, rows)) });
      if (jobs.length === limit) await session.note(`for further jobs, add --after ${idOf(jobs.at(-1)!)}`);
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
  changeManyJobs(parent, session);
}

function changeManyJobs(parent: Command, session: Session): void {
  for (const { name, method, description, verb, done, states } of [
    {
      name: "cancel-jobs",
      method: "cancelJobs",
      description: "finish waiting or delayed jobs without running them",
      verb: "cancel",
      done: "cancelled",
      states: ["waiting", "delayed", "all"],
    },
    {
      name: "run-jobs",
      method: "runJobsNow",
      description: "end the delays and retry backoffs of jobs; moldau group redrive retries failed jobs",
      verb: "run",
      done: "made due",
      states: ["delayed"],
    },
  ] as const) {
    parent
      .command(name)
      .description(description)
      .argument("<group>", "id")
      .argument("[jobs...]", "TOPIC:PARTITION:OFFSET", (text, jobs: JobPosition[] = []) => [...jobs, parseJob(text)])
      .option("--id <id>", "the unfinished jobs with this id; may be repeated", collect)
      .addOption(new Option("--state <state>", "all of these jobs; only counts them without --execute").choices(states))
      .option("--execute", "change the jobs that --state selects")
      .addHelpText(
        "after",
        examples([
          [`moldau group ${name} emails --id order-17 --id order-18`, "exit status 1 if one is running or finished"],
          [`moldau group ${name} emails --state delayed --execute`, `${verb} all delayed jobs`],
        ]),
      )
      .action(async (groupId: string, positions: JobPosition[], { state, id = [], execute }: SelectionOptions) => {
        const named = [...positions, ...id.map((jobId) => ({ jobId }))];
        const hasOneSelection = (state !== undefined) !== named.length > 0;
        if (!hasOneSelection)
          throw usageError("select the jobs either with --state, or by TOPIC:PARTITION:OFFSET and --id");
        if (state !== undefined && !execute) {
          const jobs = await session.withAdmin((admin) => admin.countJobs(groupId, { state }));
          const text = () => `would ${verb} ${plural(jobs, "job")}; add --execute to do so`;
          return session.print({ data: { groupId, executed: false, jobs }, text });
        }
        const selection: JobSelection = state === undefined ? named : { state };
        const totals = await session.withAdmin((admin) =>
          admin[method](groupId, selection, { onProgress: progressOf(session, done) }),
        );
        if (state === undefined && totals.running + totals.finished > 0) session.exitCode = 1;
        await session.print({ data: { groupId, executed: true, ...totals }, text: () => totalsText(totals, done) });
      });
  }
}

function progressOf(session: Session, done: string): (totals: JobChanges) => void {
  let reported = 0;
  return (totals) => {
    if (totals.done < reported + PROGRESS_JOBS) return;
    reported = totals.done;
    void session.note(`${done} ${plural(totals.done, "job")} so far`);
  };
}

function totalsText({ done: changed, running, finished }: JobChanges, done: string): string {
  const unchanged = Object.entries({ running, "finished or unknown": finished }).filter(([, jobs]) => jobs > 0);
  const others = unchanged.map(([state, jobs]) => `${jobs} ${state}`).join(", ");
  return `${done} ${plural(changed, "job")}${others && `; not changed: ${others}`}`;
}
