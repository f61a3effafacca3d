// `moldau mirror list` and `status`. A mirror copies topics and groups from another cluster, its source, with the same offsets.
// The cluster reports only the present lag, so these commands take several samples to estimate the remaining time.
import { CliError, examples, plural, type Session, showTime } from "@moldau/admin-kit";
import type { MirrorStatus } from "@moldau/extensions";
import type { Admin } from "@moldau/client";
import {
  hasEnded,
  isBehind,
  type MirrorSample,
  readCopiedShares,
  secondsToCatchUp,
  SMALL_LAG_SECONDS,
  stoppedPartitionsOf,
} from "@moldau/inspect";
import { type Command, Option } from "commander";
import { describeMirror, withMirrorAdmin } from "../mirrors/requests";
import { listText, type MirrorReport, progressLine, statusText } from "../mirrors/status-text";
import { paragraphs } from "../mirrors/words";

interface Flags {
  partitions?: boolean;
  watch?: boolean;
  wait?: boolean;
}

const NO_MIRRORS = "this cluster has no mirrors; see moldau mirror create --help";
const WAIT_POLL_MS = 500;
/** The interval between two lines of `--watch`, and between the two samples of a single estimate. */
const SAMPLE_MS = 2_000;
/** The interval between two lines of progress. */
const REPORT_MS = 5_000;
/** An estimate uses the samples of this period. */
const ESTIMATE_MS = 30_000;

export function mirrorList(parent: Command, session: Session): void {
  parent
    .command("list")
    .description("list the mirrors with their phase and lag")
    .addHelpText("after", examples([["moldau mirror list", "one line for each mirror"]]))
    .action(async () => {
      const { mirrors } = await withMirrorAdmin(session, (admin) => admin.mirror({ action: "describe" }));
      await session.print({ data: mirrors, text: () => (mirrors.length === 0 ? NO_MIRRORS : listText(mirrors)) });
    });
}

export function mirrorStatus(parent: Command, session: Session): void {
  parent
    .command("status")
    .description("show the phase, lag, progress, stopped partitions and groups of mirrors, and the next step")
    .argument("[mirror]", "name; default: all mirrors")
    .option("--partitions", "list partitions with their offsets, instead of topics")
    .option("--wait", "show progress until the mirror has caught up; exit status 1 if it cannot")
    .addOption(
      new Option("--watch", "print a line every 2 seconds, until interrupted").conflicts(["wait", "partitions"]),
    )
    .addHelpText(
      "after",
      examples([
        ["moldau mirror status", "all mirrors"],
        ["moldau mirror status old --wait", "until the first copy is complete"],
        ["moldau mirror status old --watch --output json | jq .lagSeconds", "one object per line"],
      ]),
    )
    .action((name: string | undefined, flags: Flags) =>
      withMirrorAdmin(session, (admin) => {
        const samples = new Samples(session, admin, { name, includesPartitions: flags.partitions ?? false });
        if (flags.watch) return watch(session, samples);
        return flags.wait ? wait(session, samples, flags) : show(session, samples, flags);
      }),
    );
}

/** Describes mirrors, and remembers their recent lag for estimates. */
class Samples {
  private readonly recent = new Map<string, MirrorSample[]>();

  constructor(
    private readonly session: Session,
    private readonly admin: Admin,
    private readonly query: { name: string | undefined; includesPartitions: boolean },
  ) {}

  async take(): Promise<MirrorStatus[]> {
    const { name, includesPartitions } = this.query;
    const mirrors =
      name === undefined
        ? (await this.admin.mirror({ action: "describe", includesPartitions })).mirrors
        : [await describeMirror(this.admin, name, includesPartitions)];
    const atMs = this.session.terminal.wallMs();
    for (const { name, lagRecords, lagSeconds } of mirrors) {
      const kept = this.recent.get(name)?.filter((each) => each.atMs >= atMs - ESTIMATE_MS) ?? [];
      this.recent.set(name, lagRecords === null ? [] : [...kept, { mirror: { lagRecords, lagSeconds }, atMs }]);
    }
    return mirrors;
  }

  /**
   * A mirror has caught up if it has no lag, or if its lag has stayed small for a while. One small sample proves nothing, because
   * a copy that has just begun also has a small lag in seconds.
   */
  hasCaughtUp(mirror: MirrorStatus): boolean {
    if (hasEnded(mirror)) return true;
    const samples = this.recent.get(mirror.name)!;
    const small = samples.slice(
      samples.findLastIndex((each) => (each.mirror.lagSeconds ?? Infinity) > SMALL_LAG_SECONDS) + 1,
    );
    // An empty source counts as caught up only for the pattern `*`. Other patterns may name topics that are about to be created.
    const isEmpty = mirror.options.topics.includes("*") && mirror.notes.some((note) => note.isEmpty);
    if ((mirror.topics.length === 0 && !isEmpty) || small.length === 0) return false;
    if (mirror.topics.some(({ state }) => state === "saving")) return false;
    if (mirror.notes.some(({ isPending }) => isPending)) return false;
    return mirror.lagRecords === 0 || small.at(-1)!.atMs - small[0]!.atMs > 1000 * SMALL_LAG_SECONDS;
  }

  reportsOf(mirrors: readonly MirrorStatus[]): Promise<MirrorReport[]> {
    return Promise.all(
      mirrors.map(async (mirror) => {
        const samples = this.recent.get(mirror.name)!;
        const secondsLeft = isBehind(mirror) ? secondsToCatchUp(samples[0]!, samples.at(-1)!) : null;
        return { mirror, secondsLeft, shares: await readCopiedShares(this.admin, mirror) };
      }),
    );
  }
}

function dataOf({ mirror, shares, secondsLeft }: MirrorReport) {
  return { ...mirror, copiedShare: shares.mirror, secondsLeft };
}

function print(session: Session, reports: readonly MirrorReport[], flags: Flags): Promise<void> {
  return session.print({
    data: reports.map(dataOf),
    text: async () => paragraphs(...(await Promise.all(reports.map((each) => statusText(each, flags))))) || NO_MIRRORS,
  });
}

async function show(session: Session, samples: Samples, flags: Flags): Promise<void> {
  let mirrors = await samples.take();
  if (mirrors.some((mirror) => isBehind(mirror) && mirror.bytesPerSecond > 0)) {
    await session.terminal.sleep(SAMPLE_MS, session.terminal.interrupted());
    mirrors = await samples.take();
  }
  await print(session, await samples.reportsOf(mirrors), flags);
}

async function watch(session: Session, samples: Samples): Promise<void> {
  const { terminal } = session;
  const ended = AbortSignal.any([terminal.interrupted(), terminal.output.gone]);
  while (!ended.aborted) {
    const reports = await samples.reportsOf(await samples.take());
    if (reports.length === 0) throw new CliError(NO_MIRRORS);
    const timeMs = terminal.wallMs();
    for (const report of reports) {
      const line =
        session.settings().output === "table"
          ? `${showTime(timeMs)}  ${progressLine(report)}`
          : JSON.stringify({ timeMs, ...dataOf(report) });
      await terminal.output.write(`${line}\n`);
    }
    await terminal.sleep(SAMPLE_MS, ended);
  }
}

async function wait(session: Session, samples: Samples, flags: Flags): Promise<void> {
  const result = await follow(session, samples, session.terminal.interrupted());
  if (result === undefined) return void (session.exitCode = 130);
  await print(session, await samples.reportsOf(result.mirrors), flags);
  if (result.obstacle) throw new CliError(result.obstacle);
}

/**
 * Prints the progress until the mirror has caught up. Returns undefined if the user has interrupted it. @throws CliError if the
 * mirror cannot catch up
 */
export async function untilCaughtUp(
  session: Session,
  admin: Admin,
  { name, interrupted }: { name: string; interrupted: AbortSignal },
): Promise<MirrorStatus | undefined> {
  const result = await follow(session, new Samples(session, admin, { name, includesPartitions: false }), interrupted);
  if (result?.obstacle) throw new CliError(result.obstacle);
  return result?.mirrors[0];
}

async function follow({ terminal }: Session, samples: Samples, interrupted: AbortSignal) {
  // The first line of progress comes after SAMPLE_MS, when an estimate is possible.
  let reportedMs = terminal.wallMs() - REPORT_MS + SAMPLE_MS;
  while (!interrupted.aborted) {
    const mirrors = await samples.take();
    if (mirrors.length === 0) throw new CliError(NO_MIRRORS);
    const obstacle = mirrors.map(obstacleOf).find(Boolean);
    if (obstacle || mirrors.every((mirror) => samples.hasCaughtUp(mirror))) return { mirrors, obstacle };
    if (terminal.wallMs() - reportedMs >= REPORT_MS) {
      reportedMs = terminal.wallMs();
      for (const report of await samples.reportsOf(mirrors)) await terminal.notes.write(`${progressLine(report)}\n`);
    }
    await terminal.sleep(WAIT_POLL_MS, interrupted);
  }
  return undefined;
}

/** Why the mirror cannot catch up without an administrator. */
function obstacleOf(mirror: MirrorStatus): string | undefined {
  if (hasEnded(mirror)) return undefined;
  const stopped = stoppedPartitionsOf(mirror).length;
  const prefix = `mirror ${mirror.name} cannot catch up`;
  if (stopped > 0) return `${prefix}: it has ${plural(stopped, "stopped partition")}`;
  if (mirror.isPaused) return `${prefix}: it is paused`;
  const problem = mirror.notes.find(({ level, kind }) => level === "problem" && ["topic", "permission"].includes(kind));
  return problem && `${prefix}: ${problem.message}`;
}
