import type { GroupLag, QueueSummary, StreamsGroupLag } from "@moldau/inspect";
import type { Command } from "commander";
import { examples, plural, printable, type Session, showSeconds, showTime, wholeNumber } from "@moldau/admin-kit";
import { describeGroup } from "../groups/describe-group";
import { queueWords } from "../groups/queue-text";

type Lagging = GroupLag | StreamsGroupLag;

interface Options {
  interval: number;
  count?: number;
}

export function groupWatch(parent: Command, session: Session): void {
  parent
    .command("watch")
    .description("watch a group: print its state, members and lag at intervals, and every rebalance with its reason")
    .argument("<group>", "id")
    .option("--interval <seconds>", "seconds between lines", wholeNumber("--interval", 1), 2)
    .option("--count <n>", "exit after this many lines; default: run until interrupted", wholeNumber("--count", 1))
    .addHelpText(
      "after",
      examples([
        ["moldau group watch billing", "until Ctrl-C"],
        ["moldau group watch billing --output json | jq .lag", "one object per line"],
      ]),
    )
    .action((group: string, options: Options) => run(session, group, options));
}

async function run(session: Session, id: string, { interval, count = Infinity }: Options): Promise<void> {
  const { terminal } = session;
  const interrupted = terminal.interrupted();
  const stopped = AbortSignal.any([interrupted, terminal.output.gone]);
  await session.withAdmin(async (admin) => {
    let before: { group: Lagging; atMs: number } | undefined;
    for (let shown = 0; shown < count && !stopped.aborted; shown++) {
      if (shown > 0) await terminal.sleep(interval * 1000, stopped);
      if (stopped.aborted) return;
      const atMs = terminal.wallMs();
      const group = await describeGroup(admin, id, atMs);
      if (group.type === "share") {
        await terminal.output.write(queueLine(session, group, atMs));
        continue;
      }
      await terminal.output.write(linesOf(session, group, atMs, before));
      before = { group, atMs };
    }
  });
}

function queueLine(session: Session, queue: QueueSummary, atMs: number): string {
  const members = queue.members.length;
  if (session.settings().output === "table") {
    return `${[showTime(atMs), queue.state, plural(members, "member"), ...queueWords(queue)].join("  ")}\n`;
  }
  const { groupId, state, lag, waiting, running, delayed, oldestSeconds } = queue;
  const figures = { lag, waiting, running, delayed, failed: queue.deadLetters?.records ?? null, oldestSeconds };
  return `${JSON.stringify({ timeMs: atMs, groupId, state, members, ...figures })}\n`;
}

function linesOf(
  session: Session,
  group: Lagging,
  atMs: number,
  before: { group: Lagging; atMs: number } | undefined,
): string {
  const { output } = session.settings();
  const seconds = before === undefined ? 0 : (atMs - before.atMs) / 1000;
  const rate =
    before === undefined || seconds <= 0 ? null : (committedSum(group) - committedSum(before.group)) / seconds;
  if (output !== "table") {
    const { groupId, state, lag, lagSeconds } = group;
    const members = group.members.length;
    return `${JSON.stringify({ timeMs: atMs, groupId, state, members, lag, lagSeconds, readPerSecond: rate })}\n`;
  }
  const previousMs = before === undefined ? -Infinity : before.atMs;
  const rebalances = (group.type === "streams" ? [] : group.rebalances)
    .filter(({ startedAtMs, tookMs }) => tookMs !== null && startedAtMs + tookMs >= previousMs && before !== undefined)
    .map(({ generation, tookMs, reason }) => {
      const took = showSeconds((tookMs ?? 0) / 1000);
      return `${showTime(atMs)}  rebalanced to generation ${generation} in ${took}: ${printable(reason)}\n`;
    });
  const words = [
    showTime(atMs),
    group.state,
    plural(group.members.length, "member"),
    `lag ${group.lag ?? "-"}`,
    group.lagSeconds === null ? "-" : `${showSeconds(group.lagSeconds)} behind`,
    ...(rate === null ? [] : [`reads ${Math.round(rate)}/s`]),
  ];
  return `${rebalances.join("")}${words.join("  ")}\n`;
}

function committedSum({ partitions }: Lagging): number {
  return partitions.reduce((total, partition) => total + (partition.committed ?? 0), 0);
}
