// The review needs the records of some topics, which may not fit in memory. It therefore yields each read to its caller.
import type { TextRecord } from "./restored-cluster";
import type { RestoredQueries } from "./restored-queries";

export type Read =
  /** The committed records of a compacted topic, partition by partition. */
  | { kind: "topic"; topic: string; visit(record: TextRecord): "stop" | void }
  /** The queries that these records of a command topic define. A string tells why they are unknown. */
  | { kind: "queries"; records: readonly TextRecord[]; receive(result: RestoredQueries | string): void };

export type Reading<T = void> = Generator<Read, T, void>;

export function* scan(topic: string, visit: (record: TextRecord) => "stop" | void): Reading {
  yield { kind: "topic", topic, visit };
}
