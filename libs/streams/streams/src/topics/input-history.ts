// Tells why an input partition has no committed offset: it may be new, or its offset may be lost although its records are
// already part of the state. Brokers delete offsets together with their topic, and also when they expire, so the cluster
// alone cannot tell these cases apart. The history has two sources: the notes in the instance's state directory, and the
// metadata of the remaining commits, in which each stateful task names the inputs of the application.

import { createHash } from "node:crypto";
import type { CommittedOffset, TopicPartitionName } from "@moldau/client";
import type { StorePlan, SubtopologyPlan, TopologyPlan } from "@moldau/topology";
import type { Topics } from "./prepare-topics";
import { type InputIdentity, isOfEarlierTopic, readFacts, readManifest, type SourceEntry } from "./store-manifest";
import { idsOf } from "./topic-ids";

interface InputNotes {
  readonly topicId: string;
  /** The number of partitions when the application began to read the topic; 0 if the topic was recreated since. */
  initialPartitions: number;
  /** The partitions that have had a committed offset. */
  committed: number[];
}

/** What an instance remembers, as JSON in its state directory. */
export interface HistoryNotes {
  readonly clusterId: string;
  readonly inputs: readonly (readonly [topic: string, InputNotes])[];
  /** The changelogs to which the committed input has contributed. */
  readonly changelogIds: readonly string[];
}

/** An input partition without a committed offset. It has been processed before if one of the listed stores has any content. */
export interface Suspect extends TopicPartitionName {
  readonly changelogs: readonly TopicPartitionName[];
  readonly unlogged: readonly StorePlan[];
}

export class InputHistory {
  private readonly inputs = new Map<string, InputNotes>();
  private changelogIds: readonly string[];
  /** The number of partitions of each topic that the commits of the current state name as its input. */
  private readonly attested = new Map<string, number>();
  private knownSources: readonly SourceEntry[] | undefined;

  constructor(
    private readonly plan: TopologyPlan,
    private readonly topics: Topics,
    private readonly clusterId: string,
    notes: HistoryNotes | undefined,
  ) {
    const earlier = new Map(notes?.clusterId === clusterId ? notes.inputs : []);
    this.changelogIds = notes?.changelogIds ?? [];
    for (const topic of plan.subtopologies.flatMap(({ sourceTopics }) => sourceTopics)) {
      const { topicId, partitions } = topics.get(topic)!;
      const known = earlier.get(topic);
      this.inputs.set(
        topic,
        known && this.idsOf(topic).includes(known.topicId)
          ? { ...known, topicId }
          : { topicId, initialPartitions: known ? 0 : partitions, committed: [] },
      );
    }
  }

  get notes(): HistoryNotes {
    return { clusterId: this.clusterId, inputs: [...this.inputs], changelogIds: this.changelogIds };
  }

  /**
   * The inputs that the commits of stateful tasks record. The array is replaced only after a change, so callers compare it by
   * identity.
   */
  get sources(): readonly SourceEntry[] {
    return (this.knownSources ??= [...this.inputs].flatMap(([topic, { topicId, committed }]) => {
      if (committed.length === 0 || this.plan.repartitionTopics.some(({ name }) => name === topic)) return [];
      // This counts the partitions from 0 up to the first one without a commit.
      const partitions = committed.toSorted((a, b) => a - b).filter((partition, i) => partition === i).length;
      return [{ nameHash: hashOf(topic), idHash: hashOf(topicId), partitions }];
    }));
  }

  /** Whether every partition is known to have had an offset. */
  get isComplete(): boolean {
    return [...this.inputs].every(([topic, { committed }]) => committed.length >= this.topics.get(topic)!.partitions);
  }

  identityOf(topic: string): InputIdentity {
    const { topicId, initialPartitions } = this.inputs.get(topic)!;
    return { clusterId: this.clusterId, topicId, initialPartitions };
  }

  /** Whether the partition is younger than the application and has never been read, so that none of its records may be skipped. */
  isNew({ topic, partition }: TopicPartitionName): boolean {
    const { initialPartitions, committed } = this.inputs.get(topic)!;
    return partition >= initialPartitions && !committed.includes(partition);
  }

  wasCommitted({ topic, partition }: TopicPartitionName): boolean {
    return this.inputs.get(topic)!.committed.includes(partition);
  }

  /**
   * Whether the offset belongs to a deleted topic, because its commit was in progress when the topic was recreated. An offset
   * from another cluster is valid, because the topic is a copy.
   */
  isOfDeletedTopic(at: Pick<CommittedOffset, "topic" | "offset" | "metadata">): boolean {
    return isOfEarlierTopic(at, this.topics.get(at.topic)!, this.clusterId);
  }

  /** Notes that the partition has a committed offset. Returns true if that was not known before. */
  noteCommit({ topic, partition }: TopicPartitionName): boolean {
    const { committed } = this.inputs.get(topic)!;
    if (committed.includes(partition)) return false;
    committed.push(partition);
    this.knownSources = undefined;
    return true;
  }

  /** Updates the history from all committed offsets of the group. */
  learn(offsets: readonly CommittedOffset[]): void {
    this.learnSources(offsets);
    for (const [topic, input] of this.inputs) {
      const ofTopic = offsets.filter((at) => at.topic === topic);
      const seenPartitions = Math.max(...ofTopic.map(({ partition }) => partition + 1));
      for (const at of ofTopic) {
        const isDeleted = this.isOfDeletedTopic(at);
        const partitions = isDeleted ? 0 : (readFacts(at)?.input.initialPartitions ?? seenPartitions);
        input.initialPartitions = Math.min(input.initialPartitions, partitions);
        if (!isDeleted) this.noteCommit(at);
      }
    }
  }

  /** Returns the inputs that lack an offset and are not new, each with the stores that may hold its results. */
  suspects(offsets: readonly CommittedOffset[]): Suspect[] {
    const has = presenceIn(offsets);
    return this.plan.subtopologies.flatMap((subtopology) => {
      const { sourceTopics, stores } = subtopology;
      const missing = sourceTopics
        .flatMap((topic) => this.partitionsOf(topic))
        .filter((at) => !has(at) && !this.isNew(at));
      if (missing.length === 0) return [];
      const fed = storesFedBy(this.plan, subtopology);
      // An earlier version of the topology has filled these stores from other topics.
      const rewired = offsets.flatMap((at) => (sourceTopics.includes(at.topic) ? [] : readManifest(at.metadata)));
      const own = stores.filter(({ name }) => !rewired.some(({ store }) => store === name));
      return missing.map(({ topic, partition }) => {
        const wasCommitted = this.wasCommitted({ topic, partition });
        // A task commits all of its inputs together with its state.
        const hasTaskCommit = sourceTopics.some((other) => has({ topic: other, partition }));
        const changelogs = fed.flatMap((store) => {
          if (store.changelog === undefined) return [];
          const { name } = store.changelog;
          const hasContributed = wasCommitted && this.idsOf(name).some((id) => this.changelogIds.includes(id));
          const isNamedByCommit = partition < (this.attested.get(topic) ?? 0);
          if (offsets.length === 0 || hasContributed || isNamedByCommit) return this.partitionsOf(name);
          return !hasTaskCommit && own.includes(store) ? [{ topic: name, partition }] : [];
        });
        return {
          topic,
          partition,
          changelogs,
          unlogged: wasCommitted ? fed.filter(({ changelog }) => !changelog) : [],
        };
      });
    });
  }

  /** Treats these inputs as never read. No state may depend on them. Returns the topics that have lost offsets. */
  startAfresh(suspects: readonly TopicPartitionName[]): string[] {
    const lost = suspects.filter((at) => this.wasCommitted(at));
    for (const { topic, partition } of lost) {
      const input = this.inputs.get(topic)!;
      this.knownSources = undefined;
      input.committed = input.committed.filter((each) => each !== partition);
      input.initialPartitions = Math.max(input.initialPartitions, partition + 1);
    }
    const stores = this.plan.subtopologies.flatMap((each) => each.stores);
    this.changelogIds = stores.flatMap(({ changelog }) => (changelog ? this.topics.get(changelog.name)!.topicId : []));
    return [...new Set(lost.map(({ topic }) => topic))];
  }

  /** Reads the inputs that the commits name. A commit counts only if one of its changelogs still exists. */
  private learnSources(offsets: readonly CommittedOffset[]): void {
    this.attested.clear();
    const existing = new Set([...this.topics.values()].flatMap(idsOf));
    const byHash = new Map(
      [...this.inputs].map(([topic, input]) => [
        hashOf(topic),
        { topic, input, idHashes: this.idsOf(topic).map(hashOf) },
      ]),
    );
    for (const { stores, sources } of offsets.flatMap((at) => readFacts(at) ?? [])) {
      const changelogIds = stores.map(({ topicId }) => topicId).filter((id) => existing.has(id));
      if (changelogIds.length === 0) continue;
      for (const { nameHash, idHash, partitions } of sources) {
        const known = byHash.get(nameHash);
        if (known === undefined) continue;
        if (!known.idHashes.includes(idHash)) known.input.initialPartitions = 0;
        else this.attested.set(known.topic, Math.max(partitions, this.attested.get(known.topic) ?? 0));
      }
    }
    for (const [topic, count] of this.attested)
      for (const at of this.partitionsOf(topic).slice(0, count)) this.noteCommit(at);
  }

  private idsOf(topic: string): string[] {
    return idsOf(this.topics.get(topic)!);
  }

  private partitionsOf(topic: string): TopicPartitionName[] {
    return Array.from({ length: this.topics.get(topic)!.partitions }, (_, partition) => ({ topic, partition }));
  }
}

function hashOf(text: string): string {
  return createHash("sha256").update(text).digest("base64url").slice(0, 8);
}

export function presenceIn(list: readonly TopicPartitionName[]): (at: TopicPartitionName) => boolean {
  const names = new Set(list.map(({ topic, partition }) => `${topic}-${partition}`));
  return ({ topic, partition }) => names.has(`${topic}-${partition}`);
}

/** The stores of a subtopology, and of all that read what it writes. */
function storesFedBy({ subtopologies }: TopologyPlan, first: SubtopologyPlan): StorePlan[] {
  const reached = new Set([first]);
  for (const { sinkTopics } of reached) {
    for (const next of subtopologies)
      if (next.sourceTopics.some((topic) => sinkTopics.includes(topic))) reached.add(next);
  }
  return [...reached].flatMap(({ stores }) => stores);
}
