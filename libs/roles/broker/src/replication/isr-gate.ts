import type { Clock, NodeId } from "@moldau/base";
import type { MetadataImage } from "@moldau/metadata";
import type { HostedPartition } from "../partitions/hosted-partition";

export interface IsrGateOptions {
  readonly nodeId: NodeId;
  readonly clock: Pick<Clock, "monotonicMs">;
  /** `moldau.ready.isr.timeout.ms`: -1 for no limit. */
  readonly timeoutMs: number;
  /** Returns undefined while the metadata are older than this start: those may still list the broker as in sync. */
  image(): Pick<MetadataImage, "partition"> | undefined;
  /** The replicas in working log directories. */
  replicas(): Iterable<Pick<HostedPartition, "topicId" | "partition" | "name">>;
  warn(message: string): void;
}

/**
 * Keeps a broker unready after its start until its own replicas are in sync, so that a rolling restart can stop the next
 * broker without knowing the cluster. After that, the gate stays open, unless the readiness query sets `inSync`. The broker
 * is then unready whenever it has fallen behind by its own fault, so that a Kubernetes disruption budget counts it. The
 * trouble of one broker must not make the others unready.
 */
export class IsrGate {
  #hasOpened = false;
  #lag: { readonly sinceMs: number; isReported: boolean } | undefined;

  constructor(private readonly options: IsrGateOptions) {}

  /**
   * Returns the reasons why the broker is not ready, or none. Call this when it is otherwise ready; the time limit begins
   * with the first call.
   */
  notReady({ inSync = false } = {}): string[] {
    const { clock, timeoutMs, warn } = this.options;
    if (this.#hasOpened && !inSync) return [];
    const image = this.options.image();
    if (image === undefined) return ["waiting for its own registration in the metadata"];
    const behind = this.#behind(image);
    if (behind.length === 0) this.#lag = undefined;
    else {
      const lag = (this.#lag ??= { sinceMs: clock.monotonicMs(), isReported: false });
      const reason = `${behind.length} of its replicas are not in sync yet, the first is ${behind[0]}`;
      if (timeoutMs < 0 || clock.monotonicMs() - lag.sinceMs < timeoutMs) return [reason];
      if (!lag.isReported) warn(`ready after moldau.ready.isr.timeout.ms although ${reason}`);
      lag.isReported = true;
    }
    this.#hasOpened = true;
    return [];
  }

  #behind(image: Pick<MetadataImage, "partition">): string[] {
    const { nodeId } = this.options;
    const names: string[] = [];
    const leaders = new Set<NodeId>();
    let othersKeepUp = false;
    for (const replica of this.options.replicas()) {
      const state = image.partition(replica.topicId, replica.partition);
      // Without a leader there is nothing to catch up with, and no partition depends on a replica that a reassignment still copies.
      if (state === undefined || state.leader < 0 || state.adding.includes(nodeId)) continue;
      if (!state.replicas.includes(nodeId) || state.isr.includes(nodeId)) continue;
      names.push(replica.name);
      leaders.add(state.leader);
      othersKeepUp ||= state.isr.length > 1;
    }
    // A single leader that has lost all its followers is more likely to be at fault than they are.
    return !this.#hasOpened || othersKeepUp || leaders.size > 1 ? names : [];
  }
}
