import { timerMs } from "@moldau/base";
import { balanceLeaders, type ControlSettings } from "@moldau/control";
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
  log: Pick<Logger, "info" | "error">;
}

/** Limit for the elections in one decision. The next decision continues. Source: Kafka's MAX_ELECTIONS_PER_IMBALANCE. */
const ELECTIONS_MAX = 1_000;

/**
 * Periodically returns leadership to preferred replicas (KIP-460). Kafka's quorum controller ignores
 * leader.imbalance.per.broker.percentage, and moves every partition whose preferred replica can lead. Here that key works as documented.
 */
export function startLeaderElections(options: LeaderElectionsOptions): { stop(): void } {
  const { queue, isActive, settings, balanceMs, imbalancePercent, log } = options;
  const round = async () => {
    try {
      for (let more = true; more && isActive();) {
        let elections = 0;
        const { reply } = await queue.decide((image) => {
          const decision = balanceLeaders(image, settings, { imbalancePercent, limit: ELECTIONS_MAX });
          elections = decision.records.length;
          return decision;
        });
        if (elections > 0) log.info({ partitions: elections }, "leadership returned to preferred replicas");
        more = reply.more && elections > 0;
      }
    } catch (error) {
      if (!(error instanceof NotActiveError)) log.error({ err: error }, "a round of elections failed");
    }
  };
  const timer = balanceMs > 0 ? setInterval(() => void round(), timerMs(balanceMs)) : undefined;
  timer?.unref();
  return { stop: () => clearInterval(timer) };
}
