import type { Clock, NodeId } from "@moldau/base";
import { isMarker } from "@moldau/metadata";
import type { AdvertisedNode } from "../advertise";
import type { ClientInformation } from "../requests/call";
import { isLibrdkafka } from "./client-families";

/** Longer than a gateway's stop, after which its clients look for their coordinator every second. */
const RESET_WINDOW_MS = 30_000;

type Nodes = ReadonlyMap<NodeId, AdvertisedNode>;

/**
 * librdkafka (seen with 2.12) takes a new address for its coordinator only if the node id changes, or after
 * FindCoordinator has failed. When a gateway leaves, the address changes and the id does not, so the client would try the
 * old address forever. For a while, the first FindCoordinator on each of its connections therefore gets
 * COORDINATOR_NOT_AVAILABLE. Source: rd_kafka_cgrp_coord_update.
 */
export class CoordinatorResets {
  private nodes: Nodes = new Map();
  private untilMs = -Infinity;
  /** The connections that have had their error since the last gateway left, by key type. */
  private done = new Map<number, WeakSet<ClientInformation>>();

  constructor(
    private readonly self: NodeId,
    private readonly clock: Pick<Clock, "monotonicMs">,
  ) {}

  /** Call it with every metadata image. */
  follow(nodes: Nodes): void {
    const before = this.nodes;
    this.nodes = nodes;
    if (nodes === before) return;
    const hasLeft = ({ nodeId, roles, fenced }: AdvertisedNode) =>
      roles.includes("gateway") && !fenced && nodes.get(nodeId)?.fenced !== false;
    if (![...before.values()].some((node) => hasLeft(node) && this.hasOtherAddress(node))) return;
    this.untilMs = this.clock.monotonicMs() + RESET_WINDOW_MS;
    this.done = new Map();
  }

  /** Whether this FindCoordinator request is to fail. */
  takes(client: ClientInformation, keyType: number): boolean {
    if (this.clock.monotonicMs() >= this.untilMs || !isLibrdkafka(client)) return false;
    const done = this.done.get(keyType) ?? new WeakSet();
    if (done.has(client)) return false;
    this.done.set(keyType, done.add(client));
    return true;
  }

  /** Whether a gateway had another client address than this one. Behind a load balancer it had the same, which stays valid. */
  private hasOtherAddress({ endpoints }: AdvertisedNode): boolean {
    const own = this.nodes.get(this.self)?.endpoints;
    return [...endpoints].some(([name, { host, port }]) => {
      const isClientListener = name !== "RPC" && !isMarker(name);
      const ownAddress = own?.get(name);
      const isSameAddress = ownAddress?.host === host && ownAddress.port === port;
      return isClientListener && !isSameAddress;
    });
  }
}
