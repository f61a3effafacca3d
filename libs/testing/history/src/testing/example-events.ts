// Short forms of the events of one partition, for histories that a spec writes out.
import type {
  CommitEvent,
  HistoryEvent,
  PollEvent,
  RequestEvent,
  SendEvent,
  TransactionEvent,
  WatermarkReadEvent,
} from "../events";

let sequence = 0;

/** Numbers the following sends from the start. */
export function beginHistory(): void {
  sequence = 0;
}

/** Acknowledged at `offset`, or without a response. */
export function send(value: string, offset?: number, rest: Partial<SendEvent> = {}): SendEvent {
  const invokeMs = rest.invokeMs ?? sequence * 10;
  return {
    type: "send",
    process: "p",
    producer: "p",
    sequence: sequence++,
    partition: "t-0",
    value,
    idempotent: true,
    invokeMs,
    outcome: offset === undefined ? { kind: "unknown" } : { kind: "acked", offset, endMs: invokeMs + 5 },
    ...rest,
  };
}

export function poll(position: number, records: [number, string][], rest: Partial<PollEvent> = {}): PollEvent {
  return {
    type: "poll",
    process: "c",
    consumer: "c",
    mode: "assign",
    isolation: "read_uncommitted",
    partition: "t-0",
    position,
    records,
    invokeMs: 1000,
    endMs: 1001,
    ...rest,
  };
}

export const committedPoll = (
  position: number,
  records: [number, string][],
  rest: Partial<PollEvent> = {},
): PollEvent => poll(position, records, { isolation: "read_committed", consumer: "rc", ...rest });

export function transaction(kind: "committed" | "aborted", rest: Partial<TransactionEvent> = {}): TransactionEvent {
  return {
    type: "transaction",
    process: "p",
    producer: "p",
    transaction: "x",
    beginMs: 0,
    endInvokeMs: 500,
    outcome: { kind, endMs: 510 },
    ...rest,
  };
}

export function commit(offset: number, invokeMs: number, rest: Partial<CommitEvent> = {}): CommitEvent {
  const outcome = { kind: "acked" as const, endMs: invokeMs + 5 };
  return { type: "commit", process: "c", group: "g", partition: "t-0", offset, invokeMs, outcome, ...rest };
}

export const request = (kind: RequestEvent["outcome"]["kind"]): HistoryEvent => ({
  type: "request",
  process: "c",
  node: 101,
  request: "JoinGroup of group g",
  invokeMs: 0,
  outcome: { kind, endMs: 25_000 },
});

export const committedRead = (offset: number, invokeMs: number): HistoryEvent => ({
  type: "committed-read",
  process: "c",
  group: "g",
  partition: "t-0",
  offset,
  invokeMs,
  endMs: invokeMs + 5,
});

export const log = (node: number, highWatermark: number, ids: string[], epochs = ids.map(() => 1)): HistoryEvent => ({
  type: "log",
  node,
  partition: "t-0",
  highWatermark,
  batches: ids.map((id, i) => ({ baseOffset: i, lastOffset: i, leaderEpoch: epochs[i]!, id })),
  atMs: 0,
});

export const watermark = (
  type: "high-watermark" | "last-stable-offset",
  offset: number,
  leaderEpoch = 1,
): HistoryEvent => ({
  type,
  node: 1,
  partition: "t-0",
  leaderEpoch,
  offset,
  atMs: 0,
});

export const watermarkRead = (highWatermark: number, rest: Partial<WatermarkReadEvent> = {}): HistoryEvent => ({
  type: "watermark-read",
  request: "Fetch",
  node: 1,
  partition: "t-0",
  leaderEpoch: 1,
  highWatermark,
  invokeMs: 1000,
  ...rest,
});

export const inEpoch = (leaderEpoch: number, atMs = 0) => ({ partition: "t-0", leaderEpoch, atMs });

export const rebalance = (
  consumer: string,
  generation: number,
  endMs: number,
  assigned = ["t-0"],
  process = consumer,
): HistoryEvent => ({ type: "rebalance", process, consumer, group: "g", generation, assigned, endMs });

export const finalReads = (completed = true): HistoryEvent => ({
  type: "final-reads",
  completed,
  detail: completed ? undefined : "t-0 at 3 of 5",
  atMs: 2000,
});
