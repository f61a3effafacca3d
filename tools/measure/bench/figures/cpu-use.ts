// CPU time by process and kind of thread, exact enough for an idle system: the scheduler counts nanoseconds. Linux only.
import { readFileSync } from "node:fs";
import type { System } from "../systems/system";
import { threadsOf } from "./process";

export interface CpuUse {
  readonly name: string;
  /** All threads but a JVM's compilers. V8's compilers cannot be left out, because their threads also collect garbage. */
  readonly seconds: number;
  /** A JVM's compilers, or V8's compilers and collectors. */
  readonly compilerSeconds: number;
  /** All threads. */
  readonly totalSeconds: number;
}

/** Returns a function that returns what each process of the system has used since this call. */
export function watchCpuUse(system: Pick<System, "processes">): () => CpuUse[] {
  const before = system.processes().map(({ name, pid }) => ({ name, pid, threads: readThreads(pid) }));
  return () =>
    before.map(({ name, pid, threads }) => {
      const used = { other: 0, v8: 0, "jvm-compiler": 0 };
      for (const [id, { kind, seconds }] of readThreads(pid)) used[kind] += seconds - (threads.get(id)?.seconds ?? 0);
      const seconds = used.other + used.v8;
      const jvm = used["jvm-compiler"];
      return { name, seconds, compilerSeconds: used.v8 + jvm, totalSeconds: seconds + jvm };
    });
}

/**
 * The CPU time for each unit of work: `cpuUs` in all, `brokerUs` for the brokers, and `cpuUs of NAME` for each process.
 * `foregroundUs` leaves out V8's threads as well.
 */
export function cpuFigures(processes: readonly CpuUse[], units: number): Record<string, number> {
  const sum = (of: (use: CpuUse) => number) => (processes.reduce((all, use) => all + of(use), 0) * 1e6) / units;
  const [totalUs, compilerUs] = [sum((use) => use.totalSeconds), sum((use) => use.compilerSeconds)];
  return {
    cpuUs: sum((use) => use.seconds),
    foregroundUs: totalUs - compilerUs,
    brokerUs: sum((use) => (use.name.startsWith("broker") ? use.seconds : 0)),
    compilerShare: totalUs && compilerUs / totalUs,
    ...Object.fromEntries(processes.map(({ name, seconds }) => [`cpuUs of ${name}`, (seconds * 1e6) / units])),
  };
}

function readThreads(pid: number) {
  return new Map(
    threadsOf(pid).flatMap(({ id, kind }) => {
      try {
        const [runNs] = readFileSync(`/proc/${pid}/task/${id}/schedstat`, "utf8").split(" ");
        return [[id, { kind, seconds: Number(runNs) / 1e9 }] as const];
      } catch (error) {
        // Other threads may have ended.
        if (id === pid) throw error;
        return [];
      }
    }),
  );
}
