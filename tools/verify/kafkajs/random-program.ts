// Generates programs whose results do not depend on timing.
import { SeededRandom } from "@moldau/base";
import type { Message } from "kafkajs";

export interface Consumption {
  kind: "consume";
  group: number;
  handler: "eachMessage" | "eachBatch" | "partialBatch";
  autoCommit: boolean;
  readUncommitted: boolean;
  concurrency: number;
  maxBytesPerPartition: number | undefined;
  /** What the handler does when it first meets an offset, by the offset modulo the length. */
  actions: ("none" | "fail" | "pause" | "repeat" | "commit")[];
}

/** A send to one partition, which kafkajs writes as a whole or not at all. */
export interface ConcurrentSend {
  messages: Message[];
  compression: number | undefined;
  timeout: number | undefined;
}

export interface ConcurrentStep {
  kind: "concurrent";
  sends: ConcurrentSend[];
  /** For the consumer that then reads to the end of the topic. */
  maxBytesPerPartition: number | undefined;
  concurrency: number;
}

export type Step =
  | ConcurrentStep
  | Consumption
  | { kind: "send"; parts: Message[][]; acks: number | undefined; compression: number | undefined }
  | { kind: "transaction"; messages: Message[]; commits: boolean; group: number | undefined }
  | { kind: "setOffsets" | "deleteRecords"; group: number; share: number }
  | { kind: "alterConfigs"; name: string; value: string }
  | { kind: "findTimestamp"; timestamp: number }
  | { kind: "addPartition" | "createAgain" | "deleteGroup" | "invalidCalls" };

export interface Program {
  partitions: number;
  partitioner: "DefaultPartitioner" | "LegacyPartitioner";
  idempotent: true | undefined;
  steps: Step[];
}

/** Timestamps must be recent, or retention would delete the records. */
export const BASE_TIME_MS = Date.now() - 60_000;

export function randomProgram(seed: number): Program {
  const random = new SeededRandom(seed);
  const below = (limit: number) => random.below(limit);
  const pick = <const T>(...choices: T[]) => random.pick(choices);
  const several = <T>(max: number, one: () => T) => Array.from({ length: 1 + below(max) }, one);
  const data = () =>
    pick<string | Buffer>(
      "",
      `k${below(1000)}`,
      "žluť😀".repeat(below(4)),
      "x".repeat(below(3000)),
      Buffer.from(several(9, () => below(256))),
    );
  const partitions = 1 + below(4);
  const message = (): Message => ({
    // Without a key and a partition, the partitioners begin at random.
    ...pick({ key: data() }, { key: data() }, { key: pick(null, data()), partition: below(partitions) }),
    value: pick(data(), data(), null),
    headers: pick<Message["headers"]>(undefined, {}, { a: data(), é: several(3, data) }),
    timestamp: String(BASE_TIME_MS + below(20)),
  });
  const send = (): Step => ({
    kind: "send",
    parts: several(2, () => several(12, message)),
    acks: pick(undefined, -1, 1),
    compression: pick(undefined, 0, 1),
  });
  const concurrentSend = (): ConcurrentSend => {
    const partition = below(2);
    const valid = () => ({ ...message(), partition });
    const odd = pick<Partial<Message> | undefined>(
      undefined,
      undefined,
      undefined,
      { timestamp: String(BASE_TIME_MS + 86_400_000) },
      // Both libraries reject these values. Only moldau/kafkajs sends a Date or an array of texts, as its guide says.
      { value: pick<unknown>([{}], new Map(), {}) as never },
    );
    // Only compression makes this one fit.
    const messages = below(12) === 0 ? [{ ...valid(), value: "tea".repeat(500_000) }] : several(3, valid);
    if (odd !== undefined) Object.assign(random.pick(messages), odd);
    return { messages, compression: pick(undefined, 0, 1), timeout: pick(undefined, undefined, 20_000) };
  };
  const concurrent = (): Step => ({
    kind: "concurrent",
    sends: several(20, concurrentSend),
    maxBytesPerPartition: pick(undefined, 2000),
    concurrency: pick(1, 2),
  });
  const consume = (): Step => ({
    kind: "consume",
    group: below(2),
    handler: pick("eachMessage", "eachBatch", "partialBatch"),
    autoCommit: pick(true, true, false),
    readUncommitted: pick(false, false, true),
    concurrency: pick(1, 3),
    maxBytesPerPartition: pick(undefined, 2000),
    actions: Array.from({ length: 13 }, () => (below(3) > 0 ? "none" : pick("fail", "pause", "repeat", "commit"))),
  });
  const step = () =>
    pick<() => Step>(
      send,
      send,
      consume,
      concurrent,
      () => ({
        kind: "transaction",
        messages: several(8, message),
        commits: pick(true, false),
        group: pick(undefined, 0, 1),
      }),
      () => ({ kind: pick("setOffsets", "deleteRecords"), group: below(2), share: random.next() }),
      () => ({ kind: "alterConfigs", name: pick("retention.ms", "segment.ms"), value: String(1e9 + below(9)) }),
      () => ({ kind: "findTimestamp", timestamp: BASE_TIME_MS + below(25) }),
      () => ({ kind: pick("addPartition", "createAgain", "deleteGroup", "invalidCalls") }),
    )();
  return {
    partitions,
    partitioner: pick("DefaultPartitioner", "LegacyPartitioner"),
    idempotent: pick(undefined, undefined, true),
    steps: [send(), ...Array.from({ length: 10 }, step), consume()],
  };
}
