import { KafkaError, type SeededRandom } from "@moldau/base";
import { buildBatch } from "@moldau/record-batch";
import type { Client } from "../clients/client";
import type { Topic } from "./cache-plan";
import { ABORTED } from "./model";

const TIMEOUT_MS = 2_000;
/** A leader's memory has no batch above 256 KB, so the gateway has to read such a batch itself. */
const LARGE_BYTES = 270_000;

type Broker = ReturnType<Client["peers"]["broker"]>;
type Place = { topicId: string; partition: number };

export function appendTo(client: Client, broker: Broker, place: Place, batch: Uint8Array) {
  const request = { acks: -1, timeoutMs: TIMEOUT_MS, transactionalId: "", produceVersion: 9, internal: false };
  const unfenced = { leaderEpoch: -1, ownerEpoch: -1, claimOffset: -1 };
  const partitions = [{ ...place, ...unfenced, records: new Uint8Array(batch) }];
  return broker.append({ ...request, partitions }, client.call(2 * TIMEOUT_MS));
}

/** Writes to the leaders directly, so that no append tells a broker which fetches a gateway has received. Each value is unique. */
export class Writers {
  isPaused = false;
  acked = 0;
  #serial = 0;

  constructor(
    private readonly client: Client,
    private readonly random: SeededRandom,
  ) {}

  async writePlain(topic: Topic): Promise<never> {
    const { random } = this;
    for (; ; await this.#rest()) {
      const records = this.#records("plain", topic === "users" ? 1 : 1 + random.below(3), 40);
      await this.#append(topic, buildBatch({ records }));
    }
  }

  /** Afterwards the leader reads the topic's earlier batches from its disk. */
  async writeLarge(topic: Topic): Promise<void> {
    await this.#append(topic, buildBatch({ records: this.#records("large", 1, LARGE_BYTES) }));
  }

  /** Two of these interleave. A producer's next transaction shows whether a response lists an aborted one for too long. */
  async writeTransactions(producerId: number): Promise<never> {
    const { random } = this;
    for (let baseSequence = 0; ; await this.#rest()) {
      const commit = random.chance(0.6);
      for (let left = 1 + random.below(2); left > 0; left--) {
        const records = this.#records(commit ? "committed" : ABORTED, 1 + random.below(2), 40);
        const producer = { producerId, producerEpoch: 0, baseSequence, transactional: true };
        await this.#append("orders", buildBatch({ records, ...producer }));
        baseSequence += records.length;
        await this.client.sleep(random.below(40));
      }
      const marker = { producerId, commit, producerEpoch: 0, coordinatorEpoch: 1, transactionVersion: 1 };
      await this.toLeader("orders", async (broker, place) => {
        const request = { timeoutMs: TIMEOUT_MS, markers: [{ ...marker, partitions: [place] }] };
        return (await broker.writeMarkers(request, this.client.call(2 * TIMEOUT_MS))).markers[0]!;
      });
    }
  }

  /** Repeats a request until the topic's leader accepts it. */
  async toLeader(
    topic: Topic,
    send: (broker: Broker, place: Place) => Promise<{ partitions: { errorCode: number }[] }>,
  ): Promise<void> {
    for (const { client } = this; ; await client.sleep(50)) {
      const found = client.imageOf({ topic, partition: 0 });
      if (found === undefined || found.image.leader < 0) continue;
      const place = { topicId: found.topicId, partition: 0 };
      const reply = await send(client.peers.broker(found.image.leader), place).catch(() => undefined);
      if (reply?.partitions[0]!.errorCode === KafkaError.NONE) return;
    }
  }

  async #append(topic: Topic, batch: Uint8Array): Promise<void> {
    await this.toLeader(topic, (broker, place) => appendTo(this.client, broker, place, batch));
    this.acked++;
  }

  #records(prefix: string, count: number, sizeBytes: number) {
    return Array.from({ length: count }, () => ({
      key: Buffer.from(`key-${this.random.below(6)}`),
      value: Buffer.from(`${prefix}-${++this.#serial}`.padEnd(sizeBytes)),
      timestamp: Date.now(),
    }));
  }

  async #rest(): Promise<void> {
    do await this.client.sleep(this.random.below(120));
    while (this.isPaused);
  }
}
