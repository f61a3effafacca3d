import { gzipSync } from "node:zlib";
import { SeededRandom } from "@moldau/base";
import { checkBucket, type Finding } from "@moldau/cluster-bucket";
import { GROUP_METADATA_TOPIC, TRANSACTION_STATE_TOPIC } from "@moldau/metadata";
import { buildBatch, Codec, patchBatch } from "@moldau/record-batch";
import { Cluster, type Disks, type Site } from "./cluster";
import { beginTransaction } from "./coordinated-transaction";
import { BucketDamage } from "./damage";
import { check, type Entry, ModelLog, ModelSchemas, type Topic, TOPICS } from "./model";
import { registeredSchemas, registerSchema, SCHEMAS_TOPIC } from "./registry";
import { append, commitOffset, committedOffset, endTransaction, readAll, remoteLogs, upload } from "./requests";

const SMALL = { "internal.segment.bytes": "300", "file.delete.delay.ms": "0" };
const TIERED = { ...SMALL, "remote.storage.enable": "true" };
const COMPACTED = {
  ...SMALL,
  "cleanup.policy": "compact",
  "min.cleanable.dirty.ratio": "0.01",
  "delete.retention.ms": "500",
};
const CONFIGS = {
  plain: TIERED,
  transactional: TIERED,
  compacted: COMPACTED,
  local: SMALL,
  [SCHEMAS_TOPIC]: { ...COMPACTED, "internal.segment.bytes": "1000" },
  [GROUP_METADATA_TOPIC]: COMPACTED,
  [TRANSACTION_STATE_TOPIC]: { "cleanup.policy": "compact" },
};
/** The client chooses most producer ids itself, above those that the coordinator assigns. */
const FIRST_PRODUCER_ID = 1_000_000;

/** The current cluster, its workload, and the model that it is compared with. */
export class Scene {
  readonly logs = Object.fromEntries(TOPICS.map((topic) => [topic, new ModelLog(topic)])) as Record<Topic, ModelLog>;
  readonly schemas = new ModelSchemas();
  readonly damage: BucketDamage;
  cluster: Cluster;
  random: SeededRandom;
  /** The group's commits, from the last one that must survive the loss of all disks. */
  commits = [-1];
  acked = 0;
  polled = 0;
  /** How often the last copy of a segment was damaged, which is the only reason for another outcome than the model's. */
  reportedLosses = 0;
  #serial = 0;

  constructor(readonly site: Site) {
    this.damage = new BucketDamage(site.store);
    this.random = new SeededRandom(site.seed);
    this.cluster = new Cluster(site);
  }

  async createTopics(): Promise<void> {
    await this.cluster.until("the start", () => this.cluster.isReady);
    const size = { partitions: 1, replicationFactor: this.site.brokers.length };
    const isWanted = ([key]: [string, string]) =>
      !this.site.hasDefaults || key === "cleanup.policy" || key === "remote.storage.enable";
    await this.cluster.admin.createTopics(
      Object.entries(CONFIGS).map(([name, configs]) => ({
        name,
        ...size,
        configs: Object.entries(configs).filter(isWanted),
      })),
    );
    await this.write();
    await this.upload();
    // The metadata is uploaded a second after its change.
    await this.cluster.sleep(1_100);
  }

  async start(options: { disks?: Disks; config?: Record<string, string> }): Promise<void> {
    this.cluster = new Cluster(this.site, options);
    await this.cluster.until("the start", () => this.cluster.isReady);
  }

  async stop(): Promise<Disks> {
    const disks = await this.cluster.stop({ isRolling: this.random.chance(0.5) });
    if (this.site.store.failure === undefined) this.#noteSafe();
    return disks;
  }

  async upload(options?: { verifies: boolean }): Promise<void> {
    await upload(this.cluster, options);
    this.#noteSafe();
  }

  idOf(topic: string): string {
    return this.cluster.admin.client.imageOf({ topic, partition: 0 })!.topicId;
  }

  async write(): Promise<void> {
    const { random, logs } = this;
    if (random.chance(0.7)) await this.#registerSchema();
    for (const topic of ["plain", "compacted", "local"] as const) {
      for (let left = 1 + random.below(topic === "local" ? 3 : 8); left > 0; left--)
        logs[topic].entries.push(...(await this.#append(topic)));
    }
    // Transactions overlap each other and the ends of segments.
    const open = Array.from({ length: 1 + random.below(3) }, () => ({
      producerId: FIRST_PRODUCER_ID + ++this.#serial,
      entries: [] as Entry[],
    }));
    while (open.length > 0) {
      const at = random.below(open.length);
      const { producerId, entries } = open[at]!;
      entries.push(...(await this.#append("transactional", { producerId, baseSequence: entries.length })));
      if (random.chance(0.5)) continue;
      const commit = random.chance(0.5);
      await endTransaction(this.cluster, "transactional", { producerId, commit });
      if (commit) logs.transactional.entries.push(...entries);
      open.splice(at, 1);
    }
    this.commits.push(logs.plain.endOffset - random.below(2));
    await commitOffset(this.cluster, this.commits.at(-1)!);
  }

  /**
   * Leaves a transaction open, which holds back the last stable offset, and returns how to end it. With `overlaps`, an
   * earlier transaction ends after its beginning.
   */
  async writeAfterOpenTransaction(topic: Topic, { overlaps = false } = {}): Promise<() => Promise<void>> {
    const begin = async () => {
      const producerId = FIRST_PRODUCER_ID + ++this.#serial;
      const entries = await this.#append(topic, { producerId, baseSequence: 0 });
      return async () => {
        const commit = this.random.chance(0.5);
        await endTransaction(this.cluster, topic, { producerId, commit });
        if (commit) this.logs[topic].entries.push(...entries);
      };
    };
    const endEarlier = overlaps ? await begin() : undefined;
    const end = await begin();
    await endEarlier?.();
    this.logs[topic].entries.push(...(await this.#append(topic)));
    return end;
  }

  /** Commits through the coordinator, which cannot write one of the markers at first. */
  async commitWithLateMarker(): Promise<void> {
    const { cluster, random } = this;
    const topics = ["transactional", "compacted"] as const;
    const { commit, ...producer } = await beginTransaction(cluster, `t${++this.#serial}`, topics);
    for (const topic of topics)
      this.logs[topic].entries.push(...(await this.#append(topic, { ...producer, baseSequence: 0 })));
    cluster.delayMarkers(random.pick(topics), random.pick([200, 3_000, 8_000]));
    await commit();
  }

  async compare(topics: readonly Topic[] = TOPICS): Promise<void> {
    for (const topic of topics) {
      const read = await readAll(this.cluster, topic, this.logs[topic].startOffset);
      check(read !== undefined, "unrepaired", `${topic} has a damaged object, although its records are not lost`);
      this.logs[topic].compare(read!);
      this.polled += read!.length;
    }
    this.schemas.compare(await registeredSchemas(this.cluster));
    const offset = await committedOffset(this.cluster);
    check(
      offset === this.commits.at(-1),
      "wrong-records",
      `the group is at ${offset} instead of ${this.commits.at(-1)}`,
    );
  }

  /** `moldau bucket verify` or `repair`. */
  async checkBucket(action: "verify" | "repair" | "accept-loss"): Promise<readonly Finding[]> {
    const { findings } = await checkBucket({
      store: this.site.store.connect(),
      action,
      readsRecords: true,
      nowMs: Date.now(),
    });
    for (const finding of findings) this.site.note(`${action}: ${JSON.stringify(finding)}`);
    return findings;
  }

  /** After an event without damage, neither health nor the check of the bucket may report any. */
  async expectNoAlarm(): Promise<void> {
    const errors = (await remoteLogs(this.cluster)).flatMap(({ remoteError }) => remoteError ?? []);
    const alarms = [...errors, ...(await this.checkBucket("verify"))];
    check(alarms.length === 0, "false-alarm", JSON.stringify(alarms));
  }

  /** Health and the bucket must become flawless, so that the next event begins without damage. */
  async heal(): Promise<void> {
    await this.checkBucket("repair");
    await this.upload({ verifies: true });
    const [left] = await this.checkBucket("verify");
    check(left === undefined, "unrepaired", JSON.stringify(left));
    await this.cluster.until("health", async () =>
      (await remoteLogs(this.cluster)).every(({ remoteError }) => remoteError === undefined),
    );
  }

  async #registerSchema(): Promise<void> {
    const name = `s${++this.#serial}`;
    const schema = JSON.stringify({ type: "fixed", name, size: 1 });
    this.schemas.add(await registerSchema(this.cluster, { subject: name, schema }), schema);
  }

  async #append(
    topic: Topic,
    transaction?: { producerId: number; producerEpoch?: number; baseSequence: number },
  ): Promise<Entry[]> {
    const { random } = this;
    const drafts = Array.from({ length: 1 + random.below(2) }, () => ({
      key: `k${random.below(6)}`,
      value: topic === "compacted" && random.chance(0.2) ? null : `v${++this.#serial}`,
    }));
    const records = drafts.map(({ key, value }) => ({
      key: Buffer.from(key),
      value: value === null ? null : Buffer.from(value),
      timestamp: Date.now(),
    }));
    const batch = buildBatch({
      records,
      ...(this.site.seed % 3 === 0 && {
        codec: Codec.gzip,
        compress: (_: number, bytes: Uint8Array) => gzipSync(bytes),
      }),
      ...(transaction && { producerEpoch: 0, ...transaction, transactional: true }),
    });
    // Sarama up to 1.45 sends no maximum timestamp.
    if (this.#serial % 2 === 0) patchBatch(batch, 0, { baseOffset: 0, partitionLeaderEpoch: -1, maxTimestamp: -1 });
    const baseOffset = await append(this.cluster, topic, batch);
    this.acked += drafts.length;
    return drafts.map((each, at) => ({ ...each, offset: baseOffset + at }));
  }

  #noteSafe(): void {
    for (const log of Object.values(this.logs)) log.safeOffset = log.endOffset;
    this.commits = this.commits.slice(-1);
    this.schemas.noteSafe();
  }
}
