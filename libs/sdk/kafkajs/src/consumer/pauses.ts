import type { TopicPartition, TopicSelection } from "../api";

/** The paused partitions. A paused topic includes the partitions that are assigned later. */
export class Pauses {
  private readonly topics = new Map<string, { isPaused: boolean; partitions: Map<number, boolean> }>();

  set(selections: readonly TopicSelection[], isPaused: boolean): void {
    for (const { topic, partitions } of selections) {
      if (partitions === undefined || !this.topics.has(topic)) {
        this.topics.set(topic, { isPaused: isPaused && partitions === undefined, partitions: new Map() });
      }
      for (const partition of partitions ?? []) this.topics.get(topic)!.partitions.set(Number(partition), isPaused);
    }
  }

  has({ topic, partition }: TopicPartition): boolean {
    const state = this.topics.get(topic);
    return state !== undefined && (state.partitions.get(partition) ?? state.isPaused);
  }
}
