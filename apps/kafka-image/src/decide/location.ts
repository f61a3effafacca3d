// Brokers with the same `zookeeper.connect` find each other by UDP broadcast, and form a cluster. That can go wrong in two
// ways: separate Compose projects may use the same name for their ZooKeepers, and broadcasts reach only the container's own
// networks. These functions detect both cases from the networks of a broker and of its ZooKeeper.
import { isLoopback } from "./listeners";

/** The value of `Location.zooKeeper` for a ZooKeeper that brokers on other machines may use too. */
export const ELSEWHERE = "elsewhere";

export interface Location {
  /** The broadcast addresses of the container's networks. */
  readonly networks: readonly string[];
  /** The network that ZooKeeper is in, or ELSEWHERE. It is absent if ZooKeeper's name does not resolve. */
  readonly zooKeeper?: string;
}

export interface Interface {
  readonly address: string;
  readonly netmask: string;
}

/** A host as the user wrote it, and its IPv4 address if it has one. */
export interface Host {
  readonly name: string;
  readonly address: string | undefined;
}

export interface Surroundings {
  readonly interfaces: readonly Interface[];
  /** Whether the interfaces are those of a machine or a Kubernetes pod, whose networks may drop broadcasts. */
  readonly spansMachines: boolean;
  /** The hosts of ZooKeeper. */
  readonly hosts: readonly Host[];
}

export function locate({ interfaces, spansMachines, hosts }: Surroundings): Location {
  const networks = interfaces.map(broadcastAddress);
  const addresses = hosts.flatMap(({ address }) => address ?? []);
  // Containers on one machine use names for each other, so a literal IP address usually belongs to a machine.
  if (spansMachines || hosts.some(({ name, address }) => name === address)) return { networks, zooKeeper: ELSEWHERE };
  if (addresses.length === 0) return { networks };
  const contains = (own: Interface, address: string) => broadcastAddress({ ...own, address }) === broadcastAddress(own);
  const shared = interfaces.find((own) => addresses.some((address) => contains(own, address)));
  return { networks, zooKeeper: shared ? broadcastAddress(shared) : ELSEWHERE };
}

/**
 * Whether further brokers may run where broadcasts do not arrive. They would need this broker's inter-broker address, which they
 * cannot reach if it is a loopback address, or the address of a container that has its ZooKeeper beside it.
 */
export function mayMissOtherBrokers(surroundings: Surroundings, interBroker: Host): boolean {
  if (isLoopback(interBroker.name)) return false;
  if (locate(surroundings).zooKeeper === ELSEWHERE) return true;
  // The names of containers have no dots, unless the engine resolves them.
  if (interBroker.address === undefined) return interBroker.name.includes(".");
  return !surroundings.interfaces.some(({ address }) => address === interBroker.address);
}

/**
 * Whether two brokers belong to different Compose projects. Each Compose project has a network of its own. Brokers of two
 * projects meet in a further one, for example that of a proxy.
 */
export function areOfDifferentProjects(one: Location, other: Location): boolean {
  if (one.zooKeeper !== undefined && one.zooKeeper === other.zooKeeper) return false;
  const hasOwnNetwork = (a: Location, b: Location) => a.networks.some((network) => !b.networks.includes(network));
  return hasOwnNetwork(one, other) && hasOwnNetwork(other, one);
}

export function broadcastAddress({ address, netmask }: Interface): string {
  const mask = netmask.split(".").map(Number);
  return address
    .split(".")
    .map((byte, index) => Number(byte) | (255 - mask[index]!))
    .join(".");
}
