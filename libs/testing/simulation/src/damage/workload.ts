import { KafkaError, kafkaErrorName, type SeededRandom } from "@moldau/base";
import { ApiKey, readOffsetCommitResponse, writeOffsetCommitRequest } from "@moldau/protocol";
import { buildBatch, isControl, lastOffset, readBatchHeader } from "@moldau/record-batch";
import { askCoordinator } from "../clients/ask-coordinator";
import type { Client } from "../clients/client";
import { readCommittedOffset } from "../clients/read-committed-offset";
import { type Topic, TOPICS } from "./damage-plan";
import { entriesOf, intactBatches } from "./files";
import { FollowingConsumer } from "./following-consumer";
import { type Entry, PartitionModel, type Write } from "./model";

const TIMEOUT_MS = 500;
const OFFSETS = "__consumer_offsets";
const GROUPS = ["a", "b", "c", "d", "e", "f"];
const KEYS = 12;
/** The committed offsets are sequence numbers, not positions. With this leader epoch, a loss in their topic does not cut them. */
const LAST_EPOCH = 2 ** 31 - 1;
const [LATEST, EARLIEST] = [-1, -2];
const COMMIT = {
  key: ApiKey.OffsetCommit,
  version: 8,
  write: writeOffsetCommitRequest,
  read: readOffsetCommitResponse,
};

type Broker = ReturnType<Client["peers"]["broker"]>;
type Send<R> = (
  broker: Broker,
  place: { topicId: string; partition: number; currentLeaderEpoch: number },
  call: ReturnType<Client["call"]>,
) => Promise<{ partitions: R[] }>;

/** It has one record, and a producer id of its own. */
interface Transaction {
  readonly producerId: number;
  readonly commit: boolean;
  readonly write: Write;
  isOpen: boolean;
}

/** Writes and reads without retries. It tells the models what it has written, and has them check each reading. */
export class Workload {
  readonly models: Readonly<Record<Topic, PartitionModel>> = {
    events: new PartitionModel("events", { isCompacted: false }),
    users: new PartitionModel("users", { isCompacted: true }),
    [OFFSETS]: new PartitionModel(OFFSETS, { isCompacted: true }),
  };
  acked = 0;
  polled = 0;
  /** The highest log start offset that was requested for `events`. */
  deletedBelow = 0;
  /** Why the last request has failed. */
  lastError = "none";
  #sequence = 0;
  #reopenings = 0;
  readonly #follower = new FollowingConsumer();
  readonly #transactions: Transaction[] = [];

  constructor(private readonly client: Client) {}

  /** Whether a broker reports damage that it may still repair, or does not respond. */
  async isRepairing(nodeId: number): Promise<boolean> {
    return (await this.damageStates(nodeId))?.some((state) => state === "repairing" || state === "waiting") ?? true;
  }

  async damageStates(nodeId: number): Promise<(string | undefined)[] | undefined> {
    const { client } = this;
    const reply = await client.peers
      .broker(nodeId)
      .describeLogDirs({ topicIds: [] }, client.call(TIMEOUT_MS))
      .catch(() => undefined);
    return reply?.dirs.flatMap(({ replicas }) => replicas.map(({ damageState }) => damageState));
  }

  /** Writes to each topic up to `count` times, until a write fails. */
  async write(random: SeededRandom, count: number): Promise<void> {
    const writing = TOPICS.map(async (topic) => {
      for (let i = 0; i < count; i++) if (!(await this.writeTo(topic, random))) return;
    });
    await Promise.all(writing);
  }

  /** Returns whether the write was acknowledged. */
  async writeTo(topic: Topic, random: SeededRandom): Promise<boolean> {
    if (this.#leaderOf(topic) === undefined) return false;
    if (topic === OFFSETS) return this.#commitOffset(random.pick(GROUPS));
    const isTombstone = topic === "users" && random.chance(0.25);
    const write = this.models[topic].send(`key-${random.below(KEYS)}`, isTombstone ? null : `<${++this.#sequence}>`);
    if (topic === "events" || isTombstone || random.chance(0.75)) {
      const isAcked = await this.#append(topic, write);
      if (isAcked && write.state === "optional") write.state = "committed";
      return isAcked;
    }
    const transaction = { producerId: this.#sequence, commit: random.chance(0.4), write, isOpen: true };
    if (!transaction.commit) write.state = "aborted";
    await this.endTransactions();
    this.#transactions.push(transaction);
    return this.#append(topic, write, transaction);
  }

  /** Returns whether all transactions have ended. */
  async endTransactions(): Promise<boolean> {
    for (const transaction of this.#transactions.filter(({ isOpen }) => isOpen)) {
      const { producerId, commit, write } = transaction;
      const reopenings = this.#reopenings;
      const marker = { producerId, commit, producerEpoch: 0, coordinatorEpoch: 1, transactionVersion: 1 };
      const result = await this.#leaderOf("users")?.(async (broker, place, call) => {
        const request = { timeoutMs: TIMEOUT_MS, markers: [{ ...marker, partitions: [place] }] };
        return (await broker.writeMarkers(request, call)).markers[0]!;
      });
      // The response may arrive after the power failure that has destroyed the marker.
      if (result === undefined || reopenings !== this.#reopenings) return false;
      transaction.isOpen = false;
      if (commit && write.offset !== undefined && write.state === "optional") write.state = "committed";
    }
    return true;
  }

  /** A power failure has destroyed all copies of the end of `users`, which may have had markers. */
  reopenTransactions(): void {
    this.#reopenings++;
    for (const transaction of this.#transactions) transaction.isOpen = true;
  }

  /** Deletes the oldest few records of `events`. */
  async deleteRecords(random: SeededRandom): Promise<void> {
    const offset = this.models.events.required[random.below(8)]?.offset;
    if (offset === undefined) return;
    this.models.events.excuse((write) => write.offset! < offset);
    this.deletedBelow = Math.max(this.deletedBelow, offset);
    await this.#leaderOf("events")?.((broker, place, call) =>
      broker.deleteRecords({ timeoutMs: TIMEOUT_MS, partitions: [{ ...place, offset }] }, call),
    );
  }

  /** Reads a topic from its start, and throws `Broken` if the result is wrong. Returns whether it has reached the end. */
  async read(topic: Topic): Promise<boolean> {
    const reading = await (topic === OFFSETS ? this.#readOffsets() : this.#readLog(topic));
    if (reading === undefined) return false;
    this.polled += reading.entries.length;
    this.models[topic].check(reading);
    return reading.position >= reading.highWatermark;
  }

  async #append(topic: Topic, write: Write, transaction?: Transaction): Promise<boolean> {
    const { key, value } = write;
    const records = buildBatch({
      records: [{ key: Buffer.from(key), value: value === null ? null : Buffer.from(value), timestamp: Date.now() }],
      ...(transaction && {
        producerId: transaction.producerId,
        producerEpoch: 0,
        baseSequence: 0,
        transactional: true,
      }),
    });
    const request = { acks: -1, timeoutMs: TIMEOUT_MS, transactionalId: "", produceVersion: 9, internal: false };
    const unfenced = { leaderEpoch: -1, ownerEpoch: -1, claimOffset: -1 };
    const result = await this.#leaderOf(topic)?.((broker, place, call) =>
      broker.append({ ...request, partitions: [{ ...place, ...unfenced, records }] }, call),
    );
    if (result === undefined) return false;
    this.models[topic].onAcknowledged(write, result.baseOffset);
    this.acked++;
    return true;
  }

  /** Committed offsets only grow, so the model can order the commits by them. */
  async #commitOffset(groupId: string): Promise<boolean> {
    const offset = ++this.#sequence;
    const write = Object.assign(this.models[OFFSETS].send(groupId, `<${offset}>`), { offset });
    const partitions = [
      { partitionIndex: 0, committedOffset: offset, committedLeaderEpoch: LAST_EPOCH, committedMetadata: write.value },
    ];
    const request = { groupId, topics: [{ name: "events", partitions }] };
    const response = await askCoordinator(this.client, { shardTopic: OFFSETS, id: groupId }, COMMIT, request);
    if (!this.#succeeded(response?.topics[0]?.partitions[0])) return false;
    if (write.state === "optional") write.state = "committed";
    this.acked++;
    return true;
  }

  async #readOffsets() {
    const entries: Entry[] = [];
    for (const key of GROUPS) {
      const offset = await readCommittedOffset(this.client, key, { topic: "events", partition: 0 });
      if (offset === undefined) return void (this.lastError = "OffsetFetch has failed");
      if (offset >= 0) entries.push({ offset, key, value: `<${offset}>` });
    }
    return { entries: entries.sort((a, b) => a.offset - b.offset), position: Infinity, highWatermark: Infinity };
  }

  async #readLog(topic: Topic) {
    const leader = this.#leaderOf(topic);
    const found = topic === "events" && leader && this.client.imageOf({ topic, partition: 0 });
    const follows = found && (await this.#follower.validate(this.client, found));
    const offsetAt = (timestamp: number) =>
      leader?.((broker, place, call) => {
        const partitions = [{ ...place, timestamp }];
        return broker.listOffsets({ replicaId: -1, isolationLevel: 0, timeoutMs: TIMEOUT_MS, partitions }, call);
      });
    const [start, end] = await Promise.all([offsetAt(EARLIEST), offsetAt(LATEST)]);
    if (!leader || !start || !end) return undefined;
    const reading = { entries: [] as Entry[], position: start.offset, highWatermark: end.offset };
    const consumer = { replicaId: -1, replicaEpoch: -1, isolationLevel: 1, rackId: "" };
    const limits = { maxWaitMs: 0, minBytes: 1, maxBytes: 100_000 };
    while (reading.position < end.offset) {
      const fetchOffset = reading.position;
      const wanted = { fetchOffset, lastFetchedEpoch: -1, logStartOffset: -1, highWatermark: -1, ...limits };
      const result = await leader((broker, place, call) =>
        broker.read({ ...consumer, ...limits, partitions: [{ ...place, ...wanted }] }, call),
      );
      const bytes = Buffer.concat(result?.records ?? []);
      let { byteOffset } = bytes;
      for (const batch of intactBatches(bytes)) {
        // A consumer stops at a corrupt batch.
        if (batch.byteOffset !== byteOffset) break;
        byteOffset += batch.length;
        if (follows) this.#follower.see(batch);
        const header = readBatchHeader(batch, 0);
        const isAborted = result!.aborted.some(({ producerId }) => producerId === header.producerId);
        if (!isAborted && !isControl(header.attributes)) reading.entries.push(...entriesOf(batch));
        reading.position = lastOffset(header) + 1;
      }
      if (reading.position > fetchOffset) continue;
      if (result) this.lastError = `${bytes.length > 0 ? "a corrupt batch" : "no records"} at offset ${fetchOffset}`;
      // The consumer may have to seek past a record of which no copy is left.
      if (topic !== "events" || this.models.events.required.some(({ offset }) => offset === fetchOffset)) break;
      reading.position++;
    }
    return reading;
  }

  /** Sends requests to the present leader in its present epoch. The result of a failed one is undefined. */
  #leaderOf(topic: Topic) {
    const { client } = this;
    const found = client.imageOf({ topic, partition: 0 });
    if (found === undefined || found.image.leader < 0) return void (this.lastError = "no leader");
    const place = { topicId: found.topicId, partition: 0, currentLeaderEpoch: found.image.leaderEpoch };
    return async <R extends { errorCode: number }>(send: Send<R>): Promise<R | undefined> => {
      const sending = send(client.peers.broker(found.image.leader), place, client.call(2 * TIMEOUT_MS));
      const result = (await sending.catch(() => undefined))?.partitions[0];
      return this.#succeeded(result) ? result : undefined;
    };
  }

  #succeeded(result: { errorCode: number } | undefined): boolean {
    if (result?.errorCode === KafkaError.NONE) return true;
    this.lastError = result ? kafkaErrorName(result.errorCode) : "no response";
    return false;
  }
}
