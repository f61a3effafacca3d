import type { NodeId } from "@moldau/base";
import type { Span } from "@moldau/telemetry";

/** A follower that is gone may never fetch an append, so the oldest appends are dropped beyond this number. */
const APPENDS_MAX = 256;

interface TracedAppend {
  readonly baseOffset: number;
  readonly endOffset: number;
  /** The span of the wait for each follower. */
  readonly waits: Map<NodeId, Span>;
}

/** The sampled appends of a partition that some in-sync followers do not have yet. */
export class TracedAppends {
  #appends: TracedAppend[] = [];

  add(append: TracedAppend): void {
    if (this.#appends.length >= APPENDS_MAX) this.#appends.shift();
    this.#appends.push(append);
  }

  /** Ends the follower's spans of the appends below `fetchOffset`, because its fetch shows that it has them. */
  onFollowerFetch(followerId: NodeId, fetchOffset: number): void {
    if (this.#appends.length === 0) return;
    for (const { endOffset, waits } of this.#appends) {
      if (endOffset > fetchOffset) continue;
      waits.get(followerId)?.end();
      waits.delete(followerId);
    }
    this.#appends = this.#appends.filter(({ waits }) => waits.size > 0);
  }

  /** Returns the trace contexts for a follower that gets these records, separated by commas. */
  contextFor(followerId: NodeId, fromOffset: number, endOffset: number): string {
    if (this.#appends.length === 0) return "";
    const sent = this.#appends.filter((append) => append.baseOffset >= fromOffset && append.endOffset <= endOffset);
    return sent.flatMap(({ waits }) => waits.get(followerId)?.traceparent ?? []).join();
  }
}
