import {
  type ClusterView,
  type GroupOverrides,
  type MatchedTopics,
  type PartitionRewind,
  type TopicFacts,
  type TopicRacks,
  topicRacksOf,
} from "../index";

/** Topics for tests. Their ids contain their names, so that tests can show names. */
export class FakeTopics implements ClusterView {
  topicsVersion = 0;
  isCrowded = (): boolean => false;
  readonly groupOverrides = new Map<string, GroupOverrides>();
  /** By `TOPIC-PARTITION`. */
  readonly partitionRewinds = new Map<string, PartitionRewind[]>();
  private readonly topics = new Map<string, TopicFacts>();
  private readonly racks = new Map<string, TopicRacks>();

  /** Creates a topic or gives it this number of partitions; 0 deletes it. */
  set(name: string, partitionCount: number): void {
    this.topicsVersion++;
    if (partitionCount === 0) this.topics.delete(name);
    else this.topics.set(name, { id: this.topics.get(name)?.id ?? idOf(name), partitionCount });
  }

  /** Racks of the replicas by partition; further partitions have none. */
  setRacks(name: string, partitions: readonly (readonly string[])[]): void {
    this.topicsVersion++;
    this.racks.set(name, topicRacksOf(partitions));
  }

  rewinds(topic: string, partition: number): readonly PartitionRewind[] {
    return this.partitionRewinds.get(`${topic}-${partition}`) ?? [];
  }

  topicRacks(name: string): TopicRacks | undefined {
    return this.racks.get(name);
  }

  topic(name: string): TopicFacts | undefined {
    return this.topics.get(name);
  }

  topicName(id: string): string | undefined {
    const name = nameOf(id);
    return this.topics.has(name) ? name : undefined;
  }

  topicsMatching(expression: string): MatchedTopics {
    let pattern: RegExp;
    try {
      pattern = new RegExp(`^(?:${expression})$`);
    } catch {
      return { refused: "it is not in RE2's syntax" };
    }
    return { topics: [...this.topics.keys()].filter((name) => pattern.test(name)).sort() };
  }

  overrides(groupId: string): GroupOverrides {
    return this.groupOverrides.get(groupId) ?? {};
  }
}

/** 22 characters of base64url; the last one has only two bits. */
export function idOf(topic: string): string {
  return `${topic}${"_".repeat(21)}`.slice(0, 21) + "A";
}

export function nameOf(topicId: string): string {
  return topicId.slice(0, 21).replace(/_+$/, "");
}
