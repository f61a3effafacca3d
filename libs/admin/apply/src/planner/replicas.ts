import { type BrokerLocation, FailureDomains } from "@moldau/base";

interface Partition {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

/**
 * Returns assignments with `count` replicas each, which requires as many brokers. It only adds or removes replicas, and removes
 * those that are out of sync first.
 */
export function withReplicaCount(
  partitions: readonly Partition[],
  count: number,
  brokers: readonly BrokerLocation[],
): number[][] {
  const domains = new FailureDomains(brokers);
  const load = new Map<number, number>();
  const loadOf = (id: number) => load.get(id) ?? 0;
  for (const { replicas } of partitions) for (const id of replicas) load.set(id, loadOf(id) + 1);
  return partitions.map(({ replicas, isr }) => {
    const chosen = [...replicas];
    const cost = (a: number, b: number) =>
      domains.overlap(a, chosen) - domains.overlap(b, chosen) || loadOf(a) - loadOf(b);
    const worth = (id: number) => 2 * Number(isr.includes(id)) + Number(id === replicas[0]);
    while (chosen.length < count) {
      const added = brokers
        .map(({ nodeId }) => nodeId)
        .filter((id) => !chosen.includes(id))
        .sort(cost)[0]!;
      chosen.push(added);
      load.set(added, loadOf(added) + 1);
    }
    while (chosen.length > count) {
      const removed = chosen.toSorted((a, b) => worth(a) - worth(b) || cost(b, a))[0]!;
      chosen.splice(chosen.indexOf(removed), 1);
      load.set(removed, loadOf(removed) - 1);
    }
    return chosen;
  });
}
