/**
 * The phases of a mirror, which copies topics from a source cluster. While it is `mirroring`, the copies reject writes. While it
 * is `forwarding`, writes go to the source and return through the mirror. A promotion is a planned takeover, which holds writes
 * (`draining`) until the source's last records are copied. A failover takes the topics over at once, without the source.
 *
 * - mirroring <-> forwarding: cutover, and its cancellation.
 * - mirroring, forwarding -> draining: a promotion has passed its checks.
 * - draining -> the phase before it: the promotion is declined, or was for some of the topics.
 * - draining -> promoted: the source's last records are committed here.
 * - mirroring, forwarding, draining -> failed-over.
 * - promoted, failed-over -> mirroring: the cluster becomes a standby again.
 *
 * A takeover (a promotion or failover) makes the copied topics writable. It seals all of them in one entry of the metadata log,
 * so no node sees only some of them writable.
 */
import { KafkaError, type Uuid } from "@moldau/base";
import type { MirrorReview } from "@moldau/extensions";
import {
  groupsOfMirror,
  isFollowing,
  isPromoted,
  isReadOnly,
  type MetadataRecord,
  type Mirror,
  mirroredGroupRecord,
  mirrorRecord,
  mirrorReviewRecords,
  mirrorStopOf,
  mirrorStopRecord,
  type Promotion,
  type TopicOfMirror,
  topicsOfMirror,
} from "@moldau/metadata";
import type { ApiError } from "../decision";
import { type MirrorContext, type MirrorOutcome, outdated, rejected } from "./mirror-decision";
import { returnRecords, sealRecords } from "./mirrored-topics";
import { writerRecords } from "./standbys";

const REASONS_MAX = 12;
const REASON_LENGTH_MAX = 600;

function endedError({ name, phase }: Mirror): ApiError {
  return rejected(`Mirror ${name} has ended with a ${phase === "promoted" ? "promotion" : "failover"}.`);
}

function isPromoting({ promotion }: Mirror): boolean {
  return promotion?.state === "checking" || promotion?.state === "draining";
}

/** Ends a promotion in progress, and returns the mirror to the phase that it had before. */
function withPromotionDeclined(mirror: Mirror, reasons: readonly string[]): Mirror {
  if (!isPromoting(mirror)) return mirror;
  const shown = reasons.slice(0, REASONS_MAX).map((reason) => reason.slice(0, REASON_LENGTH_MAX));
  if (reasons.length > shown.length) shown.push(`There are ${reasons.length - shown.length} more reasons.`);
  const promotion = { ...mirror.promotion!, state: "declined" as const, reasons: shown };
  return { ...mirror, phase: promotion.from, promotion };
}

/** Returns the partitions whose copying has stopped. `resume` tries them again. */
function stoppedPartitions({ image }: MirrorContext, topics: readonly TopicOfMirror[]) {
  return topics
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
  if (kind === "resume" && mirror.isHandingBack) return [mirrorRecord(name, { ...mirror, isHandingBack: undefined })];
  if (!isFollowing(mirror)) return endedError(mirror);
  switch (kind) {
    case "pause":
      if (phase === "mirroring" && !isPromoting(mirror)) return [mirrorRecord(name, { ...mirror, isPaused: true })];
      return rejected(`A cut-over or promotion needs the mirror. Run moldau mirror cutover ${name} --cancel first.`);
    case "resume": {
      const retried = stoppedPartitions(context, topicsOfMirror(context.image, name)).map((partition) =>
        mirrorStopRecord(partition, undefined),
      );
      return [...retried, mirrorRecord(name, { ...mirror, isPaused: false })];
    }
    case "cutover":
      if ((isPromoting(mirror) ? mirror.promotion!.from : phase) === "forwarding") return [];
      if (isPromoting(mirror)) return rejected("A promotion is in progress.");
      if (mirror.isPaused) return rejected(`The mirror is paused. Run moldau mirror resume ${name} first.`);
      return [mirrorRecord(name, { ...mirror, phase: "forwarding", promotion: undefined })];
    case "cancel-cutover":
      return [
        mirrorRecord(name, { ...withPromotionDeclined(mirror, ["The cut-over was cancelled."]), phase: "mirroring" }),
      ];
  }
}

/**
 * Starts a promotion in the state `checking`. It continues with `drain` and then `takeOver`, unless `decline` ends it. A
 * repeated request changes nothing.
 */
export function promote(
  { newUuid }: MirrorContext,
  mirror: Mirror,
  { quietMs, isForced, topics }: Pick<Promotion, "quietMs" | "isForced" | "topics">,
): MirrorOutcome {
  const { name, phase } = mirror;
  if (phase === "failed-over") return endedError(mirror);
  if (isPromoting(mirror) && mirror.promotion!.topics?.join() !== topics?.join())
    return rejected("A promotion of other topics is in progress. Wait until it has ended.");
  if (phase === "promoted" || phase === "draining") return [];
  if (isPromoting(mirror) && mirror.promotion!.quietMs === quietMs && mirror.promotion!.isForced === isForced)
    return [];
  if (mirror.isPaused) return rejected(`The mirror is paused. Run moldau mirror resume ${name} first.`);
  const promotion: Promotion = {
    id: newUuid(),
    state: "checking",
    reasons: [],
    quietMs,
    isForced,
    topics,
    from: phase,
  };
  return [mirrorRecord(name, { ...mirror, promotion })];
}

export function drain(mirror: Mirror, promotionId: string): MirrorOutcome {
  const { promotion } = mirror;
  if (promotion?.id !== promotionId || promotion.state !== "checking") return outdated;
  return [mirrorRecord(mirror.name, { ...mirror, phase: "draining", promotion: { ...promotion, state: "draining" } })];
}

export function decline(mirror: Mirror, change: { promotionId: string; reasons: readonly string[] }): MirrorOutcome {
  if (mirror.promotion?.id !== change.promotionId || !isPromoting(mirror)) return outdated;
  return [mirrorRecord(mirror.name, withPromotionDeclined(mirror, change.reasons))];
}

function takeoverRecords(context: MirrorContext, topics: readonly TopicOfMirror[]): MetadataRecord[] {
  return [...topics.flatMap((each) => sealRecords(context, each)), ...writerRecords(context, topics)];
}

/** Completes a promotion that has drained the source. If it was for some of the topics, the mirror continues for the others. */
export function takeOver(
  context: MirrorContext,
  mirror: Mirror,
  { promotionId, pauseMs }: { promotionId: string; pauseMs: number },
): MirrorOutcome {
  const { name, promotion } = mirror;
  if (promotion?.id !== promotionId || promotion.state !== "draining") return outdated;
  const topics = topicsOfMirror(context.image, name).filter(
    ({ topic, mirrored }) => isReadOnly(mirrored) && isPromoted(mirror, topic.name),
  );
  if (stoppedPartitions(context, topics).length > 0 || topics.some(({ mirrored }) => mirrored.state === "saving")) {
    return rejected("A partition has stopped, or is not being copied yet.");
  }
  const done: Promotion = { ...promotion, state: "done", pauseMs };
  const next = promotion.topics ? { phase: promotion.from } : { phase: "promoted" as const, endedMs: context.nowMs };
  return [...takeoverRecords(context, topics), mirrorRecord(name, { ...mirror, ...next, promotion: done })];
}

/** Takes topics over without the source. With `topics`, the mirror continues for its other topics. */
export function failOver(
  context: MirrorContext,
  mirror: Mirror,
  { topics: names, awaitsReview }: { topics?: readonly string[]; awaitsReview?: boolean },
): MirrorOutcome {
  const { name } = mirror;
  if (mirror.phase === "promoted") return endedError(mirror);
  const all = topicsOfMirror(context.image, name);
  const unknown = names?.find((wanted) => !all.some(({ topic }) => topic.name === wanted));
  if (unknown !== undefined) return rejected(`Mirror ${name} has no topic ${unknown}.`, KafkaError.RESOURCE_NOT_FOUND);
  const seals = takeoverRecords(
    context,
    all.filter(({ topic, mirrored }) => isReadOnly(mirrored) && (names?.includes(topic.name) ?? true)),
  );
  if (names !== undefined || !isFollowing(mirror)) return seals;
  const before = withPromotionDeclined(mirror, ["A failover has ended the mirror."]);
  return [
    ...seals,
    mirrorRecord(name, { ...before, phase: "failed-over", isPaused: false, endedMs: context.nowMs, awaitsReview }),
  ];
}

/** Stores the review that a failover awaits: whether queries, streams applications and connectors agree with the topics. */
export function endReview({ image }: MirrorContext, mirror: Mirror, review: MirrorReview): MirrorOutcome {
  const { awaitsReview, ...reviewed } = mirror;
  return awaitsReview
    ? [...mirrorReviewRecords(image, mirror.name, review), mirrorRecord(mirror.name, reviewed)]
    : outdated;
}

/** The services whose state is in the mirror's topics stop, until `resume` or the return to standby. */
export function handBack(mirror: Mirror): MirrorOutcome {
  if (isFollowing(mirror)) return rejected(`Mirror ${mirror.name} has not taken its topics over.`);
  return mirror.isHandingBack ? [] : [mirrorRecord(mirror.name, { ...mirror, isHandingBack: true })];
}

/**
 * Makes the cluster a standby again. It freezes the topics and fences the groups in one entry, so that no application sees a
 * partial state.
 */
export function returnToStandby(
  context: MirrorContext,
  mirror: Mirror,
  topics: readonly { topicId: Uuid; sourceTopicId: Uuid }[],
): MirrorOutcome {
  const { image, nowMs } = context;
  const { name } = mirror;
  if (isFollowing(mirror)) return [];
  const all = topicsOfMirror(image, name);
  if (mirror.awaitsReview || all.some(({ mirrored }) => mirrored.state !== "owned"))
    return rejected("The takeover has not ended yet. Start all brokers, and try again.");
  const sourceIds = new Map(topics.map(({ topicId, sourceTopicId }) => [topicId, sourceTopicId]));
  const groups = [...groupsOfMirror(image, name)].map(([groupId, group]) =>
    mirroredGroupRecord(
      { name, groupId },
      { ...group, state: group.state === "local" ? "local" : "following", version: group.version + 1 },
    ),
  );
  return [
    ...all.flatMap((each) =>
      sourceIds.has(each.topic.id) ? returnRecords(context, each, sourceIds.get(each.topic.id)!) : [],
    ),
    ...groups,
    ...mirrorReviewRecords(image, name, undefined),
    mirrorRecord(name, {
      ...mirror,
      phase: "mirroring",
      endedMs: undefined,
      promotion: undefined,
      isHandingBack: undefined,
      returnedMs: nowMs,
    }),
  ];
}
