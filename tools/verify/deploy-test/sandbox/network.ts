// The sandbox as a router, with a namespace for each container. Unlike on the bridge of tools/verify/chaos, all packets pass its firewall, where
// Services and network policies take effect.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { sh } from "../../chaos/cluster/machine";

/** The sandbox's own address. */
export const ROUTER = "10.244.0.1";

export interface Place {
  readonly address: string;
  /** Path of its network namespace. */
  readonly namespace: string;
}

export class Network {
  private places = 0;
  private readonly names = new Map([["localhost", "127.0.0.1"]]);

  private constructor() {}

  static async create(directory: string): Promise<Network> {
    const hosts = join(directory, "hosts");
    writeFileSync(hosts, "127.0.0.1 localhost\n");
    const script = `
      mount --bind "$0" /etc/hosts
      mount -t tmpfs tmpfs /run
      ip link set lo up
      ip link add nowhere up type bridge
      ip address add ${ROUTER}/32 dev nowhere
      ip route add 10.0.0.0/8 dev nowhere
      echo 1 > /proc/sys/net/ipv4/ip_forward`;
    await sh("sh", "-ec", script, hosts);
    return new Network();
  }

  /** A namespace with an address that none has had before, as a new pod gets it. */
  async add(): Promise<Place> {
    const name = `place${++this.places}`;
    const address = `10.244.${1 + Math.floor(this.places / 250)}.${1 + (this.places % 250)}`;
    const script = `
      ip netns add ${name}
      ip link add ${name} up type veth peer name eth0 netns ${name}
      ip route add ${address} dev ${name}
      ip -n ${name} link set lo up
      ip -n ${name} link set eth0 up
      ip -n ${name} address add ${address}/32 dev eth0
      ip -n ${name} route add default via ${ROUTER} dev eth0 onlink`;
    await sh("sh", "-ec", script);
    return { address, namespace: `/run/netns/${name}` };
  }

  /** Packets to the address get no answer any more, as after the deletion of a pod. */
  async remove({ address }: Place): Promise<void> {
    await sh("ip", "route", "replace", "blackhole", address);
  }

  /** In place of DNS: the sandbox and its containers share one hosts file. */
  name(host: string, address: string): void {
    if (this.names.get(host) === address) return;
    this.names.set(host, address);
    const text = [...this.names].map(([name, at]) => `${at.padEnd(15)} ${name}\n`).join("");
    // Lines keep their places and the file is never truncated, so a reader misses no name.
    writeFileSync("/etc/hosts", text, { flag: "r+" });
  }
}
