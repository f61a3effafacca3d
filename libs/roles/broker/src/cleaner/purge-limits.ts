import type { RoleContext } from "@moldau/host";
import type { PartitionLog, PurgeLimit } from "@moldau/segment-store";
import { inspectPeer } from "../repair/peer-calls";

/** The limit that lets a round remove no tombstone or marker. */
const NOTHING: PurgeLimit = { offset: 0, atMs: 0 };

/**
 * Decides which tombstones and transaction markers a round may remove. Each is needed while any replica still has the records
 * that it deletes or aborts, because that replica may lead, or supply a repair. Those records were gone from this log when the
 * delete horizon was set. They are gone from all logs once every replica has compacted as far as this one had by then.
 */
export class PurgeLimits {
  /** How far each log was compacted at earlier times: the latest point that all replicas have reached, and the next one. */
  readonly #points = new WeakMap<PartitionLog, PurgeLimit[]>();

  constructor(private readonly context: RoleContext<"broker">) {}

  /** Returns undefined if the log has no other replica. */
  async of(log: PartitionLog, signal: AbortSignal): Promise<PurgeLimit | undefined> {
    const { clock, nodeId, observer } = this.context;
    const replicas = observer.image.partition(log.topicId!, log.partition)?.replicas;
    if (!replicas || !observer.caughtUp) return NOTHING;
    const peers = replicas.filter((id) => id !== nodeId);
    if (peers.length === 0) return undefined;
    const now = { offset: log.cleanOffset ?? 0, atMs: clock.nowMs() };
    const replies = await Promise.all(peers.map((peerId) => inspectPeer(this.context, log, { peerId, signal })));
    const reached = Math.min(...replies.map((reply) => (typeof reply === "string" ? 0 : reply.cleanOffset)));
    const points = [...(this.#points.get(log) ?? []).filter(({ offset }) => offset < now.offset), now];
    const index = points.findLastIndex(({ offset }) => offset <= reached);
    this.#points.set(log, points.slice(Math.max(0, index), index + 2));
    return points[index] ?? NOTHING;
  }
}
