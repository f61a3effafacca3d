import { KafkaError } from "@moldau/base";
import { simulateDelay } from "@moldau/e2e-support";
import type { Draft, ProduceRequest, ProduceResponsePartitionProduceResponse } from "@moldau/protocol";
import { buildBatch, isTransactional, readBatchHeader, readRecords } from "@moldau/record-batch";
import type { ClientEvent } from "../api";
import type { Call, RequestFor } from "../calls";
import { KafkaClientError } from "../client-error";
import { Events } from "../events";
import type { TopicInfo } from "../topic-info";
import { Accumulator, sequenceAfter } from "./accumulator";
import { EncodedBatch } from "./encoded-batch";
import { type ProduceCluster, Sender, type SenderTransaction } from "./sender";

// A cluster of one node that answers batches as the test says, and records what it received.

interface Got {
  partition: number;
  values: string[];
  producerId: number;
  sequence: number;
}

type Answer = Partial<ProduceResponsePartitionProduceResponse> | "lost";

class FakeCluster implements ProduceCluster {
  timeoutMs = 30_000;
  readonly signal = new AbortController().signal;
  readonly told: ClientEvent[] = [];
  readonly events = new Events((event) => this.told.push(event));
  readonly got: Got[] = [];
  readonly transactionalIds: (string | null | undefined)[] = [];
  /** Highest permitted version of Produce, per request. */
  readonly versionsMax: number[] = [];
  readonly memories: ArrayBufferLike[] = [];
  inFlight = 0;
  inFlightMost = 0;
  private producerId = 100;
  private readonly ends = new Map<number, number>();

  constructor(private readonly answers: Answer[]) {}

  topic(name: string): TopicInfo {
    const partition = (index: number): TopicInfo["partitions"][number] => {
      return { partition: index, leader: 1, leaderEpoch: 0, replicas: [1], isr: [1], offline: [] };
    };
    return { name, topicId: "", internal: false, partitions: [partition(0), partition(1)] };
  }

  followHint(): void {}

  retry<T>(attempt: (number: number) => Promise<T>): Promise<T> {
    return attempt(0);
  }

  metadata(): ReturnType<ProduceCluster["metadata"]> {
    return Promise.reject(new KafkaClientError("not now", KafkaError.NETWORK_EXCEPTION));
  }

  callWithoutAnswer(): Promise<void> {
    return Promise.resolve();
  }

  callAny<_Q, S>(): Promise<S> {
    return Promise.resolve({ errorCode: 0, producerId: this.producerId++, producerEpoch: 0 } as S);
  }

  async call<Q, S>(_nodeId: number, call: Call<Q, S>, request: RequestFor<Q>): Promise<S> {
    const { topicData, transactionalId } = request as Draft<ProduceRequest>;
    this.transactionalIds.push(transactionalId);
    this.versionsMax.push(call.max);
    this.inFlightMost = Math.max(this.inFlightMost, ++this.inFlight);
    await simulateDelay(1);
    this.inFlight--;
    const partitionResponses = (topicData![0]!.partitionData ?? []).map(({ index = 0, records }) => {
      const bytes = records as Uint8Array;
      this.memories.push(bytes.buffer);
      const { producerId, baseSequence, recordCount, attributes } = readBatchHeader(bytes, 0);
      expect(isTransactional(attributes)).toBe(typeof transactionalId === "string");
      const values = readRecords(bytes).map(({ value }) => Buffer.from(value!).toString());
      this.got.push({ partition: index, values, producerId, sequence: baseSequence });
      const answer = this.answers.shift() ?? {};
      if (answer === "lost") throw new KafkaClientError("gone", KafkaError.NETWORK_EXCEPTION);
      const baseOffset = this.ends.get(index) ?? 0;
      if (!answer.errorCode) this.ends.set(index, baseOffset + recordCount);
      return { index, errorCode: 0, baseOffset, errorMessage: null, recordErrors: [], ...answer };
    });
    return { responses: [{ name: "t", topicId: "", partitionResponses }] } as S;
  }
}

/** A transaction (v1) whose partitions and outcome the test controls. */
class FakeTransaction implements SenderTransaction {
  readonly transactionalId = "x";
  isV2 = false;
  identity = { producerId: 7, producerEpoch: 3 };
  terminalError: Error | undefined;
  readonly added = new Set<number>();
  readonly failures: string[] = [];

  mayProduce({ partition }: { partition: number }): boolean {
    return this.added.has(partition);
  }

  recordFailed(error: Error, inDoubt = false): void {
    this.failures.push(`${error.message}${inDoubt ? " in doubt" : ""}`);
    this.terminalError ??= new Error("spoilt");
  }
}

function start(
  answers: Answer[],
  transaction?: SenderTransaction,
): { cluster: FakeCluster; sender: Sender; send(value: string | string[], partition?: number): Promise<string> } {
  const cluster = new FakeCluster(answers);
  const accumulator = new Accumulator({ lingerMs: 0, lingersAlone: true, batchBytesMax: 1000 });
  const sender = new Sender(
    cluster,
    accumulator,
    { acks: -1, codec: 0, idempotent: true, transaction },
    () => undefined,
  );
  const draftOf = (value: string) => ({ value: Buffer.from(value), timestamp: 1 });
  /** Several values are sent as an encoded batch. */
  const send = (value: string | string[], partition = 0): Promise<string> =>
    new Promise((resolve, reject) => {
      const record = {
        draft: Array.isArray(value) ? {} : draftOf(value),
        encoded: Array.isArray(value) ? new EncodedBatch(buildBatch({ records: value.map(draftOf) })) : undefined,
        bytes: 100,
        deadlineMs: performance.now() + cluster.timeoutMs,
        resolve: (at: { offset: number }) => resolve(`${String(value)}@${at.offset}`),
        reject,
      };
      accumulator.append("t", partition, record, performance.now());
      sender.wake();
    });
  return { cluster, sender, send };
}

it("sends one batch at a time per partition, with consecutive sequence numbers", async () => {
  const { cluster, send } = start([]);
  expect(await Promise.all([send("a"), send("b")])).toEqual(["a@0", "b@1"]);
  expect(await Promise.all([send("c"), send("d", 1)])).toEqual(["c@2", "d@0"]);
  expect(cluster.got).toEqual([
    { partition: 0, values: ["a", "b"], producerId: 100, sequence: 0 },
    { partition: 0, values: ["c"], producerId: 100, sequence: 2 },
    { partition: 1, values: ["d"], producerId: 100, sequence: 0 },
  ]);
  const many = await Promise.all(Array.from({ length: 50 }, (_, i) => send(`m${i}`)));
  expect(many[49]).toBe("m49@52");
  expect(cluster.inFlightMost).toBe(1);
});

it("retries a batch unchanged, with the same sequence number, before later ones", async () => {
  const { cluster, send } = start(["lost", { errorCode: KafkaError.NOT_LEADER_OR_FOLLOWER }]);
  const first = send("a");
  while (cluster.inFlightMost === 0) await new Promise((resolve) => setImmediate(resolve));
  expect(await Promise.all([first, send("b")])).toEqual(["a@0", "b@1"]);
  expect(cluster.got.map(({ values, sequence }) => [values.join(), sequence])).toEqual([
    ["a", 0],
    ["a", 0],
    ["a", 0],
    ["b", 1],
  ]);
});

it("tells the program of each retry", async () => {
  const { cluster, send } = start(["lost", { errorCode: KafkaError.NOT_ENOUGH_REPLICAS }]);
  await send("a");
  expect(cluster.told).toMatchObject([
    { type: "retry", attempt: 1, error: { code: KafkaError.NETWORK_EXCEPTION } },
    { type: "retry", attempt: 2, error: { code: KafkaError.NOT_ENOUGH_REPLICAS } },
  ]);
});

it("uses the memory of an acknowledged batch again, and never that of an expired one (CVE-2026-35554)", async () => {
  const { cluster, send } = start([{}, "lost"]);
  const large = "x".repeat(10_000);
  await send(large);
  const call = cluster.call.bind(cluster);
  const now = jest.spyOn(performance, "now");
  jest.spyOn(cluster, "call").mockImplementationOnce((...args) => {
    now.mockReturnValue(performance.now() + cluster.timeoutMs);
    return call(...args);
  });
  await expect(send(large).finally(() => now.mockRestore())).rejects.toThrow();
  await send(large);
  expect(cluster.memories.map((memory) => memory === cluster.memories[0])).toEqual([true, true, false]);
});

it("takes a duplicate for success", async () => {
  const { send } = start([{ errorCode: KafkaError.DUPLICATE_SEQUENCE_NUMBER }]);
  expect(await send("a")).toBe("a@-1");
});

it("sends an encoded batch alone and whole, and counts its records in the sequence", async () => {
  const { cluster, send } = start([{}, "lost", {}, { errorCode: KafkaError.MESSAGE_TOO_LARGE }]);
  const sent = [send("a"), send(["b", "c"]), send(["d", "e"]).catch(() => "rejected"), send("f")];
  expect(await Promise.all(sent)).toEqual(["a@0", "b,c@1", "rejected", "f@3"]);
  const batches = cluster.got.map(({ values, sequence }) => `${values.join()} ${sequence}`);
  expect(batches).toEqual(["a 0", "b,c 1", "b,c 1", "d,e 3", "f 3"]);
});

it("splits a batch that is too large, and reuses its sequence number", async () => {
  const { cluster, send } = start([{ errorCode: KafkaError.MESSAGE_TOO_LARGE }]);
  expect(await Promise.all([send("a"), send("b"), send("c")])).toEqual(["a@0", "b@1", "c@2"]);
  expect(cluster.got.map(({ values, sequence }) => [values.join(), sequence])).toEqual([
    ["a,b,c", 0],
    ["a,b", 0],
    ["c", 2],
  ]);
});

it.each(["INVALID_RECORD", "INVALID_TIMESTAMP"] as const)(
  "fails records with %s, and sends the rest of their batch",
  async (name) => {
    const invalid = {
      errorCode: KafkaError[name],
      recordErrors: [{ batchIndex: 1, batchIndexErrorMessage: "no key" }],
    };
    const { send } = start([invalid]);
    const outcomes = await Promise.allSettled([send("a"), send("b"), send("c")]);
    expect(
      outcomes.map((outcome) => (outcome.status === "fulfilled" ? outcome.value : String(outcome.reason))),
    ).toEqual(["a@0", `KafkaClientError: produce to t-0: no key (${name})`, "c@1"]);
  },
);

it("continues with a new producer id when the broker has lost the old one's state", async () => {
  const { cluster, send } = start([{}, { errorCode: KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER }]);
  await send("a");
  expect(await send("b")).toBe("b@1");
  expect(cluster.got.slice(1).map(({ producerId, sequence }) => [producerId, sequence])).toEqual([
    [100, 1],
    [101, 0],
  ]);
});

it("does not reuse the sequence number of a batch that may be in the log", async () => {
  const { cluster, send } = start(["lost", { errorCode: KafkaError.TOPIC_AUTHORIZATION_FAILED }]);
  await expect(send("a")).rejects.toMatchObject({ code: KafkaError.TOPIC_AUTHORIZATION_FAILED });
  await send("b");
  expect(cluster.got.at(-1)).toMatchObject({ values: ["b"], producerId: 101, sequence: 0 });
});

it("fails a batch that has expired", async () => {
  const { cluster, send } = start(Array.from({ length: 99 }, (): Answer => "lost"));
  // eslint-disable-next-line tests/no-sleep -- Every response is lost, so the batch expires on a machine of any speed.
  cluster.timeoutMs = 200;
  await expect(send("a")).rejects.toBeInstanceOf(KafkaClientError);
});

it("leaves what is in flight to its answer when it is stopped", async () => {
  const { cluster, sender, send } = start([]);
  const first = send("a");
  while (cluster.inFlight === 0) await new Promise((resolve) => setImmediate(resolve));
  const second = send("b");
  sender.stop(new Error("closed"));
  await expect(second).rejects.toThrow("closed");
  expect(await first).toBe("a@0");
});

it("waits until a partition is part of the transaction, and uses the transaction's producer id", async () => {
  const transaction = new FakeTransaction();
  const { cluster, sender, send } = start([], transaction);
  transaction.added.add(1);
  const waiting = send("a", 0);
  expect(await send("b", 1)).toBe("b@0");
  expect(cluster.got).toMatchObject([{ values: ["b"], producerId: 7, sequence: 0 }]);
  transaction.added.add(0);
  sender.wake();
  expect(await waiting).toBe("a@0");
  transaction.isV2 = true;
  transaction.identity = { producerId: 7, producerEpoch: 4 };
  await send("c", 0);
  // A new epoch: sequence numbers start again. Only from version 12 on do leaders add partitions (KIP-890).
  expect(cluster.got.at(-1)).toMatchObject({ values: ["c"], sequence: 0 });
  expect(new Set(cluster.transactionalIds)).toEqual(new Set(["x"]));
  expect(cluster.versionsMax.map((max) => max >= 12)).toEqual([false, false, true]);
});

it("in a transaction, a failure fails waiting records and stops retries", async () => {
  const transaction = new FakeTransaction();
  transaction.added.add(0);
  const { cluster, send } = start(
    [{ errorCode: KafkaError.INVALID_PRODUCER_EPOCH }, { errorCode: KafkaError.NOT_LEADER_OR_FOLLOWER }],
    transaction,
  );
  const outcomes = Promise.allSettled([send("a"), send("b", 1)]);
  expect((await outcomes).map(({ status }) => status)).toEqual(["rejected", "rejected"]);
  expect(transaction.failures).toEqual(["produce to t-0: invalid producer epoch (INVALID_PRODUCER_EPOCH)", "spoilt"]);
  expect(cluster.got).toHaveLength(1);
});

it("reports to the transaction that a batch may be in the log", async () => {
  const transaction = new FakeTransaction();
  transaction.added.add(0);
  const { send } = start(["lost", { errorCode: KafkaError.TOPIC_AUTHORIZATION_FAILED }], transaction);
  await expect(send("a")).rejects.toMatchObject({ code: KafkaError.TOPIC_AUTHORIZATION_FAILED });
  expect(transaction.failures).toEqual([expect.stringMatching(/TOPIC_AUTHORIZATION_FAILED\) in doubt$/)]);
});

it("wraps sequence numbers to zero", () => {
  expect(sequenceAfter(0x7fff_ffff, 1)).toBe(0);
  expect(sequenceAfter(0x7fff_fffe, 3)).toBe(1);
});
