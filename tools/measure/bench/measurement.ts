/** The result of one run of one workload, by name with the unit at the end (`mbPerSecond`, `p99Ms`, `memoryMb`). */
export type Figures = Readonly<Record<string, number>>;

/** CPU time and memory of one process of the measured system. */
export interface ProcessFigures {
  name: string;
  cpuSeconds: number;
  memoryMb: number;
}

/** One run: an entry of the JSON. */
export interface Measurement {
  /** `produce`, `end to end` … */
  workload: string;
  /** The difference to the base point: `10 KB records`; `base` for none. */
  point: string;
  /** See systems/catalog.ts. */
  system: string;
  /** Number of the round; figures of one round are compared with each other. */
  round: number;
  figures: Figures;
  /** Figures of each process of the system, if measured. */
  processes?: ProcessFigures[];
}

/** The runs of one system before a point was measured. */
export interface WarmUp {
  workload: string;
  point: string;
  system: string;
  /** Of each run. Unit: CPU-s/GB. */
  costs: number[];
  /** False if the cost was still falling at the last run. */
  isSteady: boolean;
}

/** A run that did not finish. */
export interface Failure {
  workload: string;
  point: string;
  system: string;
  round: number;
  error: string;
}

/** A measurement that was skipped, with the reason. */
export interface Skipped {
  what: string;
  why: string;
}

/** The complete result of the benchmark, as written to JSON. */
export interface Results {
  startedAt: string;
  scale: "smoke" | "quick" | "table" | "full";
  rounds: number;
  tookSeconds: number;
  machine: Record<string, string>;
  systems: { name: string; title: string }[];
  measurements: Measurement[];
  /** Absent in the files of earlier releases. */
  warmUps?: WarmUp[];
  failures: Failure[];
  skipped: Skipped[];
}
