import type { DayLine } from "./day-client";

/** What one process has noted. */
export interface DayFile {
  name: string;
  /** Empty for the producer. */
  group: string;
  /** It was killed: what it handled last may not be committed. */
  wasKilled: boolean;
  lines: readonly DayLine[];
}

export interface DayVerdict {
  written: number;
  refused: number;
  groups: {
    group: string;
    handled: number;
    missing: number;
    repeated: number;
    unexplained: number;
    disordered: number;
  }[];
  /** Anonymous memory in the second and in the last quarter of a process's life, for those that lived for long. */
  memory: { name: string; earlyMb: number; lateMb: number }[];
  violations: string[];
}

/** A process may use so much more at the end than early on. */
const GROWTH_MB = 60;
const SAMPLES_MIN = 20;

/** Checks that each group has handled every record that was written, in order by key, and twice only where the manual allows it. */
export function judgeDay(files: readonly DayFile[]): DayVerdict {
  const lines = files.flatMap(({ lines }) => lines);
  const written = new Set<string>();
  for (const line of lines)
    if (line.kind === "written" && line.offset >= 0) written.add(`${line.partition}:${line.offset}`);
  const violations: string[] = [];
  const groups = [...new Set(files.map(({ group }) => group).filter((group) => group !== ""))].map((group) => {
    const result = judgeGroup(
      files.filter((file) => file.group === group),
      written,
    );
    if (result.missing > 0) violations.push(`${group}: ${result.missing} records were never handled`);
    if (result.disordered > 0)
      violations.push(`${group}: ${result.disordered} records were handled before earlier ones of their key`);
    if (result.unexplained > 0)
      violations.push(
        `${group}: ${result.unexplained} records were handled twice although their member could commit them`,
      );
    return { group, ...result };
  });
  const memory = files.flatMap((file) => memoryOf(file));
  for (const { name, earlyMb, lateMb } of memory) {
    if (lateMb > earlyMb + GROWTH_MB) violations.push(`${name}: memory grew from ${earlyMb} to ${lateMb} MB`);
  }
  return {
    written: written.size,
    refused: lines.filter(({ kind }) => kind === "refused").length,
    groups,
    memory,
    violations,
  };
}

type Handled = Extract<DayLine, { kind: "handled" }>;

function judgeGroup(files: readonly DayFile[], written: ReadonlySet<string>) {
  const inDoubt = new Set(files.flatMap((file) => inDoubtOf(file)));
  const all = files.flatMap(({ lines }) => lines.filter((line) => line.kind === "handled"));
  /** By record: how often it was handled with nothing to excuse another time. */
  const certain = new Map<string, number>();
  const lastOfKey = new Map<string, number>();
  let repeated = 0;
  let disordered = 0;
  for (const line of all.sort((a, b) => a.endedMs - b.endedMs)) {
    const at = `${line.partition}:${line.offset}`;
    const before = certain.get(at);
    certain.set(at, (before ?? 0) + (inDoubt.has(line) ? 0 : 1));
    if (before !== undefined) {
      repeated++;
      continue;
    }
    // Whichever member it was, and whatever became of it: the first time for each record is in the order of its key.
    const lane = `${line.partition} ${line.key}`;
    if (line.offset < (lastOfKey.get(lane) ?? -1)) disordered++;
    lastOfKey.set(lane, line.offset);
  }
  const unexplained = [...certain.values()].filter((count) => count > 1).length;
  const missing = written.difference(certain).size;
  return { handled: certain.size, missing, repeated, unexplained, disordered };
}

/** What a member had begun and not committed when it was killed, lost its partitions, or could not commit. */
function inDoubtOf({ lines, wasKilled }: DayFile): Handled[] {
  const inDoubt: Handled[] = [];
  let open: Handled[] = [];
  let uncleanMs = -Infinity;
  for (const line of lines) {
    if (line.kind === "handled") (line.beganMs <= uncleanMs ? inDoubt : open).push(line);
    if (line.kind === "committed") {
      open = open.filter(({ partition, offset }) => partition !== line.partition || offset >= line.offset);
    }
    if (line.kind === "unclean") {
      inDoubt.push(...open.splice(0));
      uncleanMs = line.atMs;
    }
  }
  return wasKilled ? [...inDoubt, ...open] : inDoubt;
}

function memoryOf({ name, lines }: DayFile): DayVerdict["memory"] {
  const samples = lines.flatMap((line) => (line.kind === "memory" ? [line.memoryMb] : []));
  if (samples.length < SAMPLES_MIN) return [];
  const quarter = samples.length >> 2;
  const middle = (from: number) => samples.slice(from, from + quarter).sort((a, b) => a - b)[quarter >> 1]!;
  return [{ name, earlyMb: middle(quarter), lateMb: middle(samples.length - quarter) }];
}
