// Where a broker and its ZooKeeper are. The name of a ZooKeeper identifies a cluster only within one Compose project, and broadcasts
// reach only the container's own networks.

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

export interface Surroundings {
  readonly interfaces: readonly Interface[];
  /** Whether the interfaces are those of a machine or a Kubernetes pod, whose networks may drop broadcasts. */
  readonly spansMachines: boolean;
  /** ZooKeeper's hosts as the user wrote them, and the IPv4 address of each that has one. */
  readonly hosts: readonly { readonly name: string; readonly address: string | undefined }[];
}

export function locate({ interfaces, spansMachines, hosts }: Surroundings): Location {
  const networks = interfaces.map(broadcastAddress);
  const addresses = hosts.flatMap(({ address }) => address ?? []);
  // Containers of one machine name each other, so a written address usually belongs to a machine.
  if (spansMachines || hosts.some(({ name, address }) => name === address)) return { networks, zooKeeper: ELSEWHERE };
  if (addresses.length === 0) return { networks };
  const contains = (own: Interface, address: string) => broadcastAddress({ ...own, address }) === broadcastAddress(own);
  const shared = interfaces.find((own) => addresses.some((address) => contains(own, address)));
  return { networks, zooKeeper: shared ? broadcastAddress(shared) : ELSEWHERE };
}

/** Each Compose project has a network of its own. Brokers of two projects meet in a further one, for example that of a proxy. */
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
