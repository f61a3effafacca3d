import type { NodeId } from "@moldau/base";
import type { Topic } from "./damage-plan";

/** The offsets of the intact records of each replica. */
export type LogOffsets = ReadonlyMap<NodeId, readonly number[]>;

/** A replica confirms that compaction has emptied an offset only while it has the records on both sides, with no damage between. */
export class UnconfirmedGaps {
  /** The offsets that some replica confirmed before a fault, and none after it. */
  readonly offsets = new Map<Topic, number[]>();
  readonly #lost: { topic: Topic; nodeId: NodeId; offset: number }[] = [];

  noteFault(topic: Topic, before: LogOffsets, after: LogOffsets): void {
    const formerly = this.#confirmed(topic, before);
    for (const [nodeId, offsets] of before)
      for (const offset of offsets)
        if (!after.get(nodeId)?.includes(offset)) this.#lost.push({ topic, nodeId, offset });
    const still = this.#confirmed(topic, after);
    const added = [...formerly.difference(still)];
    if (added.length > 0) this.offsets.set(topic, [...(this.offsets.get(topic) ?? []), ...added]);
  }

  #confirmed(topic: Topic, logs: LogOffsets): Set<number> {
    const confirmed = new Set([...logs.values()].flat());
    for (const [nodeId, offsets] of logs) {
      const lost = this.#lost.filter((each) => each.topic === topic && each.nodeId === nodeId);
      const sorted = offsets.toSorted((a, b) => a - b);
      for (const [index, to] of sorted.slice(1).entries()) {
        const from = sorted[index]!;
        if (lost.some(({ offset }) => from < offset && offset < to)) continue;
        for (let at = from; at < to; at++) confirmed.add(at);
      }
    }
    return confirmed;
  }

  clear(): void {
    this.offsets.clear();
    this.#lost.length = 0;
  }
}
