import { timerMs } from "@moldau/base";
import { balanceLeaders, type ControlSettings, electUncleanWhereAllowed } from "@moldau/control";
import type { Logger } from "@moldau/telemetry";
import { type ControllerQueue, NotActiveError } from "./metadata/controller-queue";

export interface LeaderElectionsOptions {
  queue: Pick<ControllerQueue, "decide">;
  isActive(): boolean;
  settings: Pick<ControlSettings, "topicDefaults">;
  /** leader.imbalance.check.interval.seconds; 0 if auto.leader.rebalance.enable is false. Unit: ms. */
  balanceMs: number;
  /** leader.imbalance.per.broker.percentage */
  imbalancePercent: number;
  /** unclean.leader.election.interval.ms */
  uncleanMs: number;
  log: Pick<Logger, "info" | "error">;
}

/** Limit for the elections in one decision. The next decision continues. Source: Kafka's MAX_ELECTIONS_PER_IMBALANCE. */
const ELECTIONS_MAX = 1_000;

/**
 * Periodic elections (KIP-460): leadership returns to preferred replicas, and partitions without a leader get any live replica if their
 * topics now allow unclean elections. Kafka's quorum controller ignores leader.imbalance.per.broker.percentage, and moves every partition
 * whose preferred replica can lead. Here that key works as documented.
 */
export function startLeaderElections(options: LeaderElectionsOptions): { stop(): void } {
  const { queue, isActive, settings, log } = options;
  const rounds = [
    {
      ms: options.balanceMs,
      what: "leadership returned to preferred replicas",
      decide: (image: Parameters<typeof balanceLeaders>[0]) =>
        balanceLeaders(image, settings, { imbalancePercent: options.imbalancePercent, limit: ELECTIONS_MAX }),
    },
    {
      ms: options.uncleanMs,
      what: "unclean leader elections were held for leaderless partitions whose topics allow them: records may be lost",
      decide: (image: Parameters<typeof balanceLeaders>[0]) => electUncleanWhereAllowed(image, settings, ELECTIONS_MAX),
    },
  ];
  const timers = rounds.flatMap(({ ms, what, decide }) => {
    if (ms <= 0) return [];
    const round = async () => {
      try {
        for (let more = true; more && isActive();) {
          let elections = 0;
          const { reply } = await queue.decide((image) => {
            const decision = decide(image);
            elections = decision.records.length;
            return decision;
          });
          if (elections > 0) log.info({ partitions: elections }, what);
          more = reply.more && elections > 0;
        }
      } catch (error) {
        if (!(error instanceof NotActiveError)) log.error({ err: error }, "a round of elections failed");
      }
    };
    const timer = setInterval(() => void round(), timerMs(ms));
    timer.unref();
    return [timer];
  });
  return {
    stop() {
      for (const timer of timers) clearInterval(timer);
    },
  };
}
