// A producer, or a member of a consumer group, of `npm run verify -- chaos --day`. What happens is appended to a file, line by line, so that it survives
// a kill.
import { appendFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import {
  type Consumer,
  createConsumer,
  createProducer,
  deadLetters,
  json,
  terminationSignal,
  text,
  typed,
} from "@moldau/client";
import { anonymousMb } from "../../../measure/bench/figures/memory";

/** Passed as JSON in the first argument. */
export interface DayTask {
  role: "producer" | "member";
  bootstrap: readonly string[];
  topic: string;
  /** Where the lines go. */
  file: string;
  group: string;
  groupProtocol: "classic" | "consumer";
}

/** One line of a file. */
export type DayLine =
  | { kind: "written"; partition: number; offset: number }
  | { kind: "refused"; error: string }
  /** Times are those of the machine's monotonic clock, which all processes share. */
  | { kind: "handled"; partition: number; offset: number; key: string; beganMs: number; endedMs: number }
  /** The group has taken this offset from this member. */
  | { kind: "committed"; partition: number; offset: number }
  /** What the member has handled and not committed may be handled again. */
  | { kind: "unclean"; why: string; atMs: number }
  | { kind: "memory"; memoryMb: number };

interface Value {
  isBad: boolean;
}

class BadRecord extends Error {
  constructor(readonly beganMs: number) {
    super("a record that cannot be handled");
  }
}

const KEYS = 40;
const PAUSE_MS = 100;
const task = JSON.parse(process.argv[2]!) as DayTask;
const { bootstrap, topic } = task;
const note = (line: DayLine) => appendFileSync(task.file, `${JSON.stringify(line)}\n`);
const nowMs = () => Number(process.hrtime.bigint()) / 1e6;
const noteUnclean = (why: string) => note({ kind: "unclean", why, atMs: nowMs() });
const ending = terminationSignal();

setInterval(() => note({ kind: "memory", memoryMb: Math.round(anonymousMb(process.pid)) }), 2_000).unref();

/** Each key's records one after the other; some of them make their handlers fail. */
async function produce(): Promise<void> {
  const producer = createProducer({ bootstrap, clientId: "day-producer" });
  const write = async (key: string): Promise<void> => {
    while (!ending.aborted) {
      const value = JSON.stringify({ isBad: Math.random() < 0.01 });
      await producer.send({ topic, key, value }).then(
        ({ partition, offset }) => note({ kind: "written", partition, offset }),
        (error: Error) => note({ kind: "refused", error: error.message }),
      );
      await delay(PAUSE_MS * (0.5 + Math.random()));
    }
  };
  await Promise.all(Array.from({ length: KEYS }, (_, i) => write(`key-${i}`)));
  await producer.close();
}

async function consume(): Promise<void> {
  const producer = createProducer({ bootstrap, clientId: "day-dead-letters" });
  const { group: groupId, groupProtocol } = task;
  const noteCommitted = (): void => {
    for (const { partition, committed } of consumer.assignment())
      note({ kind: "committed", partition, offset: committed });
  };
  const consumer: Consumer = createConsumer({
    bootstrap,
    groupId,
    groupProtocol,
    ...(groupProtocol === "classic" ? { assignor: "cooperative-sticky", sessionTimeoutMs: 10_000 } : {}),
    offsetReset: "earliest",
    onRevoked: noteCommitted,
    onEvent: (event) => {
      if (event.type === "lost" || event.type === "commit-failed") noteUnclean(event.type);
    },
  });
  await consumer.subscribe([topic]);
  setInterval(noteCommitted, 1_000).unref();
  const handle = typed({ key: text, value: json<Value>() }, async ({ partition, offset, key, value }) => {
    const beganMs = nowMs();
    await delay(Math.random() < 0.001 ? 3_000 : Math.random() * 20);
    if (value.isBad && Math.random() < 0.5) {
      // `onFailure` is not asked any more: this record is delivered again, with those behind it.
      if (ending.aborted) noteUnclean("a handler failed while its loop was ending");
      throw new BadRecord(beganMs);
    }
    note({ kind: "handled", partition, offset, key: key!, beganMs, endedMs: nowMs() });
  });
  const toDeadLetters = deadLetters({ producer, topic: `${topic}.dead-letters` });
  await consumer.each(handle, {
    concurrency: 16,
    orderBy: "key",
    signal: ending,
    async onFailure(record, error) {
      await toDeadLetters(record, error);
      const { partition, offset, key } = record;
      const { beganMs } = error as BadRecord;
      note({ kind: "handled", partition, offset, key: String(key), beganMs, endedMs: nowMs() });
    },
  });
  await consumer.close();
  await producer.close();
}

(task.role === "producer" ? produce() : consume()).then(
  () => process.exit(0),
  (error: unknown) => {
    noteUnclean(String(error));
    console.error(error);
    process.exit(1);
  },
);
