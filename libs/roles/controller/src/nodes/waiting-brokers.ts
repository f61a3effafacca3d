import { BoundedMap, type NodeId } from "@moldau/base";
import type { NodeHeartbeatRequest, RegisterNodeRequest, WaitingBroker } from "@moldau/contracts";

const BROKERS_MAX = 10_000;

/** Brokers try all controllers while none is active. Their requests tell `moldau recover-quorum` which metadata they have applied. */
export class WaitingBrokers {
  readonly #byId = new BoundedMap<NodeId, WaitingBroker>(BROKERS_MAX);

  onRegistration({ nodeId, appliedMetadata }: RegisterNodeRequest): void {
    if (appliedMetadata === undefined) return;
    const { offset, epoch, historyId } = appliedMetadata;
    this.#byId.set(nodeId, { nodeId, offset, epoch, historyId });
  }

  onHeartbeat({
    nodeId,
    metadataOffset: offset,
    metadataEpoch: epoch,
    historyId,
    demotions,
  }: NodeHeartbeatRequest): void {
    // Only brokers report demotions.
    if (demotions !== undefined) this.#byId.set(nodeId, { nodeId, offset, epoch, historyId });
  }

  all(): WaitingBroker[] {
    return [...this.#byId.values()];
  }

  clear(): void {
    this.#byId.clear();
  }
}
