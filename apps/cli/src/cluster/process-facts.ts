import type { AdminPorts } from "../admin-port";
import type { ProcessFacts } from "@moldau/health";

const TIMEOUT_MS = 3_000;

/** Reads clock and open files from the admin port of a Moldau process. Never rejects. */
export async function readProcessFacts(ports: AdminPorts, address: string, nowMs: () => number): Promise<ProcessFacts> {
  try {
    const requestedMs = nowMs();
    const response = await ports.get(address, "/metrics", AbortSignal.timeout(TIMEOUT_MS));
    // The Date header has whole seconds, so the actual time is within that second.
    const date = Date.parse(response.headers.date ?? "");
    const respondedMs = nowMs();
    const metrics = response.body.toString();
    const value = (name: string): number | undefined => {
      const found = new RegExp(`^${name}(?:\\{[^}]*\\})? (\\d+(?:\\.\\d+)?)$`, "m").exec(metrics);
      return found ? Number(found[1]) : undefined;
    };
    return {
      address,
      ...(Number.isNaN(date) ? {} : { clockAheadMs: aheadOf(date, requestedMs, respondedMs) }),
      openFiles: value("process_open_fds"),
      openFilesMax: value("process_max_fds"),
    } as ProcessFacts;
  } catch (error) {
    return { address, problem: `no response from its admin port: ${(error as Error).message}` };
  }
}

/**
 * Returns how far a remote clock is ahead, negative if it is behind. The clock reported the second `date` between the local times
 * `fromMs` and `toMs`. The result is 0 if the clock may be exact.
 */
function aheadOf(date: number, fromMs: number, toMs: number): number {
  if (date > toMs) return date - toMs;
  if (date + 1_000 < fromMs) return date + 1_000 - fromMs;
  return 0;
}
