// Joined topics must have each key in the same partition. Any partitioner will do if all of them share it, so a key is misplaced only
// on evidence: it is in two partitions, or one topic follows a known partitioner and another one does not.
import { crc32 } from "node:zlib";
import { partitionOfKey } from "@moldau/base";
import type { TopicPartitionName } from "@moldau/client";
import { resetAdvice } from "@moldau/problems";
import type { InputRecord, TopologyPlan } from "@moldau/topology";
import { StreamsRuntimeError } from "../errors";

/** The defaults of Java and of librdkafka. Each takes the remainder of its hash. Repartition topics have the first. */
const PARTITIONERS = [
  { name: "murmur2", hashOf: (key: Uint8Array) => partitionOfKey(key, 2 ** 31) },
  { name: "CRC-32", hashOf: (key: Uint8Array) => crc32(key) },
] as const;
/** If this many different keys are where a partitioner puts them, and no key is elsewhere, the topic follows that partitioner. */
const KEYS_AS_PROOF = 24;
const REMEMBERED = { keysMax: 1024, keyBytesMax: 1024 } as const;

export type KeyedRecord = Pick<InputRecord, "topic" | "partition" | "offset" | "key">;

interface Input {
  readonly topic: string;
  readonly partitions: number;
  readonly group: Group;
  /** The hashes of its first keys. */
  readonly keys: Set<number>;
  /** For each partitioner, a record that is not where that partitioner puts it. */
  readonly exceptions: (string | undefined)[];
}

interface Group {
  readonly inputs: Input[];
  readonly repartitionTopic: string | undefined;
  /** The first record of each of the first keys, by the key's hash. */
  readonly firsts: Map<number, KeyedRecord>;
}

const placeOf = ({ topic, partition, offset }: KeyedRecord): string => `offset ${offset} of ${topic}-${partition}`;

/** Collects the evidence on where the joined input topics of a topology have their keys. */
export class KeyPlacement {
  /** Set when a key is known to be misplaced. */
  error: StreamsRuntimeError | undefined;
  private readonly inputs = new Map<string, Input>();

  constructor(
    private readonly plan: Pick<
      TopologyPlan,
      "applicationId" | "checksKeyPlacement" | "copartitionGroups" | "repartitionTopics"
    >,
    partitionCounts: ReadonlyMap<string, number>,
  ) {
    const internal = new Map(plan.repartitionTopics.map((topic) => [topic.name, topic]));
    for (const topics of plan.checksKeyPlacement ? plan.copartitionGroups : []) {
      const repartitionTopic = topics.find((topic) => internal.get(topic)?.hasPartitioner === false);
      const group: Group = { inputs: [], repartitionTopic, firsts: new Map() };
      for (const topic of topics) {
        const partitions = partitionCounts.get(topic)!;
        if (partitions === 1 || internal.has(topic)) continue;
        const input = { topic, partitions, group, keys: new Set<number>(), exceptions: [] };
        group.inputs.push(input);
        this.inputs.set(topic, input);
      }
    }
  }

  /**
   * Takes records of one topic. If they tell something new that only other partitions can confirm or contradict, it returns those
   * partitions. That happens at most about `KEYS_AS_PROOF` times for a topic.
   */
  inspect(records: readonly KeyedRecord[]): TopicPartitionName[] | undefined {
    const input = records[0] && this.inputs.get(records[0].topic);
    if (input === undefined || this.error) return undefined;
    let hasNews = false;
    for (const record of records) if (this.add(input, record)) hasNews = true;
    if (!hasNews) return undefined;
    const { group } = input;
    this.compare(group);
    if (group.repartitionTopic !== undefined) return undefined;
    return group.inputs.flatMap(({ topic, partitions }) =>
      Array.from({ length: partitions }, (_, partition) => ({ topic, partition })),
    );
  }

  /** Returns whether the record has changed what is known about its topic. */
  private add({ partitions, group: { firsts }, keys, exceptions }: Input, record: KeyedRecord): boolean {
    const { topic, partition, offset, key } = record;
    // librdkafka treats an empty key like a missing one.
    if (key === null || key.length === 0) return false;
    const hash = PARTITIONERS[0].hashOf(key);
    let isNews = keys.size < KEYS_AS_PROOF && !keys.has(hash);
    if (isNews) keys.add(hash);
    for (let index = 0; index < PARTITIONERS.length; index++) {
      if (exceptions[index] !== undefined) continue;
      if ((index === 0 ? hash : PARTITIONERS[index]!.hashOf(key)) % partitions === partition) continue;
      exceptions[index] = placeOf(record);
      isNews = true;
    }
    const first = firsts.get(hash);
    if (first === undefined) {
      if (firsts.size < REMEMBERED.keysMax && key.length <= REMEMBERED.keyBytesMax)
        firsts.set(hash, { topic, partition, offset, key: Uint8Array.from(key) });
    } else if (first.partition !== partition && Buffer.compare(first.key!, key) === 0) {
      this.reject(`The records at ${placeOf(first)} and at ${placeOf(record)} have the same key`, [first.topic, topic]);
    }
    return isNews;
  }

  private compare({ inputs, repartitionTopic }: Group): void {
    for (const [index, { name }] of PARTITIONERS.entries()) {
      const proven = inputs.find(({ keys, exceptions }) => keys.size >= KEYS_AS_PROOF && !exceptions[index]);
      const follower = proven?.topic ?? (index === 0 ? repartitionTopic : undefined);
      const other = inputs.find(({ exceptions }) => exceptions[index]);
      if (follower === undefined || other === undefined) continue;
      const evidence = `${follower} is partitioned by ${name}, but the key at ${other.exceptions[index]} is not`;
      this.reject(evidence, [follower, other.topic]);
    }
  }

  private reject(evidence: string, topics: readonly string[]): void {
    if (this.error) return;
    const foreign = [...new Set(topics)].filter((topic) => this.inputs.get(topic)?.exceptions[0] !== undefined);
    this.error = new StreamsRuntimeError(
      "NOT_COPARTITIONED",
      `${evidence}, so a join would miss results. Repartition ${foreign.join(" and ")}: call repartition() on a stream, ` +
        `or give a table the option repartition: true. If its records are in a store, reset the application too. ${resetAdvice(this.plan.applicationId)}`,
    );
  }
}
