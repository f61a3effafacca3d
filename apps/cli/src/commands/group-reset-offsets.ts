import { compareText, decodeFile } from "@moldau/base";
import type { Admin } from "@moldau/client";
import {
  applyReset,
  effectText,
  type GroupOffsets,
  NothingToShift,
  offsetsOfGroup,
  planReset,
  resetEffect,
  type ResetPlan,
  type ResetTarget,
  type TopicPartition,
} from "@moldau/inspect";
import type { Command } from "commander";
import {
  CliError,
  collect,
  examples,
  parseDatetime,
  parseDuration,
  plural,
  type Session,
  table,
  usageError,
  wholeNumber,
} from "@moldau/admin-kit";
import { withTopic } from "../nearest";
import { formatOffsetsFile, parseOffsetsFile } from "../groups/offsets-file";
import { parseTopicScope } from "../groups/topic-scope";

interface Options {
  topic?: string[];
  allTopics?: boolean;
  toEarliest?: boolean;
  toLatest?: boolean;
  toCurrent?: boolean;
  toOffset?: number;
  shiftBy?: number;
  toDatetime?: string;
  byDuration?: string;
  fromFile?: string;
  dryRun?: boolean;
  execute?: boolean;
  export?: boolean;
  share?: boolean;
}

export function groupResetOffsets(parent: Command, session: Session): void {
  parent
    .command("reset-offsets")
    .description("change the offsets of a group without members; only shows the changes unless --execute is given")
    .argument("<group>", "group id; the group is created if it does not exist")
    .option("--topic <topic>", "a topic, or TOPIC:0,2 for some of its partitions; may be repeated", collect)
    .option("--all-topics", "all topics with committed offsets")
    .option("--to-earliest", "to the first record")
    .option("--to-latest", "to the end, so that only new records are read")
    .option("--to-current", "to the current committed offsets; use with --export to save them")
    .option("--to-offset <n>", "to this offset", wholeNumber("--to-offset", 0))
    .option("--shift-by <n>", "forward by n records, or back with -n", integer)
    .option(
      "--to-datetime <time>",
      "to the first record at or after this time: 2026-11-21T09:30:00 (UTC), or with a time zone",
    )
    .option("--by-duration <span>", "to the first record of the last 90s, 15m, 2h, 7d, P1DT2H")
    .option("--from-file <path>", "to the offsets in a file with topic,partition,offset lines; - is standard input")
    .option("--share", "create a share group instead of a consumer group, if the group does not exist")
    .option("--dry-run", "only show the changes (the default)")
    .option("--execute", "change the offsets")
    .option("--export", "print the new offsets in the format of --from-file, change nothing")
    .addHelpText(
      "after",
      examples([
        ["moldau group reset-offsets billing --topic orders --to-earliest", "show what would change"],
        ["moldau group reset-offsets billing --topic orders --to-earliest --execute", "read everything again"],
        ["moldau group reset-offsets billing --all-topics --by-duration 2h --execute", "read the last two hours again"],
        [
          "moldau group reset-offsets billing --topic orders:0 --shift-by 1 --execute",
          "skip a record that cannot be processed",
        ],
        ["moldau group reset-offsets billing --all-topics --to-current --export > saved.csv", "save the offsets"],
        ["moldau group reset-offsets billing --from-file saved.csv --execute", "restore them"],
      ]),
    )
    .action((group: string, options: Options) => run(session, group, options));
}

function integer(text: string): number {
  if (!/^[+-]?\d{1,15}$/.test(text)) throw usageError(`--shift-by ${text} is not a whole number`);
  return Number(text);
}

async function run(session: Session, groupId: string, options: Options): Promise<void> {
  if (options.execute && (options.dryRun || options.export)) {
    throw usageError("--execute cannot be combined with --dry-run or --export");
  }
  const target = await targetOf(session, groupId, options);
  checkScope(options, target);
  if (target.kind === "time" && target.timestampMs > session.terminal.wallMs()) {
    const warning = "that time is in the future, so a partition without a later record is reset to its end";
    await session.terminal.notes.write(`warning: ${warning}\n`);
  }
  const execute = options.execute === true;
  const { resets, jobs, jobsText } = await session.withAdmin(async (admin) => {
    const group = await offsetsOfGroup(admin, groupId, options.share === true);
    if (execute) requireNoMembers(groupId, group);
    const plan = await planOf(admin, { groupId, committed: await group.read() }, options, target);
    // The change of an offset shows what a consumer group reads again, but not which jobs of a queue run again.
    const jobs = group.isShare && !options.export ? await resetEffect(admin, group, plan) : undefined;
    if (execute) await applyReset(group, plan);
    const jobsText = jobs ? `the group ${execute ? "will" : "would"} ${effectText(jobs, group)}\n` : "";
    return { resets: plan.offsets, jobs, jobsText };
  });
  if (options.export) {
    const offsets = resets.map(({ topic, partition, after }) => ({ topic, partition, offset: after }));
    await session.terminal.output.write(formatOffsetsFile(offsets));
    return;
  }
  await session.print({
    data: { groupId, executed: execute, offsets: resets, ...(jobs && { jobs }) },
    text: async () => {
      const rows = resets.map(({ topic, partition, before, after, clamped }) => [
        topic,
        partition,
        before ?? undefined,
        after,
        before === null ? undefined : after - before,
        clamped ? "limited to the partition's range" : "",
      ]);
      const head = ["TOPIC", "PARTITION", "BEFORE", "AFTER", "CHANGE", ""];
      const what = `${plural(resets.length, "offset")} of group ${groupId}`;
      return `${await table(head, rows)}\n\n${jobsText}${execute ? `reset ${what}` : `would reset ${what}; add --execute to apply the change`}`;
    },
  });
}

async function targetOf(session: Session, groupId: string, options: Options): Promise<ResetTarget> {
  const targets: (ResetTarget | undefined)[] = [
    options.toEarliest ? { kind: "earliest" } : undefined,
    options.toLatest ? { kind: "latest" } : undefined,
    options.toCurrent ? { kind: "current" } : undefined,
    options.toOffset === undefined ? undefined : { kind: "offset", offset: options.toOffset },
    options.shiftBy === undefined ? undefined : { kind: "shift", by: options.shiftBy },
    options.toDatetime === undefined
      ? undefined
      : { kind: "time", timestampMs: parseDatetime("--to-datetime", options.toDatetime) },
    options.byDuration === undefined
      ? undefined
      : { kind: "time", timestampMs: session.terminal.wallMs() - parseDuration("--by-duration", options.byDuration) },
    options.fromFile === undefined
      ? undefined
      : { kind: "file", offsets: parseOffsetsFile(options.fromFile, await read(session, options.fromFile), groupId) },
  ];
  const [target, ...others] = targets.filter((each) => each !== undefined);
  if (target === undefined || others.length > 0) {
    throw usageError(
      "name a target: one of --to-earliest, --to-latest, --to-current, --to-offset, --shift-by, --to-datetime, --by-duration, --from-file",
    );
  }
  return target;
}

async function read({ terminal }: Session, path: string): Promise<string> {
  if (path !== "-") {
    return terminal.readFile(path).catch((error: Error) => {
      throw new CliError(`--from-file ${path}: ${error.message}`);
    });
  }
  const chunks: Uint8Array[] = [];
  for await (const chunk of terminal.input.chunks()) chunks.push(chunk);
  return decodeFile(Buffer.concat(chunks));
}

function checkScope({ topic, allTopics }: Options, target: ResetTarget): void {
  const named = topic !== undefined;
  if (named && allTopics) throw usageError("--topic cannot be combined with --all-topics");
  if (target.kind !== "file" && !named && !allTopics) throw usageError("name topics with --topic, or use --all-topics");
}

/** Rejects a group with members. They would not notice the change, and would overwrite it with their next commit. */
function requireNoMembers(groupId: string, group: GroupOffsets): void {
  if (group.state === "Dead" || group.state === "Empty") return;
  throw new CliError(
    `group ${groupId} is ${group.state} with ${plural(group.members, "member")}: stop them first; see moldau group describe ${groupId}`,
  );
}

async function planOf(
  admin: Admin,
  { groupId, committed }: { groupId: string; committed: readonly (TopicPartition & { offset: number })[] },
  options: Options,
  target: ResetTarget,
): Promise<ResetPlan> {
  const partitions = await scopeOf(admin, options, target, committed);
  if (partitions.length === 0)
    throw new CliError(`group ${groupId} has no committed offsets; name topics with --topic`);
  return planReset(admin, target, { partitions, committed }).catch((error: unknown) => {
    throw error instanceof NothingToShift ? usageError(`${error.message}; use --to-earliest or --to-latest`) : error;
  });
}

async function scopeOf(
  admin: Admin,
  { topic: texts }: Options,
  target: ResetTarget,
  committed: readonly TopicPartition[],
): Promise<TopicPartition[]> {
  const scope: TopicPartition[] = [];
  if (texts === undefined) scope.push(...(target.kind === "file" ? target.offsets : committed));
  for (const { topic, partitions } of (texts ?? []).map(parseTopicScope)) {
    const [described] = await withTopic(admin, topic, () => admin.describeTopics([topic]));
    const count = described?.partitions.length ?? 0;
    const missing = partitions?.find((partition) => partition >= count);
    if (missing !== undefined)
      throw new CliError(`topic ${topic} has ${plural(count, "partition")} and no partition ${missing}`);
    for (const partition of partitions ?? Array.from({ length: count }, (_, i) => i)) scope.push({ topic, partition });
  }
  return scope
    .map(({ topic, partition }) => ({ topic, partition }))
    .sort((a, b) => compareText(a.topic, b.topic) || a.partition - b.partition);
}
