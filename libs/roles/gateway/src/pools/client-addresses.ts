// A pool is the standalone gateways that serve the same clients. Clients are divided into shares by a hash of client id and host,
// and each share gets its own assignment of brokers to gateways. The pool's plan, which the controller stores, can pin a share's
// broker to a gateway. A crowd is a share with too many clients for one gateway, such as those behind one NAT address. Each of
// its clients stays where it is connected.
import { type NodeId, shardOf } from "@moldau/base";
import {
  type Anchor,
  type ClientPlan,
  clientPlanOf,
  type MetadataImage,
  runningGateways,
  storedClientPlans,
} from "@moldau/metadata";
import {
  addressAt,
  advertise,
  type AdvertisedEndpoints,
  type AdvertisedNode,
  type AdvertisePolicy,
  placement,
} from "../advertise";
import type { Call } from "../requests/call";

/** What decides the addresses that a connection is given. */
export type Origin = Pick<Call, "listener" | "client" | "targetNode">;

interface Owner {
  readonly nodeId: NodeId;
  readonly pool: string;
  policyOf(listener: string): AdvertisePolicy;
}

/** The addresses of the nodes for each client, for one state of the nodes and of the pool's plan. */
export class ClientAddresses {
  readonly plan: ClientPlan;
  /** The running gateways of the pool. */
  readonly gatewayIds: readonly NodeId[];
  readonly #nodes: MetadataImage["brokers"];
  readonly #storedPlans: ReadonlyMap<string, string>;
  readonly #placeOf: ReturnType<typeof placement>;
  readonly #byListener = new Map<string, Map<number | string, AdvertisedEndpoints>>();

  constructor(
    image: MetadataImage,
    private readonly owner: Owner,
  ) {
    this.plan = clientPlanOf(image, owner.pool);
    this.gatewayIds = runningGateways(image, owner.pool).map(({ nodeId }) => nodeId);
    this.#nodes = image.brokers;
    this.#storedPlans = storedClientPlans(image);
    this.#placeOf = placement([...image.brokers.values()]);
  }

  /**
   * Whether these addresses are still valid for an image. They usually are, because most changes of the metadata concern
   * topics.
   */
  holdFor(image: MetadataImage): boolean {
    return this.#nodes === image.brokers && this.#storedPlans === storedClientPlans(image);
  }

  /** Whether the running gateways and the plans are those of `earlier`, so that only other nodes have changed. */
  hasPoolOf(earlier: ClientAddresses): boolean {
    const { gatewayIds } = this;
    return (
      this.#storedPlans === earlier.#storedPlans &&
      gatewayIds.length === earlier.gatewayIds.length &&
      gatewayIds.every((id) => this.#nodes.get(id) === earlier.#nodes.get(id))
    );
  }

  /** `crowdMove`: the move that is in progress, if any. */
  forClient(origin: Origin, crowdMove?: ClientPlan["crowdMove"]): AdvertisedEndpoints {
    const { share = 0 } = origin.client;
    if (!this.plan.crowds.includes(share)) return this.forShare(origin.listener, share);
    return this.forShare(origin.listener, share, crowdMove?.share === share ? crowdMove : this.#anchorOf(origin));
  }

  forShare(listener: string, share: number, anchor?: Anchor): AdvertisedEndpoints {
    let known = this.#byListener.get(listener);
    if (known === undefined) {
      known = new Map();
      this.#byListener.set(listener, known);
    }
    const key = anchor ? `${anchor.brokerId} ${anchor.gatewayId}` : share;
    let endpoints = known.get(key);
    if (endpoints === undefined) {
      const policy = Object.assign({}, this.owner.policyOf(listener), {
        listener,
        share,
        anchor,
        pins: this.plan.pins,
      });
      endpoints = advertise(this.#nodes.values(), policy);
      known.set(key, endpoints);
    }
    return endpoints;
  }

  /** Whether the client is given another gateway for the broker that it has connected to. */
  isElsewhere(origin: Origin): boolean {
    const policy = this.owner.policyOf(origin.listener);
    // The clients of a broker that has stopped stay: their requests reach the new leaders from here.
    const given = origin.targetNode === undefined ? undefined : this.forClient(origin).of(origin.targetNode);
    if (given === undefined || policy.kind === "self") return false;
    const { host, port } = addressAt(policy.own, this.#placeOf(given.nodeId), policy);
    return given.host !== host || given.port !== port;
  }

  /** The gateways of `earlier` that have failed since then. One that stops hands over its clients itself. */
  lostSince(earlier: ClientAddresses): AdvertisedNode[] {
    const lost = earlier.gatewayIds.filter((id) => this.#nodes.get(id)?.fenced ?? true);
    // One record both fences a stopping gateway and marks its shutdown, so only the newer state shows the difference.
    const failed = lost.filter((id) => !this.#nodes.get(id)?.inControlledShutdown);
    return failed.flatMap((id) => earlier.#nodes.get(id) ?? []);
  }

  /**
   * Whether the client was given an address in `earlier` that no longer holds. Fenced brokers count, because a client that
   * reached one through a gateway on the same machine has not learned of either loss.
   */
  differFrom(earlier: ClientAddresses, origin: Origin): boolean {
    const withFenced = (endpoints: AdvertisedEndpoints) => [...endpoints.all(), ...endpoints.fenced()];
    const now = new Map(withFenced(this.forClient(origin)).map((each) => [each.nodeId, each]));
    return withFenced(earlier.forClient(origin)).some(({ nodeId, host, port }) => {
      const given = now.get(nodeId);
      return given !== undefined && (given.host !== host || given.port !== port);
    });
  }

  /**
   * Returns the broker and gateway from which all addresses of a client in a crowd are derived. The client stays at this
   * gateway, unless it bootstraps or the gateway stops. Its port number then chooses a gateway.
   */
  #anchorOf({ targetNode, client }: Origin): Anchor {
    const { gatewayIds, owner } = this;
    if (targetNode !== undefined && this.#nodes.has(targetNode) && gatewayIds.includes(owner.nodeId))
      return { brokerId: targetNode, gatewayId: owner.nodeId };
    return { brokerId: -1, gatewayId: gatewayIds[shardOf(String(client.port), gatewayIds.length)] ?? -1 };
  }
}
