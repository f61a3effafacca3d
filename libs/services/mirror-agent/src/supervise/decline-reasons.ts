// A promotion makes this cluster the owner of mirrored topics, and is declined if it could lose records. These functions return
// the reasons as sentences for the operator, each with its remedy.
import { durationText } from "@moldau/base";
import { isRunBy, WORKLOAD_TITLES } from "@moldau/extensions";
import { isPromoted, type MetadataImage, mirrorStopOf, topicsOfMirror } from "@moldau/metadata";
import { type LeaderReport, type Obstacle, selectsTopic } from "@moldau/mirror";
import { within } from "@moldau/timers";
import { listed } from "@moldau/problems";
import { isActiveState } from "../groups/group-calls";
import { followingTopics, nameOf, partitionsOf } from "../mirrored-partitions";
import type { Session } from "../session";
import type { Source } from "../source/source";

/** A partition that is not ready for the promotion, with its local leader's report. */
export interface Hindered {
  readonly partition: string;
  readonly obstacle: Obstacle;
  readonly report: LeaderReport;
}

const LOOKUP_MS = 2_000;

/** Why a mirror has topics that cannot catch up. */
export function stopReasons(
  image: MetadataImage,
  name: string,
  isChosen: (topic: string) => boolean = () => true,
): string[] {
  return followingTopics(image, name).flatMap(({ topic, mirrored }) => {
    if (!isChosen(topic.name)) return [];
    if (mirrored.state === "saving") return [`The failback is still saving the records of ${topic.name}.`];
    const stopped = partitionsOf(topic).find((partition) => mirrorStopOf(image, partition));
    if (stopped === undefined) return [];
    const { kind, message } = mirrorStopOf(image, stopped)!;
    const takeOver = `moldau mirror failover ${name} --topic ${topic.name}`;
    const remedy =
      kind === "deleted"
        ? `Take the topic over with ${takeOver}, and then keep or delete it. With --deleted-topics, a mirror does that by itself.`
        : `Run moldau mirror resync ${name} ${topic.name}, or keep the topic with ${takeOver}.`;
    return [`${nameOf(stopped)} has stopped. ${message} ${remedy}`];
  });
}

/** For the promotion of only some topics: names those of them that are not copied, or lack partitions. */
export async function uncopiedReasons({ local, name, mirror, source }: Session): Promise<string[]> {
  const copies = new Map(
    topicsOfMirror(local.image, name).map(({ topic, mirrored }) => [topic.name, { ...topic, ...mirrored }]),
  );
  const uncopied = (await source.refresh(null))
    .filter((topic) => isPromoted(mirror, topic.name) && selectsTopic(mirror.options, topic.name))
    .filter(
      ({ name, topicId, partitions }) =>
        copies.get(name)?.sourceTopicId !== topicId || copies.get(name)!.partitions.length < partitions.length,
    )
    .map((topic) => topic.name);
  return uncopied.length === 0
    ? []
    : [`These topics are not being copied: ${listed(uncopied)}. See moldau mirror status ${name}.`];
}

/**
 * Returns the reasons for which workloads prevent a promotion. A workload needs all its state in one cluster. A service
 * would start its work here while it still runs at the source.
 */
export async function workloadReasons({ local, name, mirror, source }: Session): Promise<string[]> {
  const records = (await source.admin.describeWorkloads())?.workloads ?? [];
  const following = new Set(followingTopics(local.image, name).map(({ topic }) => topic.name));
  const reasons: string[] = [];
  for (const record of records) {
    const state = record.stateTopics.filter((topic) => following.has(topic));
    const left = state.filter((topic) => !isPromoted(mirror, topic));
    if (left.length === state.length) continue;
    const subject = `The ${WORKLOAD_TITLES[record.kind]} ${record.name}`;
    if (left.length > 0) reasons.push(`${subject} also has state in ${listed(left)}. Promote these topics too.`);
    const running = records
      .filter((each) => each.target === "running" && isRunBy(each, { service: record }))
      .map((each) => each.name);
    if (record.target !== "running" || running.length === 0) continue;
    if ((await source.admin.listGroups()).some(({ groupId, state }) => groupId === record.name && isActiveState(state)))
      reasons.push(
        `${subject} still runs ${listed(running)} at the source. Stop its processes; it continues here after the promotion.`,
      );
  }
  return reasons;
}

export async function obstacleReasons(source: Source, hindered: readonly Hindered[]): Promise<string[]> {
  const about = (kind: Obstacle["kind"], sentence: (names: string, first: Hindered) => string) => {
    const found = hindered.filter(({ obstacle }) => obstacle.kind === kind);
    return found.length === 0 ? [] : [sentence(listed(found.map(({ partition }) => partition)), found[0]!)];
  };
  return [
    ...(await writerReasons(source, hindered)),
    ...about("open-transaction", (names) => {
      return `The source has open transactions in ${names}. Stop their producers, and wait until the transactions end or time out.`;
    }),
    ...about("no-leader", (names) => `These partitions have no leader here: ${names}. Run moldau cluster health.`),
    ...about("behind", (names, { report: { problem } }) => {
      return `These partitions have not caught up with the source: ${names}. ${problem || "Try again when the lag is near zero."}`;
    }),
    ...about("unclaimed", (names) => {
      return `A producer without idempotence may still write to the source: to ${names}. Try again.`;
    }),
    ...about("unwatched", (names) => {
      return `The leaders of ${names} have changed, and have not watched the source for the quiet period. Try again.`;
    }),
  ];
}

async function writerReasons(source: Source, hindered: readonly Hindered[]): Promise<string[]> {
  const byProducer = new Map<number, { partitions: string[]; ageMs: number; isTransactional: boolean }>();
  for (const { partition, obstacle } of hindered) {
    for (const { producerId, ageMs, isTransactional } of obstacle.kind === "writers" ? obstacle.writers : []) {
      const known = byProducer.get(producerId) ?? { partitions: [], ageMs, isTransactional };
      known.partitions.push(partition);
      byProducer.set(producerId, { ...known, ageMs: Math.min(ageMs, known.ageMs) });
    }
  }
  const hasTransactions = [...byProducer.values()].some(({ isTransactional }) => isTransactional);
  const lookup = hasTransactions ? source.admin.listTransactions().catch(() => []) : Promise.resolve([]);
  const transactions = await within(LOOKUP_MS, lookup, []);
  return [...byProducer].map(([producerId, { partitions, ageMs, isTransactional }]) => {
    const id = transactions.find((each) => each.producerId === producerId)?.transactionalId;
    const named = id === undefined ? `Producer ${producerId}` : `The producer with transactional id ${id}`;
    const who = producerId < 0 ? "A producer without idempotence" : named;
    const remedy = isTransactional
      ? "Stop it, and start it here after the promotion."
      : "Point it to this cluster during a cut-over, or stop it.";
    return `${who} still writes to the source: to ${listed(partitions)}, last ${durationText(ageMs)} ago. ${remedy}`;
  });
}
