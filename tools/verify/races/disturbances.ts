import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import type { SeededRandom } from "@moldau/base";
import { sleep } from "@moldau/timers";

export interface Disturbance {
  readonly busyLoops: number;
  readonly pauseMsMax: number;
}

/** Processes run this many times longer, on average, than they are paused. */
const RUNNING_FACTOR = 5;
/** Ends with this process, even if that is killed before the loop has started. */
const BUSY_LOOP = `for (; ; process.kill(${process.pid}, 0)) for (let i = 0; i < 1e8; i++);`;

/**
 * Until `child` exits, runs busy loops and pauses a random half of the child and its descendants at random times, as a busy
 * machine does. Returns the number of pauses.
 */
export async function disturb(
  child: ChildProcess,
  { busyLoops, pauseMsMax }: Disturbance,
  random: SeededRandom,
): Promise<number> {
  const exited = new AbortController();
  const { signal } = exited;
  child.once("exit", () => exited.abort());
  const loops = Array.from({ length: busyLoops }, () =>
    spawn(process.execPath, ["-e", BUSY_LOOP], { stdio: "ignore" }),
  );
  let paused: number[] = [];
  const resume = () => paused.splice(0).forEach((pid) => send(pid, "SIGCONT"));
  process.on("exit", resume);
  try {
    for (let pauses = 0; ; pauses++) {
      await sleep(random.below(RUNNING_FACTOR * pauseMsMax), { signal });
      if (signal.aborted) return pauses;
      const table = execFileSync("ps", ["-A", "-o", "pid=,ppid=,stat="], { encoding: "utf8" });
      paused = runningFamilyOf(child.pid!, table).filter(() => random.chance(0.5));
      for (const pid of paused) send(pid, "SIGSTOP");
      await sleep(random.below(pauseMsMax));
      resume();
    }
  } finally {
    process.off("exit", resume);
    for (const loop of loops) loop.kill();
  }
}

/**
 * A process and its descendants, without those that a test has stopped itself, which must stay so.
 * @param table a line of `ps` for each process: its id, its parent's id and its state
 */
export function runningFamilyOf(rootPid: number, table: string): number[] {
  const processes = [...table.matchAll(/^ *(\d+) +(\d+) +(\S)/gm)].map(([, pid, parentPid, state]) => ({
    pid: Number(pid),
    parentPid: Number(parentPid),
    isStopped: state === "T",
  }));
  const family = processes.filter(({ pid }) => pid === rootPid);
  for (const { pid } of family) family.push(...processes.filter(({ parentPid }) => parentPid === pid));
  return family.filter(({ isStopped }) => !isStopped).map(({ pid }) => pid);
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    // The process has exited meanwhile.
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
