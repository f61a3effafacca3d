// How long live results may wait for quiet partitions, according to the manual's section on idle input.
import { WALL_START_MS } from "@moldau/simulation";
import { INPUTS, partitionOf, type Plan } from "./plan";

const OBSERVATION_MS = 15_000;
const IDLE_MS_MAX = 60_000;

/** The longest idle time that the pauses of a run can cause until `nowMs`. */
export function idleMsAfterEvents({ options }: Plan, nowMs: number): number {
  return options.upstreamIdleMs === undefined ? Math.min(IDLE_MS_MAX, 2 * (nowMs - WALL_START_MS)) : 0;
}

/** When a partition that has had records at these times is idle, unless it gets another one. */
function idleFromMs(times: readonly number[]): number {
  const lastMs = times.at(-1) ?? WALL_START_MS;
  const longestPauseMs = Math.max(0, ...times.slice(1).map((timeMs, index) => timeMs - times[index]!));
  const observedMs = (times[0] ?? WALL_START_MS) + OBSERVATION_MS;
  return Math.min(lastMs + IDLE_MS_MAX, Math.max(lastMs + 2 * longestPauseMs, observedMs));
}

/** When no partition holds back the event time `timeMs` any more, because each has reached it or is idle. */
export function releaseMsOf(timeMs: number, plan: Plan, inputs: readonly string[]): number {
  if (plan.traffic !== "live" || plan.options.upstreamIdleMs !== undefined) return timeMs;
  const rows = plan.chunks.flat().filter(({ kind }) => kind !== "future");
  const releases = INPUTS.filter((topic) => inputs.includes(topic)).flatMap((topic) =>
    Array.from({ length: plan.partitions }, (_, partition) => {
      const own = rows.filter((row) => row.topic === topic && partitionOf(row, plan) === partition);
      const times = own.map((row) => row.timeMs);
      const reachedMs = times.find((each) => each >= timeMs) ?? Infinity;
      return Math.min(reachedMs, idleFromMs(times.filter((each) => each < timeMs)));
    }),
  );
  return Math.max(timeMs, ...releases);
}
