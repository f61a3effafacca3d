// Measures the CPU time of processes that do not belong to the benchmark. Linux only.
import { existsSync, readdirSync, readFileSync } from "node:fs";

const TICKS_PER_SECOND = 100;
const SAMPLE_MS = 5_000;
/** A run is invalid if other work took this much of a core between two samples. */
export const OTHER_CORES_MAX = 0.25;
const KERNEL_THREAD = 0x20_0000;

type Processes = Map<number, { parent: number; ticks: number }>;

/** Returns a function that ends the measurement and returns the most cores between two samples, or NaN if that is not known. */
export function watchOtherWork(): () => number {
  if (!existsSync("/proc/self/stat")) return () => NaN;
  const own = new Set([process.pid]);
  let before = readProcesses();
  let worst = 0;
  const sample = () => {
    const now = readProcesses();
    worst = Math.max(worst, otherTicks({ before, now }, own) / TICKS_PER_SECOND / (SAMPLE_MS / 1000));
    before = now;
  };
  const timer = setInterval(sample, SAMPLE_MS);
  return () => {
    clearInterval(timer);
    sample();
    return worst;
  };
}

export function verdictOnOtherWork(cores: number): string {
  if (Number.isNaN(cores)) return "Other work on this machine was not measured.";
  const took = `took up to ${cores.toFixed(2)} cores`;
  return cores < OTHER_CORES_MAX
    ? `Other work ${took}.`
    : `INVALID: other work ${took}. Repeat the run on an idle machine.`;
}

/** Adds new descendants to `own`, where they stay when their parent exits. */
export function otherTicks({ before, now }: { before: Processes; now: Processes }, own: Set<number>): number {
  const isOwn = (pid: number): boolean => own.has(pid) || (now.has(pid) && isOwn(now.get(pid)!.parent));
  let sum = 0;
  for (const [pid, { ticks }] of now) {
    if (isOwn(pid)) own.add(pid);
    else sum += Math.max(0, ticks - (before.get(pid)?.ticks ?? 0));
  }
  return sum;
}

/** Kernel threads are left out, because they do the benchmark's disk and network I/O. */
function readProcesses(): Processes {
  const processes: Processes = new Map();
  for (const pid of readdirSync("/proc").map(Number).filter(Boolean)) {
    try {
      const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
      const fields = stat
        .slice(stat.lastIndexOf(") ") + 2)
        .split(" ")
        .map(Number);
      if (!(fields[6]! & KERNEL_THREAD)) processes.set(pid, { parent: fields[1]!, ticks: fields[11]! + fields[12]! });
    } catch {
      // The process has exited.
    }
  }
  return processes;
}
