/**
 * The phases of a mirror.
 *
 * - mirroring <-> forwarding: cutover, and its cancellation.
 * - mirroring, forwarding -> draining: a promotion has passed its checks.
 * - draining -> the phase before it: the promotion is declined.
 * - draining -> promoted: the source's last records are committed here.
 * - mirroring, forwarding, draining -> failed-over.
 *
 * The last two transitions seal all topics in the same entry, so no node sees only some of them writable.
 */
import { KafkaError } from "@moldau/base";
import {
  isFollowing,
  isReadOnly,
  type Mirror,
  mirrorRecord,
  mirrorStopOf,
  mirrorStopRecord,
  type Promotion,
  topicsOfMirror,
} from "@moldau/metadata";
import type { ApiError } from "../decision";
import { type MirrorContext, type MirrorOutcome, outdated, rejected } from "./mirror-decision";
import { sealRecord } from "./mirrored-topics";

const REASONS_MAX = 12;
const REASON_LENGTH_MAX = 600;

function hasEnded({ name, phase }: Mirror): ApiError {
  return rejected(`Mirror ${name} has ended with a ${phase === "promoted" ? "promotion" : "failover"}.`);
}

function isPromoting({ promotion }: Mirror): boolean {
  return promotion?.state === "checking" || promotion?.state === "draining";
}

function declined(mirror: Mirror, reasons: readonly string[]): Mirror {
  if (!isPromoting(mirror)) return mirror;
  const shown = reasons.slice(0, REASONS_MAX).map((reason) => reason.slice(0, REASON_LENGTH_MAX));
  if (reasons.length > shown.length) shown.push(`There are ${reasons.length - shown.length} more reasons.`);
  const promotion = { ...mirror.promotion!, state: "declined" as const, reasons: shown };
  return { ...mirror, phase: promotion.from, promotion };
}

function stoppedPartitions({ image }: MirrorContext, mirror: Mirror) {
  return topicsOfMirror(image, mirror.name)
    .filter(({ mirrored }) => isReadOnly(mirrored))
    .flatMap(({ topic }) => topic.partitions.map(({ partition }) => ({ topicId: topic.id, partition })))
    .filter((partition) => mirrorStopOf(image, partition) !== undefined);
}

export function changePhase(
  context: MirrorContext,
  mirror: Mirror,
  kind: "pause" | "resume" | "cutover" | "cancel-cutover",
): MirrorOutcome {
  const { name, phase } = mirror;
  if (!isFollowing(mirror)) return hasEnded(mirror);
  switch (kind) {
    case "pause":
      if (phase === "mirroring" && !isPromoting(mirror)) return [mirrorRecord(name, { ...mirror, isPaused: true })];
      return rejected(`A cut-over or promotion needs the mirror. Run moldau mirror cutover ${name} --cancel first.`);
    case "resume": {
      const retried = stoppedPartitions(context, mirror).map((partition) => mirrorStopRecord(partition, undefined));
      return [...retried, mirrorRecord(name, { ...mirror, isPaused: false })];
    }
    case "cutover":
      if ((isPromoting(mirror) ? mirror.promotion!.from : phase) === "forwarding") return [];
      if (isPromoting(mirror)) return rejected("A promotion is in progress.");
      if (mirror.isPaused) return rejected(`The mirror is paused. Run moldau mirror resume ${name} first.`);
      return [mirrorRecord(name, { ...mirror, phase: "forwarding", promotion: undefined })];
    case "cancel-cutover":
      return [mirrorRecord(name, { ...declined(mirror, ["The cut-over was cancelled."]), phase: "mirroring" })];
  }
}

export function promote(
  { newUuid }: MirrorContext,
  mirror: Mirror,
  { quietMs, isForced }: Pick<Promotion, "quietMs" | "isForced">,
): MirrorOutcome {
  const { name, phase } = mirror;
  if (phase === "failed-over") return hasEnded(mirror);
  if (phase === "promoted" || phase === "draining") return [];
  if (isPromoting(mirror) && mirror.promotion!.quietMs === quietMs && mirror.promotion!.isForced === isForced)
    return [];
  if (mirror.isPaused) return rejected(`The mirror is paused. Run moldau mirror resume ${name} first.`);
  const promotion: Promotion = { id: newUuid(), state: "checking", reasons: [], quietMs, isForced, from: phase };
  return [mirrorRecord(name, { ...mirror, promotion })];
}

export function drain(mirror: Mirror, promotionId: string): MirrorOutcome {
  const { promotion } = mirror;
  if (promotion?.id !== promotionId || promotion.state !== "checking") return outdated;
  return [mirrorRecord(mirror.name, { ...mirror, phase: "draining", promotion: { ...promotion, state: "draining" } })];
}

export function decline(mirror: Mirror, change: { promotionId: string; reasons: readonly string[] }): MirrorOutcome {
  if (mirror.promotion?.id !== change.promotionId || !isPromoting(mirror)) return outdated;
  return [mirrorRecord(mirror.name, declined(mirror, change.reasons))];
}

export function takeOver(
  context: MirrorContext,
  mirror: Mirror,
  { promotionId, pauseMs }: { promotionId: string; pauseMs: number },
): MirrorOutcome {
  const { name, promotion } = mirror;
  if (promotion?.id !== promotionId || promotion.state !== "draining") return outdated;
  const topics = topicsOfMirror(context.image, name).filter(({ mirrored }) => isReadOnly(mirrored));
  if (stoppedPartitions(context, mirror).length > 0 || topics.some(({ mirrored }) => mirrored.state === "saving")) {
    return rejected("A partition has stopped, or is not being copied yet.");
  }
  const done: Promotion = { ...promotion, state: "done", pauseMs };
  return [
    ...topics.map((each) => sealRecord(context, each)),
    mirrorRecord(name, { ...mirror, phase: "promoted", endedMs: context.nowMs, promotion: done }),
  ];
}

/** With `names`, the mirror continues for its other topics. */
export function failOver(context: MirrorContext, mirror: Mirror, names: readonly string[] | undefined): MirrorOutcome {
  const { name } = mirror;
  if (mirror.phase === "promoted") return hasEnded(mirror);
  const all = topicsOfMirror(context.image, name);
  const unknown = names?.find((wanted) => !all.some(({ topic }) => topic.name === wanted));
  if (unknown !== undefined) return rejected(`Mirror ${name} has no topic ${unknown}.`, KafkaError.RESOURCE_NOT_FOUND);
  const seals = all
    .filter(({ topic, mirrored }) => isReadOnly(mirrored) && (names?.includes(topic.name) ?? true))
    .map((each) => sealRecord(context, each));
  if (names !== undefined || !isFollowing(mirror)) return seals;
  const before = declined(mirror, ["A failover has ended the mirror."]);
  return [...seals, mirrorRecord(name, { ...before, phase: "failed-over", isPaused: false, endedMs: context.nowMs })];
}
