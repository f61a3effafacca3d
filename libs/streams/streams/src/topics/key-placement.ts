// Joined topics must have each key in the same partition. The default partitioner of librdkafka (CRC-32) differs from Java's (murmur2).
import { partitionOfKey } from "@moldau/base";
import type { InputRecord, TopologyPlan } from "@moldau/topology";

/** The number of inspected records of each delivery to a task. */
const INSPECTED_MAX = 4;
/** If this many different keys are where murmur2 puts them, the topic is taken to use murmur2. */
const KEYS_AS_PROOF = 24;

interface Evidence {
  /** Hashes of keys that are where murmur2 puts them. */
  readonly placed: Set<number>;
  misplaced: string | undefined;
  isReported: boolean;
}

/** Samples the keys of joined input topics, and warns if one topic follows murmur2 and its partner does not. */
export class KeyPlacement {
  private readonly inputs = new Map<string, Evidence>();

  constructor(
    private readonly plan: Pick<TopologyPlan, "copartitionGroups" | "repartitionTopics">,
    private readonly partitionCounts: ReadonlyMap<string, number>,
    private readonly report: (message: string) => void,
  ) {
    for (const topic of plan.copartitionGroups.flat()) {
      if (partitionCounts.get(topic) === 1 || plan.repartitionTopics.some(({ name }) => name === topic)) continue;
      this.inputs.set(topic, { placed: new Set(), misplaced: undefined, isReported: false });
    }
  }

  /** Checks whether the keys of some records are in the expected partition. The records must be from one partition. */
  inspect(records: readonly Pick<InputRecord, "topic" | "partition" | "offset" | "key">[]): void {
    const evidence = records[0] && this.inputs.get(records[0].topic);
    if (evidence === undefined || evidence.misplaced !== undefined) return;
    const wasProven = evidence.placed.size >= KEYS_AS_PROOF;
    for (const { topic, partition, offset, key } of records.slice(0, wasProven ? INSPECTED_MAX : 2 * KEYS_AS_PROOF)) {
      if (key === null) continue;
      const expected = partitionOfKey(key, this.partitionCounts.get(topic)!);
      if (expected !== partition)
        evidence.misplaced ??= `The key at offset ${offset} of ${topic}-${partition} belongs in partition ${expected}`;
      else if (!wasProven) evidence.placed.add(partitionOfKey(key, 2 ** 30));
    }
    if (evidence.misplaced !== undefined || (!wasProven && evidence.placed.size >= KEYS_AS_PROOF)) this.compare();
  }

  /** Reports misplaced keys only if a joined topic uses murmur2. Topics that share another partitioner are joined correctly. */
  private compare(): void {
    for (const group of this.plan.copartitionGroups) {
      const partner = group.find((topic) => this.usesMurmur2(topic));
      for (const evidence of group.map((topic) => this.inputs.get(topic))) {
        if (partner === undefined || evidence?.misplaced === undefined || evidence.isReported) continue;
        evidence.isReported = true;
        this.report(
          `${evidence.misplaced} by the partitioner of ${partner}, so their join misses results. ` +
            "Give a table the option repartition: true, or call repartition() on a stream, and reset the application.",
        );
      }
    }
  }

  private usesMurmur2(topic: string): boolean {
    const evidence = this.inputs.get(topic);
    if (evidence) return evidence.misplaced === undefined && evidence.placed.size >= KEYS_AS_PROOF;
    return this.plan.repartitionTopics.some(({ name, hasPartitioner }) => name === topic && !hasPartitioner);
  }
}
