// The text of `moldau mirror list` and `status`. A mirror copies topics and groups from another cluster, its source, with the
// same offsets. It has ended once this cluster owns the topics. A stopped partition needs an administrator, while other
// failures are retried.
import { fields, plural, printable, showSeconds, showTime, table } from "@moldau/admin-kit";
import { addTo } from "@moldau/base";
import type { MirroredGroupState, MirrorPhase, MirrorStatus } from "@moldau/extensions";
import {
  type CopiedShares,
  hasEnded,
  isBehind,
  isMirrored,
  partitionName,
  retriedFailuresOf,
  stoppedPartitionsOf,
} from "@moldau/inspect";
import { bytes } from "../terminal/progress";
import { rateLimitText } from "../byte-rates";
import { lagText, namesText, nextStep, notesText, paragraphs, phaseText, reviewText, secondsCell } from "./words";

export interface MirrorReport {
  mirror: MirrorStatus;
  shares: CopiedShares;
  /** Null if the lag is small, or not shrinking. */
  secondsLeft: number | null;
}

const PHASES: Record<MirrorPhase, string> = {
  mirroring: "the topics reject local writes",
  forwarding: "local writes go to the source",
  draining: "a promotion is holding writes",
  promoted: "this cluster owns the topics",
  "failed-over": "this cluster owns the topics",
};
const GROUP_STATES: Record<MirroredGroupState, string> = {
  following: "Groups at the source",
  moving: "Groups that are moving",
  moved: "Groups that have moved",
  local: "Groups of this cluster",
};

const percent = (share: number): string => `${Math.floor(100 * share)} %`;

export function listText(mirrors: readonly MirrorStatus[]): Promise<string> {
  return table(
    ["MIRROR", "SOURCE", "PHASE", "TOPICS", "LAG", "LAG RECORDS", "STOPPED"],
    mirrors.map((mirror) => [
      mirror.name,
      mirror.bootstrap.join(),
      phaseText(mirror),
      mirror.topics.length,
      hasEnded(mirror) ? undefined : secondsCell(mirror.lagSeconds),
      hasEnded(mirror) ? undefined : (mirror.lagRecords ?? undefined),
      stoppedPartitionsOf(mirror).length,
    ]),
  );
}

export async function statusText(report: MirrorReport, { partitions }: { partitions?: boolean }): Promise<string> {
  const { mirror } = report;
  const groups = Object.entries(GROUP_STATES).flatMap(([state, label]) => {
    const ids = mirror.groups.filter((group) => group.state === state).map(({ groupId }) => groupId);
    return ids.length === 0 ? [] : [[label, namesText(ids)] as const];
  });
  return paragraphs(
    fields(summaryOf(report)),
    mirror.topics.length > 0 && (await (partitions ? partitionsText(mirror) : topicsText(report))),
    groups.length > 0 && fields(groups),
    [...failureLines(mirror), notesText(mirror.notes)].filter(Boolean).join("\n"),
    reviewText(mirror),
    `Next: ${nextStep(mirror)}`,
  );
}

/** The line that `--watch` and `--wait` repeat. */
export function progressLine(report: MirrorReport): string {
  const { mirror } = report;
  const words = [mirror.name, phaseText(mirror), plural(mirror.topics.length, "topic")];
  if (!hasEnded(mirror)) words.push(`lag ${lagText(mirror)}`, `${bytes(mirror.bytesPerSecond)}/s`);
  const stopped = stoppedPartitionsOf(mirror).length;
  const ofSource = mirror.notes.find(({ kind, level }) => kind === "source" && level === "problem");
  const [partitionFailure] = retriedFailuresOf(mirror).keys();
  const failure = partitionFailure ?? (hasEnded(mirror) ? undefined : ofSource?.message);
  const remarks = [progressText(report), stopped > 0 && `${stopped} stopped`, failure && `retrying: ${failure}`];
  const pending = mirror.notes.filter(({ isPending, isEmpty }) => isPending ?? isEmpty).map(({ message }) => message);
  return printable([...words, ...remarks.filter(Boolean), ...pending].join("  "));
}

function progressText({ mirror, shares, secondsLeft }: MirrorReport): string {
  if (hasEnded(mirror) || !isBehind(mirror)) return "";
  const copied = shares.mirror !== null && `${percent(shares.mirror)} copied`;
  return [copied, secondsLeft !== null && `about ${showSeconds(Math.ceil(secondsLeft))} left`]
    .filter(Boolean)
    .join(", ");
}

function summaryOf(report: MirrorReport): [label: string, value: string][] {
  const { mirror } = report;
  const { options, promotion, endedMs } = mirror;
  const selection = (included: string[], excluded: string[]) =>
    (included.join(" ") || "none") + (excluded.length > 0 ? ` except ${excluded.join(" ")}` : "");
  const copies = [
    `topics ${selection(options.topics, options.excludedTopics)}`,
    `groups ${selection(options.groups, options.excludedGroups)}`,
    options.copiesAcls && "ACLs",
    options.schemaTopic !== null && `schemas in ${options.schemaTopic}`,
  ];
  const limit = options.bytesPerSecondMax === null ? "" : ` (limit ${rateLimitText(options.bytesPerSecondMax)})`;
  const whileCopying = (text: string) => (hasEnded(mirror) ? "" : text);
  const pairs: [string, string][] = [
    ["Mirror", mirror.isFailback ? `${mirror.name} (failback)` : mirror.name],
    ["Source", `${mirror.bootstrap.join()} (cluster ${mirror.sourceClusterId})`],
    ["Phase", `${phaseText(mirror)} (${PHASES[mirror.phase]})`],
    ["Since", endedMs === undefined ? "" : `${showTime(endedMs)} UTC`],
    ["Copies", whileCopying(copies.filter(Boolean).join("; "))],
    ["Lag", whileCopying(lagText(mirror))],
    ["Rate", whileCopying(`${bytes(mirror.bytesPerSecond)}/s${limit}`)],
    ["Progress", progressText(report)],
    [
      promotion?.state === "declined" ? "Last promotion" : "Promotion",
      whileCopying([promotion?.state, promotion?.reasons.join(" ")].filter(Boolean).join(": ")),
    ],
  ];
  return pairs.filter(([, value]) => value !== "");
}

function topicsText({ mirror, shares }: MirrorReport): Promise<string> {
  const hasShares = shares.topics.size > 0;
  return table(
    ["TOPIC", "STATE", "PARTITIONS", "LAG", "LAG RECORDS", ...(hasShares ? ["COPIED"] : [])],
    mirror.topics.map((topic) => {
      const stopped = isMirrored(topic) ? topic.partitions.filter(({ stop }) => stop).length : 0;
      const share = shares.topics.get(topic.name);
      return [
        topic.name,
        stopped > 0 ? `${topic.state}, ${stopped} stopped` : topic.state,
        topic.partitionCount,
        isMirrored(topic) ? secondsCell(topic.lagSeconds) : undefined,
        isMirrored(topic) ? (topic.lagRecords ?? undefined) : undefined,
        ...(hasShares ? [share === undefined ? undefined : percent(share)] : []),
      ];
    }),
  );
}

/** A partition that this cluster has taken over shows the figures of that moment. */
function partitionsText({ topics }: MirrorStatus): Promise<string> {
  return table(
    ["TOPIC", "PARTITION", "STATE", "COPIED TO", "SOURCE END", "LAG"],
    topics.flatMap((topic) =>
      topic.partitions.map((each) => {
        const { endOffset, sourceEndOffset, lagSeconds } = each.handover ?? each;
        const failure = each.stop ? "stopped" : each.problem && "retrying";
        const state = (isMirrored(topic) && failure) || topic.state;
        const offsets = [endOffset ?? undefined, sourceEndOffset ?? undefined];
        return [topic.name, each.partition, state, ...offsets, secondsCell(lagSeconds)];
      }),
    ),
  );
}

function failureLines(mirror: MirrorStatus): string[] {
  const stopped = new Map<string, string[]>();
  for (const stop of stoppedPartitionsOf(mirror)) {
    const cause = `(${stop.kind}): ${stop.message}`;
    addTo(stopped, cause, partitionName(stop));
  }
  return [
    ...[...stopped].map(([cause, names]) => `stopped: ${namesText(names)} ${cause}`),
    ...[...retriedFailuresOf(mirror)].map(([problem, names]) => `retrying: ${namesText(names)}: ${problem}`),
  ].map(printable);
}
