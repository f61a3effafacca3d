import type { ProcessFigures } from "../measurement";
import type { System } from "../systems/system";
import { anonymousMb } from "./memory";
import { compilerSeconds, cpuSeconds } from "./process";

/** CPU time and memory used during a run, by the system and by the generator. */
export interface Metered<T> {
  result: T;
  processes: ProcessFigures[];
  /** Sum over its processes. */
  systemCpuSeconds: number;
  /** The part of that time that compilers took. */
  compilerShare: number;
  /** This process: the load generator. */
  generatorCpuSeconds: number;
  memoryMb: number;
}

/** Measures CPU time of the system's processes and of this one while `work` runs, and memory at its end. */
export async function metered<T>(system: System, work: () => Promise<T>): Promise<Metered<T>> {
  const processes = system.processes();
  const compiling = () => processes.reduce((sum, { pid }) => sum + compilerSeconds(pid), 0);
  const compiledBefore = compiling();
  const before = processes.map(({ pid }) => cpuSeconds(pid));
  const own = process.cpuUsage();
  const result = await work();
  const { user, system: kernel } = process.cpuUsage(own);
  const figures = processes.map(({ name, pid }, i) => ({
    name,
    cpuSeconds: cpuSeconds(pid) - before[i]!,
    memoryMb: anonymousMb(pid),
  }));
  const systemCpuSeconds = figures.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);
  return {
    result,
    processes: figures,
    systemCpuSeconds,
    // A JVM ends idle compiler threads, whose time is then missing.
    compilerShare: systemCpuSeconds && Math.max(0, compiling() - compiledBefore) / systemCpuSeconds,
    generatorCpuSeconds: (user + kernel) / 1e6,
    memoryMb: figures.reduce((sum, { memoryMb }) => sum + memoryMb, 0),
  };
}

/** Current memory of all processes of a system. */
export const memoryOf = (system: System): number =>
  system.processes().reduce((sum, { pid }) => sum + anonymousMb(pid), 0);

/** CPU time of all processes of a system so far. */
export const cpuOf = (system: System): number => system.processes().reduce((sum, { pid }) => sum + cpuSeconds(pid), 0);
