import type { Connection } from "@moldau/net";
import { sleep } from "@moldau/timers";

const STEP_MS = 50;
/**
 * At least this many connections are closed in each step, so that a few clients do not delay a stop. The other gateways easily
 * handle the resulting 200 handshakes and authentications per second.
 */
const PER_STEP_MIN = 10;

/**
 * Closes connections a few at a time over at most half of `withinMs`, each between two requests. Resolves when all are closed, or
 * after `withinMs`.
 */
export async function dismissClients(
  connections: readonly Pick<Connection, "closed" | "leave">[],
  withinMs: number,
): Promise<void> {
  const steps = withinMs / STEP_MS;
  const perStep = Math.max(PER_STEP_MIN, Math.ceil((2 * connections.length) / steps));
  for (let step = 0; step < steps && connections.some(({ closed }) => !closed); step++) {
    for (const connection of connections.slice(step * perStep, (step + 1) * perStep)) {
      connection.leave("the gateway is stopping");
    }
    await sleep(STEP_MS);
  }
}
