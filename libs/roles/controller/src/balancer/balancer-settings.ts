import type { BalancerMode } from "@moldau/extensions";
import type { Config } from "@moldau/config";
import type { BalancerSettings } from "@moldau/control";

const SETTLE_MS_MAX = 300_000;
const INTERVAL_MS = { min: 500, max: 10_000 };
/** Keeps the entries of the metadata log, and the status, small. */
const MOVES_MAX = 200;

/** Reads the balancer's settings. Its timers follow a short `moldau.balancer.repair.after.ms`, so that one key sets the pace. */
export function balancerSettingsOf(config: Config): BalancerSettings & { intervalMs: number } {
  const repairAfterMs = config.number("moldau.balancer.repair.after.ms");
  return {
    mode: config.string("moldau.balancer.mode").trim().toLowerCase() as BalancerMode,
    repairAfterMs,
    settleMs: Math.min(repairAfterMs, SETTLE_MS_MAX),
    intervalMs: Math.max(INTERVAL_MS.min, Math.min(repairAfterMs / 5, INTERVAL_MS.max)),
    restMs: config.number("moldau.balancer.rest.ms"),
    idleRate: config.number("moldau.balancer.idle.bytes.per.second"),
    movesPerBroker: config.number("moldau.balancer.moves.per.broker"),
    movesMax: MOVES_MAX,
  };
}
