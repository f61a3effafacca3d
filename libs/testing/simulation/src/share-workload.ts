import { KafkaError, type NodeId, SeededRandom } from "@moldau/base";
import type { HistoryEvent, LeaderEvent } from "@moldau/history";
import { SHARE_GROUP_STATE_TOPIC } from "@moldau/metadata";
import {
  ApiKey,
  Reader,
  readIncrementalAlterConfigsResponse,
  writeIncrementalAlterConfigsRequest,
  Writer,
} from "@moldau/protocol";
import { batchesOf, readRecords } from "@moldau/record-batch";
import { type Admin, kafkaCall } from "./clients/admin";
import { type ClientOptions, nameOf, type TopicPartition } from "./clients/client";
import { ShareMember } from "./clients/share-member";
import type { Consumer } from "./clients/consumer";
import type { KafkaPorts } from "./network/kafka-ports";
import type { SimulatedNode } from "./node/simulated-node";
import type { Plan } from "./plan";
import type { VirtualTime } from "./time/virtual-time";

const GROUP = "queue";
const GROUP_RESOURCE = 32;
const DEAD_LETTERS = { topic: "dlq.queue", partition: 0 };
const SAFE = ["min.insync.replicas", "2"] as const;
/** The minimum in the configuration of these runs. */
const LOCK_MS = 1_000;
/** Time limit for finishing all records after everything has healed. */
const DRAIN_MS = 200_000;

const decoder = new TextDecoder();

/** What the workload needs of a run. */
interface World {
  readonly plan: Plan;
  readonly time: VirtualTime;
  readonly ports: KafkaPorts;
  readonly admin: Admin;
  readonly history: HistoryEvent[];
  readonly partitions: readonly TopicPartition[];
  readonly brokers: readonly SimulatedNode[];
  readonly consumers: readonly Consumer[];
}

/** A share group that works on the topic of a run, with settings that follow from the seed. */
export class ShareWorkload {
  readonly #members: ShareMember[] = [];
  readonly #readCommitted: boolean;
  /** The dead-letter topic is created only at the end of the run. */
  readonly #isTopicMissing: boolean;
  readonly #configs: Record<string, string | number | boolean>;

  constructor(
    private readonly world: World,
    private readonly clientOptions: () => ClientOptions,
  ) {
    const random = new SeededRandom(world.plan.seed ^ 0x7a3d91c5);
    this.#readCommitted = random.chance(0.7);
    this.#configs = {
      "share.auto.offset.reset": "earliest",
      "share.isolation.level": this.#readCommitted ? "read_committed" : "read_uncommitted",
      "share.record.lock.duration.ms": LOCK_MS,
      "share.delivery.count.limit": random.pick([2, 5]),
      "errors.deadletterqueue.topic.name": DEAD_LETTERS.topic,
      "moldau.share.retry.backoff.ms": random.pick([0, 0, 40]),
      "moldau.share.delivery.delay.ms": random.pick([0, 0, 0, 100]),
      "moldau.share.order.by.key": random.chance(0.25),
    };
    this.#isTopicMissing = random.chance(0.3);
  }

  /** Creates the topics and configures the group. Call it in the administrator's process. */
  async prepare(): Promise<void> {
    const { admin, plan } = this.world;
    await admin.createTopics([
      { name: SHARE_GROUP_STATE_TOPIC, partitions: plan.shards, replicationFactor: 3, configs: [SAFE] },
    ]);
    if (!this.#isTopicMissing) await this.#createDeadLetterTopic();
    const writer = new Writer();
    const configs = Object.entries(this.#configs).map(([name, value]) => ({
      name,
      configOperation: 0,
      value: String(value),
    }));
    writeIncrementalAlterConfigsRequest(
      writer,
      { resources: [{ resourceType: GROUP_RESOURCE, resourceName: GROUP, configs }] },
      1,
    );
    for (; ; await admin.client.sleep(100)) {
      const reply = await admin.ask(kafkaCall(ApiKey.IncrementalAlterConfigs, 1, writer.toBytes()));
      const result = reply && readIncrementalAlterConfigsResponse(new Reader(reply.body), 1).responses[0];
      if (result?.errorCode === KafkaError.NONE) break;
    }
    // Every broker must know the settings before the first fetch.
    const isKnown = () =>
      this.world.brokers.every(({ image }) => (image?.configs(GROUP_RESOURCE, GROUP).size ?? 0) > 0);
    while (!isKnown()) await admin.client.sleep(10);
  }

  #createDeadLetterTopic(): Promise<void> {
    const configs = [SAFE, ["errors.deadletterqueue.group.enable", "true"]] as const;
    return this.world.admin.createTopics([{ name: DEAD_LETTERS.topic, partitions: 1, replicationFactor: 3, configs }]);
  }

  start(): void {
    const { plan, ports, partitions } = this.world;
    const bootstrapPorts = plan.nodes.flatMap(({ bootstrapPort }) => bootstrapPort ?? []);
    const shared = {
      group: GROUP,
      partitions,
      lockMs: LOCK_MS,
      ports,
      bootstrapPorts,
      leaderEpochOf: this.#leaderEpochOf,
    };
    for (let i = 0; i < plan.shareMembers; i++) {
      const member = new ShareMember({ ...this.clientOptions(), ...shared });
      this.#members.push(member);
      member.start();
    }
  }

  readonly #leaderEpochOf = (brokerId: NodeId, partition: TopicPartition, sinceMs: number): number | undefined => {
    const { history } = this.world;
    const name = nameOf(partition);
    const last = history
      .filter(
        (event): event is LeaderEvent => event.type === "leader" && event.node === brokerId && event.partition === name,
      )
      .at(-1);
    return last !== undefined && last.atMs < sinceMs ? last.leaderEpoch : undefined;
  };

  /** Lets the group finish all records, and reads its dead letters. The producers must have stopped. */
  async drain(): Promise<void> {
    const { time, admin, history, partitions } = this.world;
    let missing: string | undefined = "nothing was described";
    admin.client.run(async () => {
      if (this.#isTopicMissing) await this.#createDeadLetterTopic();
      while (admin.client.imageOf(DEAD_LETTERS) === undefined) await admin.client.sleep(50);
      while ((missing = (await this.#unfinished()) ?? (await this.#readDeadLetters())) !== undefined)
        await admin.client.sleep(200);
    });
    await time.run(time.nowMs + DRAIN_MS, () => missing === undefined);
    for (const { client } of this.#members) client.stopped = true;
    history.push({
      type: "share-drained",
      group: GROUP,
      partitions: partitions.map(nameOf),
      isolation: this.#readCommitted ? "read_committed" : "read_uncommitted",
      completed: missing === undefined,
      detail: missing,
      atMs: time.nowMs,
    });
  }

  /** Describes a partition whose records are not all finished. */
  async #unfinished(): Promise<string | undefined> {
    const { client } = this.world.admin;
    for (const each of this.world.partitions) {
      const { topicId, image } = client.imageOf(each)!;
      const request = { groupId: GROUP, partitions: [{ topicId, partition: each.partition }] };
      const reply = await client.peers
        .broker(image.leader)
        .describeSharePartitions(request, client.call(4_000))
        .catch(() => undefined);
      const found = reply?.partitions[0];
      // A new leader's high watermark may be behind.
      const readOffset = Math.max(...this.world.consumers.map(({ positions }) => positions.get(nameOf(each)) ?? 0));
      if (found?.errorCode !== KafkaError.NONE || found.startOffset < Math.max(found.endOffset, readOffset)) {
        return `${nameOf(each)}: ${JSON.stringify(found)}`;
      }
    }
    return undefined;
  }

  /** Returns why they cannot be read, if that is so. */
  async #readDeadLetters(): Promise<string | undefined> {
    const { admin, history, time } = this.world;
    const { client } = admin;
    const { topicId, image } = client.imageOf(DEAD_LETTERS)!;
    for (let fetchOffset = 0; ;) {
      const position = {
        currentLeaderEpoch: image.leaderEpoch,
        fetchOffset,
        lastFetchedEpoch: -1,
        logStartOffset: -1,
        highWatermark: -1,
      };
      const partitions = [{ topicId, partition: 0, maxBytes: 1 << 20, ...position }];
      // Up to the log end, as a coordinator reads.
      const request = {
        replicaId: -2,
        replicaEpoch: -1,
        maxWaitMs: 0,
        minBytes: 0,
        maxBytes: 1 << 20,
        isolationLevel: 0,
        rackId: "",
        partitions,
      };
      const result = (
        await client.peers
          .broker(image.leader)
          .read(request, client.call(4_000))
          .catch(() => undefined)
      )?.partitions[0];
      if (result?.errorCode !== KafkaError.NONE) return "the dead letters cannot be read";
      const bytes = Buffer.concat(result.records);
      if (bytes.length === 0) return undefined;
      for (const { offset, headers } of [...batchesOf(bytes)].flatMap((batch) => readRecords(bytes, batch.position))) {
        const field = (name: string) =>
          decoder.decode(headers.find(({ key }) => key === `__dlq.errors.${name}`)!.value!);
        const partition = `${field("topic")}-${field("partition")}`;
        history.push({
          type: "dead-letter",
          group: field("group"),
          partition,
          offset: Number(field("offset")),
          atMs: time.nowMs,
        });
        fetchOffset = offset + 1;
      }
    }
  }
}
