import { isIP, type LookupFunction } from "node:net";
import type { NodeId } from "@moldau/base";
import { repeatAligned, type Repetition } from "@moldau/timers";

/** How often a name that has not been resolved is tried again. */
const RETRY_MS = 5_000;
/** Every this many periods, all names are resolved again, because a peer may have moved while nothing called it. */
const REFRESH_PERIODS = 12;

/**
 * Resolves the names of peers before they are called, so that `lookup` knows their addresses if the name servers fail. A follower
 * in the quorum calls only its leader, and would otherwise first need the name of another follower during an election.
 */
export class PeerNames {
  private readonly hosts = new Map<NodeId, string>();
  private readonly unresolved = new Set<string>();
  private repetition: Repetition | undefined;
  private isStopped = false;

  constructor(private readonly lookup: LookupFunction) {}

  /** Call when a node has a new address, or may have moved. Undefined forgets the node. */
  set(nodeId: NodeId, host: string | undefined): void {
    this.hosts.delete(nodeId);
    if (host === undefined || isIP(host) !== 0 || this.isStopped) return;
    this.hosts.set(nodeId, host);
    this.resolve(host);
    this.repetition ??= repeatAligned(RETRY_MS, (period) => this.repeat(period));
  }

  stop(): void {
    this.isStopped = true;
    this.repetition?.stop();
  }

  private repeat(period: number): void {
    const failed = new Set(this.unresolved);
    this.unresolved.clear();
    for (const host of new Set(this.hosts.values()))
      if (failed.has(host) || period % REFRESH_PERIODS === 0) this.resolve(host);
  }

  private resolve(host: string): void {
    this.lookup(host, { all: true }, (error) => {
      if (error !== null) this.unresolved.add(host);
    });
  }
}
