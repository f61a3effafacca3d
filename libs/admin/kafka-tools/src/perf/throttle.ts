import type { ToolRun } from "../tool";

/** Returns a function that pauses to keep the rate of records; without a positive rate it never pauses. */
export function throttleTo(tool: ToolRun, perSecond: number): (done: number) => Promise<void> {
  const { terminal } = tool;
  const startMs = terminal.nowMs();
  return async (done) => {
    if (perSecond <= 0) return;
    const aheadMs = (done / perSecond) * 1000 - (terminal.nowMs() - startMs);
    // Shorter pauses are not worth a timer.
    if (aheadMs >= 2) await terminal.sleep(aheadMs, terminal.interrupted());
  };
}
