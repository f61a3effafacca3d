import type { Refusal } from "@moldau/rpc";
import type { Logger } from "@moldau/telemetry";

const QUIET_MS = 60_000;
/** Further reasons are not logged until older ones are a minute old. */
const REASONS_MAX = 1_000;

/** Logs refused connections and calls between roles, each reason at most once a minute for each address. */
export function refusalLog(log: Pick<Logger, "warn">, nowMs: () => number): (refusal: Refusal) => void {
  const logged = new Map<string, number>();
  return ({ by, peer, reason, certificate }) => {
    const now = nowMs();
    for (const [key, atMs] of logged) {
      if (now - atMs < QUIET_MS) break;
      logged.delete(key);
    }
    // Each connection of a caller has another port.
    const key = `${by} ${by === "us" ? peer.slice(0, peer.lastIndexOf(":")) : peer} ${reason}`;
    if (logged.has(key) || logged.size >= REASONS_MAX) return;
    logged.set(key, now);
    log.warn(
      { peer, ...certificate },
      by === "us" ? `rejected ${peer}: ${reason}` : `${peer} rejected this node: ${reason}`,
    );
  };
}
