// Places partitions on brokers in stripes: leaders rotate, and replicas are in different racks if there are enough. Source: Kafka's
// StripedReplicaPlacer (its javadoc).
import { atOnce, FailureDomains } from "@moldau/base";

export interface PlacedBroker {
  id: number;
  rack: string | null;
  machine?: string | undefined;
}

/**
 * Replicas of each partition, the preferred leader first. `start` is a random number from 0 to 1, so that not every topic starts
 * at the same broker.
 */
export function placeReplicas(
  brokers: readonly PlacedBroker[],
  partitions: number,
  replicationFactor: number,
  start: number,
): number[][] {
  const sorted = [...brokers].sort((a, b) => a.id - b.id);
  const names = [...new Set(sorted.map(({ rack }) => rack ?? ""))].sort();
  const racks = names.map((name) => sorted.filter(({ rack }) => (rack ?? "") === name).map(({ id }) => id));
  const first = Math.floor(start * brokers.length);
  const assignments = Array.from({ length: partitions }, (_, partition) => {
    const replicas: number[] = [];
    const firstRack = (first + partition) % racks.length;
    // After each round through the racks, continue with the next broker of each rack.
    for (let step = 0; replicas.length < replicationFactor; step++) {
      const rack = racks[(firstRack + step) % racks.length]!;
      const lap = Math.floor((first + partition) / racks.length) + Math.floor(step / racks.length);
      const id = rack[lap % rack.length]!;
      if (!replicas.includes(id)) replicas.push(id);
    }
    return replicas;
  });
  const domains = new FailureDomains(sorted.map(({ id, ...location }) => ({ nodeId: id, ...location })));
  atOnce(domains.spread(assignments, racks.flat()));
  return assignments;
}
