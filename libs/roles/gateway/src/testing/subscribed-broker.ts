import {
  type NewRecords,
  newReadResult,
  type ReadReply,
  type ReadRequest,
  type SubscribeReply,
  type SubscribeRequest,
} from "@moldau/contracts";
import type { MetadataImage } from "@moldau/metadata";
import { buildBatch, patchBatch } from "@moldau/record-batch";
import { FetchContext } from "../fetch-sessions";
import type { Broker } from "../routing/ask-leader";
import { BrokerSubscription } from "../subscriptions/broker-subscription";
import { CacheMemory } from "../subscriptions/cache-memory";
import { CachedConsumer, type WaitOutcome } from "../subscriptions/cached-consumer";
import { FetchMarks } from "../subscriptions/fetch-marks";

interface Pending<Request, Reply> {
  request: Request;
  resolve(reply: Reply): void;
  reject(error: Error): void;
}

/** A batch with one record. */
export function batchAt(baseOffset: number, sizeBytes = 10): Uint8Array {
  const batch = buildBatch({ records: [{ key: null, value: Buffer.alloc(sizeBytes, baseOffset), timestamp: 0 }] });
  patchBatch(batch, 0, { baseOffset, partitionLeaderEpoch: 0 });
  return batch;
}

const topic = { id: "t", name: "t", partitions: [{ leader: 1, leaderEpoch: 0 }] };
const topics = new Map([["t", topic]]);
const image = { topicsById: topics, topicsByName: topics, partition: () => topic.partitions[0] };
const settled = () => new Promise((resolve) => setImmediate(resolve));

/** A subscription to partition 0 of topic t, whose broker the test plays. */
export class SubscribedBroker {
  nowMs = 0;
  readonly calls: Pending<SubscribeRequest, SubscribeReply>[] = [];
  readonly reads: Pending<ReadRequest, ReadReply>[] = [];
  readonly marks = new FetchMarks(0);
  readonly memory: CacheMemory;
  readonly subscription: BrokerSubscription;
  readonly #consumers: CachedConsumer[] = [];
  #responded = 0;

  constructor({ sharesReads = true } = {}) {
    const clock = { monotonicMs: () => this.nowMs };
    const broker: Pick<Broker, "subscribe" | "read"> = {
      subscribe: (request) => new Promise((resolve, reject) => this.calls.push({ request, resolve, reject })),
      read: (request) => new Promise((resolve, reject) => this.reads.push({ request, resolve, reject })),
    };
    this.memory = new CacheMemory(1024 * 1024, clock);
    this.subscription = new BrokerSubscription({
      subscriptionId: 1,
      isolationLevel: 0,
      rackId: "",
      sharesReads,
      callerNodeId: 301,
      broker: () => broker as Broker,
      clock,
      memory: this.memory,
      marks: this.marks,
      onReceived: () => undefined,
    });
    this.subscription.subscribe({ topicId: "t", partition: 0, leaderEpoch: 0, fetchOffset: 0 });
    this.subscription.flush();
  }

  /** Responds to the oldest waiting call, or to the one at `call`. */
  update(endOffset: number, options: Partial<NewRecords> & { fetchMark?: number; call?: number } = {}) {
    const { fetchMark = this.marks.latest, call = this.#responded++, ...parts } = options;
    const offsets = { highWatermark: endOffset, lastStableOffset: endOffset, logStartOffset: 0 };
    const updates = [{ handle: 1, result: { ...offsets, aborted: [], records: [], ...parts } }];
    this.calls[call]!.resolve({ updates, hasEnded: false, fetchMark });
    return settled();
  }

  respondToRead(index: number, records: Uint8Array[], errorCode = 0) {
    const result = { ...newReadResult({ topicId: "t", partition: 0 }, errorCode), records };
    this.reads[index]!.resolve({ partitions: [result] });
    return settled();
  }

  /** Begins a fetch of a new consumer. Its `outcome` is undefined while it waits. */
  fetch(fetchOffset: number, { minBytes = 1, isShared = true } = {}) {
    const consumer = { replicaId: -1, rackId: "", usesTopicIds: true, target: -1 };
    const { subscription } = this;
    const terms = { subscription, nodeId: 1, image: image as unknown as MetadataImage, consumer, isolationLevel: 0 };
    const cached = new CachedConsumer(terms, () => isShared);
    this.#consumers.push(cached);
    const epochs = { currentLeaderEpoch: -1, lastFetchedEpoch: -1, logStartOffset: -1 };
    const wanted = [{ topicId: "t", topicName: "t", partition: 0, fetchOffset, partitionMaxBytes: 1_000, ...epochs }];
    const request = { sessionId: 0, sessionEpoch: -1, wanted, forgotten: [], usesTopicIds: true };
    cached.seek(new FetchContext(request, undefined), this.marks.next());
    const fetch = {
      outcome: undefined as WaitOutcome | undefined,
      read: () => cached.read(1_000, (giveBack) => giveBack())!,
    };
    void cached.wait({ deadlineMs: 60_000, minBytes, maxBytes: 1_000 }).then((outcome) => (fetch.outcome = outcome));
    return fetch;
  }

  [Symbol.dispose](): void {
    for (const consumer of this.#consumers) consumer.close();
  }
}
