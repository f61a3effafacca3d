// The input that existed when a task started, for `TaskStatus.initialLag`. It has no effect on processing.
//
// Such input can pass through repartition topics. A task that writes one therefore counts its input until it has
// committed it, and the local tasks that read that topic then add what it contains to their own initial input.
import type { SubtopologyPlan, TopologyPlan } from "@moldau/topology";

interface Position {
  readonly topic: string;
  readonly offset: number;
}

export class InitialInput {
  /** The repartition topics that the task writes. */
  readonly repartitionTopics: readonly string[];
  private readonly ends = new Map<string, number>();
  private lookups = 0;
  /** A foreign-key join has a cycle of repartition topics, in which tasks would extend each other's input forever. */
  private handoversLeft: number;

  constructor({ repartitionTopics, subtopologies }: TopologyPlan, { sinkTopics }: SubtopologyPlan) {
    this.repartitionTopics = repartitionTopics.map(({ name }) => name).filter((name) => sinkTopics.includes(name));
    this.handoversLeft = this.repartitionTopics.length > 0 ? subtopologies.length : 0;
  }

  endsAt(topic: string, offset: number): void {
    this.ends.set(topic, offset);
  }

  /** If the lookup fails, the task only counts as having caught up a little early. */
  extend(topic: string, lookup: Promise<number>): void {
    this.lookups++;
    void lookup
      .then((offset) => this.endsAt(topic, offset))
      .catch(() => undefined)
      .finally(() => this.lookups--);
  }

  /** Returns the remaining initial input, which is at least 1 while an end is being looked up. */
  lagAt(positions: readonly Position[]): number {
    return Math.max(Math.min(this.lookups, 1), this.remainingAt(positions));
  }

  /** Whether this commit has completed the initial input, so that its results are now in the repartition topics. */
  takeHandover({ before, after }: Record<"before" | "after", readonly Position[]>): boolean {
    if (this.handoversLeft === 0 || this.remainingAt(before) === 0 || this.remainingAt(after) > 0) return false;
    this.handoversLeft--;
    return true;
  }

  private remainingAt(positions: readonly Position[]): number {
    return positions.reduce((sum, { topic, offset }) => sum + Math.max(0, (this.ends.get(topic) ?? 0) - offset), 0);
  }
}
