// A topic's hot partitions, and their most frequent keys. Shares are from 0 to 1.
import type { Shown } from "./records";

export interface SkewQuery {
  topic: string;
  periodMs?: number;
}

export interface SkewRow {
  partition: number;
  leader: number;
  records: number;
  share: number;
  /** The ratio to the median of the other partitions; null if that is 0. */
  ratio: number | null;
  isHot: boolean;
}

export interface HotKeyRow {
  key: Shown;
  share: number;
  byteShare: number;
}

export interface HotKeys {
  sampled: number;
  keys: HotKeyRow[];
  summary: string;
}
