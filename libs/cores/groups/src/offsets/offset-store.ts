import { type Timeline, TimelineMap } from "@moldau/timeline";
import type { CommittedOffset } from "../group-record";

/** An offset and its place in the order of the log. Of two commits for a partition, the later one counts. */
export interface StoredOffset extends CommittedOffset {
  readonly order: number;
}

type OffsetsOfTopic = TimelineMap<number, StoredOffset>;
type OffsetsOfGroup = TimelineMap<string, OffsetsOfTopic>;

/** Offsets by group, topic and partition. Empty maps are removed. */
export class OffsetStore {
  private readonly byGroup: TimelineMap<string, OffsetsOfGroup>;

  constructor(private readonly timeline: Timeline) {
    this.byGroup = new TimelineMap(timeline);
  }

  get(groupId: string, topic: string, partition: number): StoredOffset | undefined {
    return this.byGroup.get(groupId)?.get(topic)?.get(partition);
  }

  ofGroup(groupId: string): Iterable<[topic: string, partitions: Iterable<[number, StoredOffset]>]> {
    return this.byGroup.get(groupId) ?? [];
  }

  countOf(groupId: string): number {
    let count = 0;
    for (const partitions of this.byGroup.get(groupId)?.values() ?? []) count += partitions.size;
    return count;
  }

  has(groupId: string): boolean {
    return this.byGroup.has(groupId);
  }

  groupIds(): Iterable<string> {
    return this.byGroup.keys();
  }

  put(groupId: string, topic: string, partition: number, value: StoredOffset): void {
    let ofGroup = this.byGroup.get(groupId);
    if (ofGroup === undefined) {
      ofGroup = new TimelineMap(this.timeline);
      this.byGroup.set(groupId, ofGroup);
    }
    let ofTopic = ofGroup.get(topic);
    if (ofTopic === undefined) {
      ofTopic = new TimelineMap(this.timeline);
      ofGroup.set(topic, ofTopic);
    }
    ofTopic.set(partition, value);
  }

  remove(groupId: string, topic: string, partition: number): void {
    const ofGroup = this.byGroup.get(groupId);
    const ofTopic = ofGroup?.get(topic);
    if (ofGroup === undefined || ofTopic === undefined) return;
    ofTopic.delete(partition);
    if (ofTopic.size === 0) ofGroup.delete(topic);
    if (ofGroup.size === 0) this.byGroup.delete(groupId);
  }
}
