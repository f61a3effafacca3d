import { KafkaJSBrokerNotFound, KafkaJSDeleteTopicRecordsError, type OffsetAdmin, type TopicPartition } from "../api";
import { EARLIEST, ensure, ensureTopic, integerOf, isString, LATEST, readOffsets } from "../arguments";
import { byTopic, nameOf } from "../partitions";
import type { Session } from "../session";
import { protocolError } from "../translate-error";
import { describeGroup } from "./groups";

/**
 * The methods of kafkajs's admin client that concern offsets. As in kafkajs, offsets are strings, and `resetOffsets` commits
 * the placeholders -2 (earliest) or -1 (latest), which `resolveOffsets` later replaces with real offsets.
 */
export function offsetAdmin(session: Session): OffsetAdmin {
  const ensureGroup = (groupId: string) => ensure(groupId, `Invalid groupId ${groupId}`);

  async function partitionsOf(topics: string[]): Promise<TopicPartition[]> {
    topics.forEach(ensureTopic);
    const described = await session.use(({ admin }) => admin.describeTopics(topics));
    return described.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })));
  }

  async function offsetsAt(partitions: TopicPartition[], timestamp: number): Promise<(at: TopicPartition) => string> {
    const found = await session.use(({ admin }) =>
      admin.listOffsets(partitions, timestamp, { isolation: "read_committed" }),
    );
    return (at) => String(found.get(nameOf(at)));
  }

  const setOffsets: OffsetAdmin["setOffsets"] = async ({ groupId, topic, partitions }) => {
    ensureGroup(groupId);
    ensureTopic(topic);
    ensure(partitions?.length, "Invalid partitions");
    const offsets = readOffsets({ topics: [{ topic, partitions }] }).map((at) => ({
      ...at,
      metadata: at.metadata ?? "",
    }));
    const { state } = await describeGroup(session, groupId);
    ensure(
      state === "Empty" || state === "Dead",
      `The consumer group must have no running instances, current state: ${state}`,
    );
    await session.use(({ admin }) => admin.commitOffsets(groupId, offsets));
  };

  return {
    setOffsets,

    async resetOffsets({ groupId, topic, earliest }) {
      ensureGroup(groupId);
      const offset = String(earliest ? EARLIEST : LATEST);
      const partitions = (await partitionsOf([topic])).map(({ partition }) => ({ partition, offset }));
      await setOffsets({ groupId, topic, partitions });
    },

    async fetchOffsets({ groupId, topics, resolveOffsets }) {
      ensureGroup(groupId);
      ensure(!topics || Array.isArray(topics), "Expected topics array to be set");
      const partitions = topics?.length ? await partitionsOf(topics) : undefined;
      const committed = await session.use(({ admin }) => admin.committedOffsets(groupId, { partitions }));
      for (const end of resolveOffsets ? [EARLIEST, LATEST] : []) {
        const unresolved = committed.filter(({ offset }) => offset === end);
        const offsetOf = await offsetsAt(unresolved, end);
        for (const at of unresolved) at.offset = Number(offsetOf(at));
      }
      const result = byTopic(committed, ({ partition, offset, metadata }) => ({
        partition,
        offset: String(offset),
        metadata: metadata || null,
      }));
      if (resolveOffsets) for (const topic of result) await setOffsets({ groupId, ...topic });
      return result;
    },

    async fetchTopicOffsets(topic) {
      const partitions = await partitionsOf([topic]);
      const [low, high] = await Promise.all([offsetsAt(partitions, EARLIEST), offsetsAt(partitions, LATEST)]);
      return partitions.map((at) => ({ partition: at.partition, offset: high(at), high: high(at), low: low(at) }));
    },

    async fetchTopicOffsetsByTimestamp(topic, timestamp) {
      const timestampMs = integerOf(timestamp ?? LATEST);
      ensure(timestampMs >= EARLIEST, `The timestamp ${timestamp} is not a time in milliseconds`);
      const partitions = await partitionsOf([topic]);
      // The end is read first, so that a record that arrives in between is not skipped.
      const high = await offsetsAt(partitions, LATEST);
      const found = await offsetsAt(partitions, timestampMs);
      return partitions.map((at) => ({
        partition: at.partition,
        offset: Number(found(at)) >= 0 ? found(at) : high(at),
      }));
    },

    async deleteTopicRecords({ topic, partitions }) {
      ensure(topic && isString(topic), `Invalid topic "${topic}"`);
      ensure(partitions?.length, "Invalid partitions");
      const starts = readOffsets({ topics: [{ topic, partitions }] }).map(({ partition, offset }) => ({
        topic,
        partition,
        beforeOffset: offset,
      }));
      const { length: count } = await partitionsOf([topic]);
      const missing = partitions
        .filter(({ partition }) => partition >= count)
        .map((at) => ({
          ...at,
          error: new KafkaJSBrokerNotFound("Could not find the leader for the partition", { retriable: false }),
        }));
      if (missing.length > 0) throw new KafkaJSDeleteTopicRecordsError({ topic, partitions: missing });
      const results = await session.use(({ admin }) => admin.deleteRecords(starts));
      const failed = results.flatMap(({ partition, error }) =>
        error ? { ...partitions.find((at) => Number(at.partition) === partition)!, error: protocolError(error) } : [],
      );
      if (failed.length > 0) throw new KafkaJSDeleteTopicRecordsError({ topic, partitions: failed });
    },
  };
}
