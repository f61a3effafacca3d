// A promotion makes this cluster the owner of mirrored topics without losing records. It has two steps. "Checking" does not
// affect clients: it waits until the partitions have caught up, and no producer has written to the source for a quiet period.
// "Draining" holds the local writes, so the promotion is declined unless the last records of the source are committed here
// within a short pause.
import { KafkaError } from "@moldau/base";
import type { MirrorNote } from "@moldau/extensions";
import { isPromoted, type Promotion } from "@moldau/metadata";
import { PromotionChecks } from "@moldau/mirror";
import { sleep, within } from "@moldau/timers";
import { listed } from "@moldau/problems";
import { finishGroups } from "../groups";
import { messageOf } from "../mirror-error";
import { followingTopics, nameOf, type NamedPartition, partitionsOf } from "../mirrored-partitions";
import type { Session } from "../session";
import { type Hindered, obstacleReasons, stopReasons, uncopiedReasons, workloadReasons } from "./decline-reasons";

/** How long the checks wait for the partitions, in addition to the quiet period. */
const PATIENCE_MS = 20_000;
const CHECK_INTERVAL_MS = 200;

/** Forwarded writes that were on their way reach the source within this time. Later ones are rejected, and retried here. */
const SETTLE_MS = 50;

/** Producers wait for the drain only in a cut-over. Without one, it may take as long as a busy cluster needs. */
export function drainMsOf({ from }: Promotion): number {
  return from === "forwarding" ? 1_600 : 10_000;
}

/**
 * Runs the remaining steps, and stores the outcome. `synchronize` copies topics, settings and ACLs now, and resolves with their
 * notes.
 */
export async function runPromotion(session: Session, synchronize: () => Promise<MirrorNote[]>): Promise<void> {
  const { local, name } = session;
  const { clock } = local.context;
  const promotion = session.mirror.promotion!;
  const promotionId = promotion.id;
  const failed = (error: unknown) => [`The source could not be examined: ${messageOf(error)}`];
  const decline = (reasons: string[]) => local.change(name, { kind: "decline", promotionId, reasons });
  if (promotion.state === "checking") {
    const reasons = await check(session, promotion, synchronize).catch(failed);
    if (reasons.length > 0) return decline(reasons);
  }
  const beganMs = clock.monotonicMs();
  if (promotion.state === "checking") await local.change(name, { kind: "drain", promotionId });
  const drain = new Drain(session, { beganMs, isForced: promotion.isForced });
  const isDrained = await within(beganMs + drainMsOf(promotion) - clock.monotonicMs(), drain.run(), false);
  if (!isDrained) return decline(drain.giveUp());
  await local.change(name, { kind: "take-over", promotionId, pauseMs: Math.round(clock.monotonicMs() - beganMs) });
}

function copiedPartitions({ local, name, mirror }: Session): NamedPartition[] {
  return followingTopics(local.image, name).flatMap(({ topic }) =>
    isPromoted(mirror, topic.name) ? partitionsOf(topic) : [],
  );
}

/** Resolves with the reasons to decline. */
async function check(
  session: Session,
  promotion: Promotion,
  synchronize: () => Promise<MirrorNote[]>,
): Promise<string[]> {
  const { local, name, source, signal } = session;
  const { clock } = local.context;
  const { isForced, quietMs } = promotion;
  const beganMs = clock.monotonicMs();
  const checks = new PromotionChecks(beganMs, isForced ? undefined : quietMs);
  const endMs = beganMs + (isForced ? 0 : quietMs) + PATIENCE_MS;
  const uncopied = async () => {
    const problems = (await synchronize()).flatMap(({ level, message }) => (level === "problem" ? message : []));
    if (isForced) return [];
    return promotion.topics ? uncopiedReasons(session) : problems;
  };
  const awaitPartitions = async (): Promise<string[]> => {
    for (; ; await sleep(CHECK_INTERVAL_MS, { signal })) {
      const { id, state } = session.mirror.promotion ?? {};
      if (id !== promotion.id || state !== "checking" || signal.aborted) return ["The promotion was interrupted."];
      const stops = stopReasons(local.image, name, (topic) => isPromoted(session.mirror, topic));
      if (stops.length > 0) return stops;
      const partitions = copiedPartitions(session);
      const hindered = (await local.describe(partitions)).flatMap((report, i): Hindered[] => {
        const partition = nameOf(partitions[i]!);
        const obstacle = checks.obstacleIn(partition, report, clock.monotonicMs());
        return obstacle ? [{ partition, obstacle, report }] : [];
      });
      const isHopeless = hindered.some(({ obstacle }) => obstacle.kind === "writers" && obstacle.isCurrent);
      if (hindered.length === 0 || isHopeless || clock.monotonicMs() > endMs) return obstacleReasons(source, hindered);
    }
  };
  const groups = () => finishGroups(session, { isForced });
  const workloads = async () => (isForced ? [] : workloadReasons(session));
  // The source may get topics during the quiet period, which then need their own.
  for (const step of [uncopied, awaitPartitions, uncopied, awaitPartitions, workloads, groups]) {
    const reasons = await step();
    if (reasons.length > 0) return reasons;
  }
  return [];
}

/** Waits until the source's ends have stopped moving, and are committed here. */
class Drain {
  #reason = "The source did not report its offsets in time. Try again.";
  #isOver = false;

  constructor(
    private readonly session: Session,
    private readonly terms: { beganMs: number; isForced: boolean },
  ) {}

  /** Stops the drain, and returns why it has not completed. */
  giveUp(): string[] {
    this.#isOver = true;
    return [this.#reason];
  }

  async run(): Promise<boolean> {
    const { source, local, signal } = this.session;
    const partitions = copiedPartitions(this.session);
    const namesWhere = (is: (i: number) => boolean) => listed(partitions.filter((_, i) => is(i)).map(nameOf));
    let before: (number | string)[] = [];
    for (; !this.#isOver && !signal.aborted; await sleep(SETTLE_MS, { signal })) {
      const ends = await source.offsets(partitions, "end");
      const unknown = namesWhere((i) => typeof ends[i] === "string");
      if (unknown !== "") {
        this.#reason = `The source does not report the ends of ${unknown}. Try again.`;
        await source.refresh(partitions.map(({ topic }) => topic)).catch(() => undefined);
        continue;
      }
      const queries = partitions.map((each, i) => ({ ...each, awaitedOffset: ends[i] as number, maxWaitMs: 250 }));
      const states = await local.describe(queries, { deadlineMs: drainMsOf(this.session.mirror.promotion!) });
      const heldMs = local.context.clock.monotonicMs() - this.terms.beganMs;
      const { isForced } = this.terms;
      // Each of these is the list of the partitions that have one problem, and is empty if none has it.
      const written = isForced ? "" : namesWhere((i) => states[i]!.writers.some(({ ageMs }) => ageMs < heldMs));
      const moving = isForced
        ? ""
        : namesWhere((i) => {
            const { logEndOffset, unclaimedAgeMs } = states[i]!;
            return ends[i] !== before[i] || logEndOffset > (ends[i] as number) || unclaimedAgeMs >= 0;
          });
      const behind = namesWhere(
        (i) => states[i]!.errorCode !== KafkaError.NONE || states[i]!.highWatermark < (ends[i] as number),
      );
      const open = namesWhere((i) => states[i]!.lastStableOffset < states[i]!.highWatermark);
      if (written + behind + open + moving === "") return true;
      if (behind !== "") this.#reason = `The last records of ${behind} were not copied within the pause. Try again.`;
      else if (open !== "") this.#reason = `The source has open transactions in ${open}. Stop their producers.`;
      if (written !== "" || (moving !== "" && before.length > 0))
        this.#reason = `The source has received writes to ${written || moving} while this cluster held its own. Stop their producers, or point them to this cluster.`;
      if (written !== "") return false;
      before = ends;
    }
    return false;
  }
}
