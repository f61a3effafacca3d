import type { Uuid } from "@moldau/base";

/** The racks of a topic's replicas. Immutable; the same object as long as nothing changes. */
export interface TopicRacks {
  /** Sorted racks by partition, without duplicates; empty if no broker of a replica has a rack. */
  readonly partitions: readonly (readonly string[])[];
  /** Hash of `partitions`, to notice changes. */
  readonly hash: bigint;
}

/** The hash that stands for no racks. A group also has it if none of its members has a rack. */
export const NO_RACKS_HASH = 0n;

/**
 * Collects the racks of each partition's replicas, in sync or not: a replica that is down for a while is no reason to rebalance
 * (KIP-881). Partitions with the same racks share one list.
 */
export function topicRacksOf(partitions: Iterable<Iterable<string>>): TopicRacks {
  const lists = new Map<string, readonly string[]>();
  // This cache is keyed by the racks in the order of the replicas: a topic has thousands of partitions, but few different orders.
  const known = new Map<string, { readonly list: readonly string[]; readonly key: string }>();
  const hash = new Hash64();
  const result: (readonly string[])[] = [];
  for (const racks of partitions) {
    const given = [...racks];
    const order = [given.length, ...given].join("\0");
    let found = known.get(order);
    if (found === undefined) {
      const list = [...new Set(given)].sort();
      const key = JSON.stringify(list);
      const shared = lists.get(key) ?? list;
      lists.set(key, shared);
      found = { list: shared, key };
      known.set(order, found);
    }
    result.push(found.list);
    hash.add(found.key);
  }
  return { partitions: result, hash: hash.value };
}

/** Combined hash of topics, which must always have the same order (KIP-1101). */
export function hashOfTopics(topics: Iterable<{ readonly id: Uuid; readonly racks: TopicRacks }>): bigint {
  const hash = new Hash64();
  for (const { id, racks } of topics) hash.add(`${id}${racks.hash}`);
  return hash.value;
}

/** FNV-1a twice, with different start values. It is meant to notice changes, not to resist attacks. */
export class Hash64 {
  private high = 0x811c9dc5;
  private low = 0x9e3779b9;

  add(text: string): void {
    for (let i = 0; i < text.length; i++) this.addUnit(text.charCodeAt(i));
    this.addUnit(0xffff);
  }

  private addUnit(unit: number): void {
    this.high = Math.imul(this.high ^ unit, 0x01000193);
    this.low = Math.imul(this.low ^ unit ^ (this.high >>> 15), 0x01000193);
  }

  get value(): bigint {
    return BigInt.asIntN(64, (BigInt(this.high >>> 0) << 32n) | BigInt(this.low >>> 0));
  }
}
