import { durationText } from "@moldau/base";
import { type MetadataImage, mirrorStopOf } from "@moldau/metadata";
import type { LeaderReport, Obstacle } from "@moldau/mirror";
import { within } from "@moldau/timers";
import { someOf } from "../access/notes";
import { followingTopics, nameOf, partitionsOf } from "../mirrored-partitions";
import type { Source } from "../source/source";

export interface Hindered {
  readonly partition: string;
  readonly obstacle: Obstacle;
  readonly report: LeaderReport;
}

const LOOKUP_MS = 2_000;

/** Why a mirror has topics that cannot catch up. */
export function stopReasons(image: MetadataImage, name: string): string[] {
  return followingTopics(image, name).flatMap(({ topic, mirrored }) => {
    if (mirrored.state === "saving") return [`The failback is still saving the records of ${topic.name}.`];
    const stopped = partitionsOf(topic).find((partition) => mirrorStopOf(image, partition));
    if (stopped === undefined) return [];
    const { kind, message } = mirrorStopOf(image, stopped)!;
    const takeOver = `moldau mirror failover ${name} --topic ${topic.name}`;
    const remedy =
      kind === "deleted"
        ? `Take the topic over with ${takeOver}, and then keep or delete it.`
        : `Run moldau mirror resync ${name} ${topic.name}, or keep the topic with ${takeOver}.`;
    return [`${nameOf(stopped)} has stopped. ${message} ${remedy}`];
  });
}

export async function obstacleReasons(source: Source, hindered: readonly Hindered[]): Promise<string[]> {
  const about = (kind: Obstacle["kind"], sentence: (names: string, first: Hindered) => string) => {
    const found = hindered.filter(({ obstacle }) => obstacle.kind === kind);
    return found.length === 0 ? [] : [sentence(someOf(found.map(({ partition }) => partition)), found[0]!)];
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
    return `${who} still writes to the source: to ${someOf(partitions)}, last ${durationText(ageMs)} ago. ${remedy}`;
  });
}
