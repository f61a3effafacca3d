import { type Terminal, waitsForCluster } from "@moldau/admin-kit";
import type { ClientOptions } from "@moldau/client";

/** Kafka's default.api.timeout.ms. */
const WAIT_MS = 60_000;
const RETRY_MS = 200;

/** Resolves when a broker accepts connections. With `MOLDAU_WAIT_FOR_CLUSTER`, it tries for as long as Kafka's own tools do. */
export async function reachCluster(
  { bootstrap, timeoutMs = WAIT_MS }: Pick<ClientOptions, "bootstrap" | "timeoutMs">,
  terminal: Pick<Terminal, "env" | "notes" | "nowMs" | "reach" | "sleep">,
): Promise<void> {
  if (!waitsForCluster(terminal.env)) return terminal.reach(bootstrap);
  const deadlineMs = terminal.nowMs() + timeoutMs;
  for (let attempt = 0; ; attempt++) {
    try {
      return await terminal.reach(bootstrap);
    } catch (error) {
      if (terminal.nowMs() >= deadlineMs) throw error;
    }
    if (attempt === 0) await terminal.notes.write(`Waiting for a broker at ${bootstrap.join(", ")}.\n`);
    await terminal.sleep(RETRY_MS, new AbortController().signal);
  }
}
