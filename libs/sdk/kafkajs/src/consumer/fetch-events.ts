import type { Instrumentation } from "../instrumentation";

/**
 * kafkajs fetches only when its handlers have finished, so programs take two FETCH_START events without a message between them for
 * the end of a topic. The client fetches ahead. Such a fetch is therefore reported only before a later batch, and only if a batch
 * has ended since the previous report.
 */
export class FetchEvents {
  /** The durations of the latest unreported fetches, by node. */
  private readonly unreported = new Map<number, number>();
  private hasBatchEnded = false;

  constructor(
    private readonly events: Instrumentation,
    private readonly hasMessagesToHandle: () => boolean,
  ) {}

  /** See `FetchHooks.onFetch`. */
  readonly onFetch = (nodeId: number): (() => void) => {
    const startedMs = performance.now();
    const durationMs = () => Math.round(performance.now() - startedMs);
    if (this.hasMessagesToHandle()) return () => void this.unreported.set(nodeId, durationMs());
    this.emitStart(nodeId);
    return () => this.emitEnd(nodeId, durationMs());
  };

  beforeBatch(): void {
    const [oldest] = this.unreported;
    if (oldest === undefined || !this.hasBatchEnded) return;
    this.emitStart(oldest[0]);
    this.emitEnd(...oldest);
  }

  afterBatch(): void {
    this.hasBatchEnded = true;
  }

  private emitStart(nodeId: number): void {
    this.unreported.delete(nodeId);
    this.hasBatchEnded = false;
    this.events.emit("FETCH_START", { nodeId: asText(nodeId) });
  }

  /** kafkajs 2 always reports 0 batches. */
  private emitEnd(nodeId: number, duration: number): void {
    this.events.emit("FETCH", { nodeId: asText(nodeId), numberOfBatches: 0, duration });
  }
}

/** kafkajs declares a number, but delivers a string. */
function asText(nodeId: number): number {
  return String(nodeId) as unknown as number;
}
