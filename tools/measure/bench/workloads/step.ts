import type { Figures, ProcessFigures } from "../measurement";
import type { Kind } from "../systems/catalog";
import type { System } from "../systems/system";

/** The amounts of data in a run. */
export interface Amounts {
  /** For runs at peak or at a fixed rate. */
  durationMs: number;
  bytesMax: number;
  /** For runs that measure rare latencies. */
  latencyMs: number;
  /** For warming up. */
  warmUpBytes: number;
  /** For the topic that is read. */
  consumeBytes: number;
  /** Idle partitions and connections. */
  idlePartitions: number;
  idleConnections: number;
  /** How long an idle cluster is observed. */
  idleMs: number;
  /** Records for third-party clients. */
  clientRecords: number;
}

/** The environment of a step. */
export interface Bench {
  kind: Kind;
  system: System;
  /** Of the topics: 3 with 3 brokers. */
  replicationFactor: number;
  amounts: Amounts;
  /** 0 during a warm-up. */
  round: number;
  /** Returns a new topic name. */
  topicName(): string;
  /** Results of earlier steps on this system by round, such as its peak. */
  remembered: Map<string, number[]>;
  /** The systems measured in turn, including this one. */
  group: ReadonlyMap<Kind, Bench>;
  /** Creates another system of this kind with an empty folder. It is stopped and removed after the step. */
  fresh(): System;
}

export interface Outcome {
  /** For runs that measure several points; by default the step's. */
  point?: string;
  figures: Figures;
  processes?: ProcessFigures[];
}

/** One point of one workload. */
export interface Step {
  workload: string;
  point: string;
  brokers: 1 | 3;
  kinds: readonly Kind[];
  rounds: number;
  /** Always included in a selection of workloads, because later steps need it. */
  always?: boolean;
  /** Before the first round, each system repeats the run until its `cpuSecondsPerGb` stands still. */
  warms?: boolean;
  /** Approximate duration of a run on two cores. */
  seconds: number;
  /** Why the step cannot run on this machine; undefined if it can. */
  whyNot?(): string | undefined;
  run(bench: Bench): Promise<Outcome | Outcome[]>;
  /** Called before the first round and after the last one, for each system. */
  before?(bench: Bench): Promise<void>;
  after?(bench: Bench): Promise<void>;
}

/** A warm-up takes three runs at least, and about this many on average. */
const WARM_UP_RUNS = 4;

/** The approximate duration of a step for one system. Unit: s. */
export const secondsOf = ({ seconds, rounds, warms }: Step): number => seconds * (rounds + (warms ? WARM_UP_RUNS : 0));

export const GB = 1e9;
