import { describeError } from "@moldau/admin-kit";
import { hasCode, KafkaError } from "@moldau/base";
import { type Admin, type ClientOptions, createProducer, type Producer } from "@moldau/client";
import { keyOf, type Ownership, RESOURCE_TYPES } from "../planner/resource";
import { ApplyError, type Warn } from "../problems";
import { brokerCount } from "./brokers";
import { ignoring, once, type OwnershipStore } from "./driver";

export const OWNERSHIP_TOPIC = "_moldau-apply";
const topic = OWNERSHIP_TOPIC;

/**
 * Stores the ownership records, which say who has applied each resource, so that `moldau apply --prune` deletes only its
 * owner's resources. They are JSON in a compacted topic, which the first write creates. A lost record only prevents deletions.
 */
export class OwnershipTopic implements OwnershipStore {
  private producer: Producer | undefined;
  private exists = false;

  constructor(
    private readonly admin: Admin,
    private readonly client: ClientOptions,
    private readonly warn: Warn,
  ) {}

  read(): Promise<Map<string, Ownership>> {
    return this.readAll().catch(throwExplained);
  }

  async write(key: string, record: Ownership | undefined): Promise<void> {
    if (!this.exists) await this.create().catch(throwExplained);
    this.producer ??= createProducer(this.client);
    await this.producer
      .send({ topic, partition: 0, key, value: record ? JSON.stringify(record) : null })
      .catch(throwExplained);
  }

  async close(): Promise<void> {
    await this.producer?.close();
  }

  /** Creates the topic with up to three replicas, or with fewer if too few brokers can take them. */
  private readonly create = once(async () => {
    const configs = { "cleanup.policy": "compact", "segment.bytes": String(16 * 1024 * 1024) };
    for (let replicationFactor = Math.min(3, await brokerCount(this.admin)); ; replicationFactor--) {
      try {
        return await this.admin
          .createTopic({ name: topic, partitions: 1, replicationFactor, prefersDefaultFactor: true, configs })
          .catch(ignoring(KafkaError.TOPIC_ALREADY_EXISTS));
      } catch (error) {
        if (replicationFactor <= 1 || !hasCode(error, KafkaError.INVALID_REPLICATION_FACTOR)) throw error;
        this.warn(
          `too few brokers can take replicas of ${topic}; add them later with moldau partition set-replication`,
        );
      }
    }
  });

  private async readAll(): Promise<Map<string, Ownership>> {
    const { admin } = this;
    const found = new Map<string, Ownership>();
    this.exists =
      (await admin.describeTopics([topic]).catch(ignoring(KafkaError.UNKNOWN_TOPIC_OR_PARTITION))) !== undefined;
    if (!this.exists) return found;
    const at = { topic, partition: 0 };
    const offsetAt = async (where: "earliest" | "latest") => (await admin.listOffsets([at], where)).get(`${topic}-0`)!;
    for (let offset = await offsetAt("earliest"), end = await offsetAt("latest"); offset < end;) {
      const { records, nextOffset } = await admin.readRecords({ ...at, offset }, { bytesMax: 1024 * 1024 });
      if (nextOffset <= offset) throw new Error(`offset ${offset} cannot be read; see moldau cluster health`);
      for (const { key, value } of records) {
        // The result is null for a tombstone, and undefined for a value that is not an ownership record.
        const record = value && parse(Buffer.from(value).toString());
        if (record) found.set(keyOf(record), record);
        else found.delete(Buffer.from(key ?? []).toString());
        if (record === undefined) this.warn(`${topic} has records that this release cannot read; they are ignored`);
      }
      offset = nextOffset;
    }
    return found;
  }
}

function parse(text: string): Ownership | undefined {
  try {
    const record = JSON.parse(text) as Ownership;
    return RESOURCE_TYPES.includes(record.type) && typeof record.name === "string" && Array.isArray(record.keys)
      ? record
      : undefined;
  } catch {
    return undefined;
  }
}

function throwExplained(error: unknown): never {
  const reason = hasCode(error, KafkaError.TOPIC_AUTHORIZATION_FAILED)
    ? "this user needs the permission read for diff, and also write and create for apply"
    : describeError(error);
  throw new ApplyError([`cannot use the topic ${topic}, which records the owners of resources: ${reason}`]);
}
