import { existsSync, readFileSync } from "node:fs";

const SCHEDULE = "/proc/thread-self/schedstat";
const ROUNDS_MAX = 4;

/** CPU time of this thread, or of the whole process if the system does not provide that. Unit: ms. */
function cpuMs(): number {
  // This call also makes Linux update the thread's figure, which otherwise advances only with the scheduler's ticks.
  const { user } = process.cpuUsage();
  if (!existsSync(SCHEDULE)) return user / 1000;
  return Number(readFileSync(SCHEDULE, "utf8").split(" ")[0]) / 1e6;
}

/** CPU time that `work` takes: in its longest turn of the event loop, and in total. Unit: ms. */
export async function turnsOf(work: () => Promise<unknown>): Promise<{ longestMs: number; totalMs: number }> {
  const begunMs = cpuMs();
  let lastMs = begunMs;
  let longestMs = 0;
  let done = false;
  const look = (): void => {
    const nowMs = cpuMs();
    longestMs = Math.max(longestMs, nowMs - lastMs);
    lastMs = nowMs;
    if (!done) setImmediate(look);
  };
  setImmediate(look);
  await work();
  done = true;
  look();
  return { longestMs, totalMs: lastMs - begunMs };
}

/**
 * Whether the longest turn of the event loop takes less than `shareMax` of the CPU time of `work`. A garbage collection or the
 * compiler can lengthen any one turn, so the work is repeated. Work that blocks the event loop does so in every round.
 */
export async function leavesTurns(shareMax: number, work: (round: number) => Promise<unknown>): Promise<boolean> {
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const { longestMs, totalMs } = await turnsOf(() => work(round));
    if (longestMs < shareMax * totalMs) return true;
  }
  return false;
}
