// Every process of the cluster has a network namespace with its own address and a firewall that drops packets. A TCP proxy would
// not do: it acknowledges data itself and closes connections, whereas a real network partition is silent. Without root or `ip` all
// processes use the loopback interface, and partitions are skipped.
import { spawnSync } from "node:child_process";
import { has, isRoot, sh } from "../cluster/machine";
import type { RunSlot } from "../cluster/slot";

/** Packets that a process's firewall drops: from and to these addresses, or all except loopback. */
export interface Blocked {
  from: readonly string[] | "all";
  to: readonly string[] | "all";
  /** Share of these packets that is dropped at random; absent: all. */
  share?: number;
}

export interface Network {
  /** Why packets cannot be dropped; undefined if they can. */
  readonly refusal: string | undefined;
  /** Creates the network of a process; returns its address. */
  add(name: string): Promise<string>;
  addressOf(name: string): string;
  /** Command and arguments that run a program in the network of process `name`. */
  command(name: string, program: string, args: readonly string[]): [string, string[]];
  /** Replaces what a process's firewall drops. */
  block(name: string, blocked: Blocked): void;
  healAll(): void;
}

/** Why network namespaces are not available; undefined if they are. */
export async function namespacesRefused(): Promise<string | undefined> {
  if (!isRoot()) return "network namespaces need root";
  for (const command of ["ip", "nsenter", "iptables-restore"]) {
    if (!has(command)) return `there is no ${command} (apt-get install iproute2 iptables)`;
  }
  const probe = `mchaos-probe-${process.pid}`;
  try {
    await sh("ip", "netns", "add", probe);
    await sh("nsenter", `--net=/run/netns/${probe}`, "iptables", "-w", "-A", "INPUT", "-s", "10.9.9.9", "-j", "DROP");
    return undefined;
  } catch (error) {
    return `network namespaces do not work here: ${(error as Error).message.split("\n")[0]}`;
  } finally {
    await sh("ip", "netns", "delete", probe).catch(() => undefined);
  }
}

/** The loopback interface; nothing can be dropped. */
export class LoopbackNetwork implements Network {
  constructor(readonly refusal: string) {}

  add(): Promise<string> {
    return Promise.resolve("127.0.0.1");
  }

  addressOf(): string {
    return "127.0.0.1";
  }

  command(_name: string, program: string, args: readonly string[]): [string, string[]] {
    return [program, [...args]];
  }

  block(): void {
    throw new Error(this.refusal);
  }

  healAll(): void {
    // Nothing can be blocked.
  }
}

/** A namespace for each process, connected by a bridge; clients use the bridge's own address. */
export class NamespaceNetwork implements Network {
  readonly refusal = undefined;
  private readonly places = new Map<string, { namespace: string; address: string }>();
  private readonly cut = new Set<string>();

  private constructor(private readonly slot: RunSlot) {}

  static async create(slot: RunSlot): Promise<NamespaceNetwork> {
    const network = new NamespaceNetwork(slot);
    await sh("ip", "link", "add", slot.bridge, "type", "bridge");
    await sh("ip", "address", "add", `${network.prefix}.1/24`, "dev", slot.bridge);
    await sh("ip", "link", "set", slot.bridge, "up");
    return network;
  }

  private get prefix(): string {
    return `10.213.${this.slot.number}`;
  }

  async add(name: string): Promise<string> {
    const index = this.places.size + 11;
    const namespace = this.slot.namespace(index);
    const address = `${this.prefix}.${index}`;
    const outside = `mch${this.slot.number}v${index}`;
    await sh("ip", "netns", "add", namespace);
    await sh("ip", "link", "add", outside, "type", "veth", "peer", "name", "eth0", "netns", namespace);
    await sh("ip", "link", "set", outside, "master", this.slot.bridge, "up");
    await sh("ip", "-n", namespace, "address", "add", `${address}/24`, "dev", "eth0");
    await sh("ip", "-n", namespace, "link", "set", "eth0", "up");
    await sh("ip", "-n", namespace, "link", "set", "lo", "up");
    this.places.set(name, { namespace, address });
    return address;
  }

  addressOf(name: string): string {
    return this.place(name).address;
  }

  /** Not `ip netns exec`: it copies the mount table, which keeps a file system busy after its power cut. */
  command(name: string, program: string, args: readonly string[]): [string, string[]] {
    return ["nsenter", [`--net=/run/netns/${this.place(name).namespace}`, program, ...args]];
  }

  block(name: string, { from, to, share }: Blocked): void {
    const drop = share === undefined ? "-j DROP" : `-m statistic --mode random --probability ${share} -j DROP`;
    const rules = [
      "*filter",
      ":INPUT ACCEPT [0:0]",
      ":FORWARD ACCEPT [0:0]",
      ":OUTPUT ACCEPT [0:0]",
      ...(from === "all" ? [`-A INPUT ! -i lo ${drop}`] : from.map((address) => `-A INPUT -s ${address} ${drop}`)),
      ...(to === "all" ? [`-A OUTPUT ! -o lo ${drop}`] : to.map((address) => `-A OUTPUT -d ${address} ${drop}`)),
      "COMMIT\n",
    ].join("\n");
    const [command, args] = this.command(name, "iptables-restore", ["-w", "5"]);
    const done = spawnSync(command, args, { input: rules });
    if (done.status !== 0) throw new Error(`iptables-restore for ${name}: ${done.stderr.toString().trim()}`);
    if (from.length > 0 || to.length > 0) this.cut.add(name);
    else this.cut.delete(name);
  }

  healAll(): void {
    for (const name of [...this.cut]) this.block(name, { from: [], to: [] });
  }

  private place(name: string): { namespace: string; address: string } {
    const place = this.places.get(name);
    if (place === undefined) throw new Error(`no namespace for ${name}`);
    return place;
  }
}
