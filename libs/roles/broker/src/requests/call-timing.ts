import { NO_NODE, type NodeId } from "@moldau/base";
import { microseconds, newPhases, type Phases } from "@moldau/contracts";
import { pausedMs } from "@moldau/telemetry";
import type { BrokerCore } from "../broker-core";

type Phase = "backlogUs" | "queueUs" | "diskUs" | "downloadUs" | "syncUs" | "replicationUs";

interface Wait {
  readonly phase: Phase;
  readonly startMs: number;
}

/** Measures what a call other than Append or Read waits for. Its partitions wait at the same time, so each phase has the longest wait. */
export class CallTiming {
  readonly #core: Pick<BrokerCore, "nodeId" | "clock" | "tracing">;
  readonly #arrivedMs: number;
  readonly #phases = newPhases();
  readonly #running = new Set<Wait>();

  constructor(core: Pick<BrokerCore, "nodeId" | "clock" | "tracing">) {
    this.#core = core;
    this.#arrivedMs = core.clock.monotonicMs();
  }

  /** Returns `work` itself, so that its caller continues as early as without the measurement. */
  during<T extends Promise<unknown> | undefined>(phase: Phase, work: T): T {
    if (work === undefined) return work;
    const wait = { phase, startMs: this.#core.clock.monotonicMs() };
    const end = () => {
      this.#running.delete(wait);
      this.#add(wait);
    };
    this.#running.add(wait);
    work.then(end, end);
    return work;
  }

  /** Notes a wait for a replica that ends now. For the leader's own replica, that is a wait for its sync. */
  noteReplica(replicaId: NodeId, startMs: number): void {
    if (replicaId === this.#core.nodeId) this.#add({ phase: "syncUs", startMs });
    else if (replicaId !== NO_NODE && this.#add({ phase: "replicationUs", startMs })) this.#phases.peerId = replicaId;
  }

  /** Includes the waits that a timeout has left running. */
  phases(): Phases {
    for (const wait of this.#running) this.#add(wait);
    return { ...this.#phases, totalUs: microseconds(this.#core.clock.monotonicMs() - this.#arrivedMs) };
  }

  /** Returns whether the wait is the longest of its phase. The time in which this process stood still does not count. */
  #add({ phase, startMs }: Wait): boolean {
    const { clock, tracing } = this.#core;
    const nowMs = clock.monotonicMs();
    const us = microseconds(nowMs - startMs - pausedMs(tracing.lastPause(nowMs), startMs, nowMs));
    if (us <= this.#phases[phase]) return false;
    this.#phases[phase] = us;
    return true;
  }
}
