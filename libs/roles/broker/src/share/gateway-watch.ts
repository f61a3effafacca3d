import type { NodeId, Uuid } from "@moldau/base";
import type { RoleContext } from "@moldau/host";

const PROBE_TIMEOUT_MS = 1_000;

/**
 * Finds gateways whose process has ended, so that their sessions' records are released before the locks expire. A broken connection
 * is no proof: the gateway's clients may still be working, and a release would give their records a second holder.
 */
export class GatewayWatch {
  readonly #incarnations = new Map<NodeId, Uuid>();
  readonly #disconnected = new Set<NodeId>();
  readonly stop: () => void;

  constructor(
    private readonly context: RoleContext<"broker">,
    private readonly onEnded: (incarnationId: Uuid) => void,
  ) {
    this.stop = context.services.onCaller(({ nodeId, state }) => {
      if (state === "gone" && this.#incarnations.has(nodeId)) this.#disconnected.add(nodeId);
    });
    this.check();
  }

  /** Call it periodically. */
  check(): void {
    const { brokers } = this.context.observer.image;
    for (const nodeId of this.#disconnected) void this.#probe(nodeId, this.#incarnations.get(nodeId)!);
    this.#disconnected.clear();
    for (const nodeId of this.#incarnations.keys()) if (!brokers.has(nodeId)) this.#incarnations.delete(nodeId);
    for (const { nodeId, incarnationId } of brokers.values()) {
      const previous = this.#incarnations.get(nodeId);
      this.#incarnations.set(nodeId, incarnationId);
      if (previous !== undefined && previous !== incarnationId) this.onEnded(previous);
    }
  }

  async #probe(nodeId: NodeId, incarnationId: Uuid): Promise<void> {
    const { observer, peers } = this.context;
    const address = observer.image.brokers.get(nodeId)?.endpoints.get("RPC");
    if (address === undefined) return;
    const outcome = await peers.probe(nodeId, address, PROBE_TIMEOUT_MS).catch(() => undefined);
    if (outcome === "dead") this.onEnded(incarnationId);
  }
}
