import type { NodeId } from "@moldau/base";
import { isActiveBroker, type NodeSessions, partitionsOf } from "@moldau/control";
import type { RoleContext } from "@moldau/host";
import type { MetadataImage } from "@moldau/metadata";
import { noContext } from "@moldau/rpc";

/** A failover is delayed by at most this much, and only if a second broker is slow or has failed too. */
const DEADLINE_MS = 500;

/**
 * Before failed brokers leave their ISRs, finds out whether the other members have failed with them. The result is in `NodeSessions`,
 * and `partitionChangesAfterInSteps` explains its use. A wrong result costs time, but never records.
 */
export class RollCall {
  readonly #calls = new Map<NodeId, Promise<void>>();

  constructor(
    private readonly context: Pick<RoleContext<"controller">, "peers" | "nodeId">,
    private readonly sessions: NodeSessions,
    private readonly image: () => MetadataImage,
  ) {}

  /** Probes the brokers that share an ISR with one of the `failed` brokers. Never rejects. */
  async after(failed: readonly NodeId[]): Promise<void> {
    const image = this.image();
    const brokers = failed.filter((id) => isActiveBroker(image, id));
    if (brokers.length === 0) return;
    const members = new Set<NodeId>();
    for (const [, { isr }] of partitionsOf(image))
      if (isr.some((id) => brokers.includes(id))) for (const id of isr) members.add(id);
    for (const id of brokers) this.sessions.beginRollCall(id)(false);
    const unknown = [...members].filter((id) => isActiveBroker(image, id) && !this.sessions.isSilent(id));
    await Promise.all(unknown.map((id) => this.#calls.get(id) ?? this.#call(id, image.brokers.get(id)!.epoch)));
  }

  #call(brokerId: NodeId, epoch: number): Promise<void> {
    const record = this.sessions.beginRollCall(brokerId);
    const call = this.#epochOf(brokerId).then((found) => {
      record(found === epoch);
      this.#calls.delete(brokerId);
    });
    this.#calls.set(brokerId, call);
    return call;
  }

  async #epochOf(brokerId: NodeId): Promise<number | undefined> {
    const { peers, nodeId } = this.context;
    const call = { ...noContext, deadlineMs: DEADLINE_MS, callerNodeId: nodeId };
    try {
      return (await peers.broker(brokerId).describeReplicas({ partitions: [], includeSetAside: false }, call))
        .brokerEpoch;
    } catch {
      return undefined;
    }
  }
}
