import { type Backoff, backoffMs, type Clock, type NodeId, timerMs } from "@moldau/base";
import type { NodeSessions, ProbeResult } from "@moldau/control";
import type { MetadataImage } from "@moldau/metadata";
import type { PeerEvent, Peers } from "@moldau/rpc";
import type { Logger } from "@moldau/telemetry";

export interface NodeProbesOptions {
  peers: Pick<Peers, "probe">;
  image(): MetadataImage;
  isActive(): boolean;
  sessions: NodeSessions;
  clock: Pick<Clock, "monotonicMs">;
  log: Pick<Logger, "info" | "debug">;
  /** Called when a probe has ended the session of a node. */
  onDead(): void;
}

/** Longer than 1 s, after which TCP repeats a lost packet: one lost packet must not make a machine look dead. */
const PROBE_TIMEOUT_MS = 1_200;
/** Nodes that have not connected within this time after a controller became active are probed. */
const CONNECT_MS = 100;
/** Interval between probes of a suspected node. The first ones are short, since a process that ends may close its port last. */
const PROBE_INTERVAL: Backoff = { firstMs: 50, maxMs: 1_000 };

/**
 * Distinguishes dead nodes from slow ones, so that only the dead are fenced before their session timeout. A node is suspected if its
 * connections break or are silent, or if it does not connect to a controller that has become active. Then its address is probed: a refused
 * connection means that the process has ended, an accepted one that it is slow. `NodeSessions` evaluates the results. A suspected node is
 * probed until it sends a heartbeat, because without a connection nothing else would show that it has ended.
 *
 * A shorter session timeout instead would also fence slow nodes, and broken connections alone would fence all nodes after the restart of a
 * switch.
 */
export class NodeProbes {
  /** The state of the connections from each node to this controller. A node without a connection has no entry. */
  private readonly calling = new Map<NodeId, "connected" | "silent">();
  private readonly timers = new Set<NodeJS.Timeout>();
  private stopped = false;

  constructor(private readonly options: NodeProbesOptions) {}

  /** Handles a change of the connections from a node. */
  onCaller({ nodeId, state }: PeerEvent): void {
    if (state === "gone") this.calling.delete(nodeId);
    else this.calling.set(nodeId, state);
    if (state !== "connected") this.suspect(nodeId);
  }

  /**
   * Call this when the controller becomes active, or after it was paused. Soon probes all nodes that have not sent a heartbeat
   * yet.
   */
  start(): void {
    this.clear();
    this.after(CONNECT_MS, () => {
      const { sessions, image } = this.options;
      for (const nodeId of sessions.notHeardYet(image())) {
        if (this.calling.get(nodeId) !== "connected") this.suspect(nodeId);
      }
    });
  }

  stop(): void {
    this.stopped = true;
    this.clear();
  }

  private suspect(nodeId: NodeId): void {
    const { image, isActive, sessions, log } = this.options;
    const node = image().brokers.get(nodeId);
    if (this.stopped || !isActive() || node === undefined || node.fenced) return;
    const suspicion = sessions.suspect(nodeId, node.epoch);
    if (suspicion === undefined) return;
    log.info({ nodeId, connections: this.calling.get(nodeId) ?? "none" }, "a node may be dead; probing its address");
    void this.check(nodeId, suspicion, 0);
  }

  private async check(nodeId: NodeId, suspicion: number, retries: number): Promise<void> {
    const { image, isActive, sessions, clock, log, onDead } = this.options;
    const result = await this.probe(nodeId);
    if (this.stopped || !isActive() || !image().brokers.has(nodeId)) return;
    const networkWorks = [...this.calling].some(([other, state]) => other !== nodeId && state === "connected");
    const verdict = sessions.recordProbe(nodeId, suspicion, { result, networkWorks }, clock.monotonicMs());
    log.debug({ nodeId, result, verdict }, "probed a suspected node");
    if (verdict === "dead") onDead();
    if (verdict !== "undecided") return;
    // Only the active controller probes, so the interval needs no jitter.
    this.after(backoffMs(PROBE_INTERVAL, retries, 0), () => void this.check(nodeId, suspicion, retries + 1));
  }

  private async probe(nodeId: NodeId): Promise<ProbeResult> {
    const { image, peers } = this.options;
    const address = image().brokers.get(nodeId)?.endpoints.get("RPC");
    if (address === undefined) return "unknown";
    try {
      return await peers.probe(nodeId, address, PROBE_TIMEOUT_MS);
    } catch {
      return "unknown";
    }
  }

  private after(ms: number, work: () => void): void {
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      if (!this.stopped) work();
    }, timerMs(ms));
    timer.unref();
    this.timers.add(timer);
  }

  private clear(): void {
    for (const timer of this.timers) clearTimeout(timer);
    this.timers.clear();
  }
}
