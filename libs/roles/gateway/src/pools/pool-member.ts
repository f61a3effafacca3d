import { formatAddress } from "@moldau/base";
import { type ClientPlan, LOAD_REPORT_INTERVAL_MS } from "@moldau/metadata";
import type { Connection } from "@moldau/net";
import { probeAddress } from "@moldau/rpc";
import { type AdvertisedNode, type GatewayPolicy, successorOf } from "../advertise";
import type { Gateway } from "../gateway";
import { followsMetadata, keepsAddresses } from "../handover/client-families";
import type { ClientAddresses, Origin } from "./client-addresses";
import { takeLoad } from "./client-load";
import { ConnectionMoves } from "./connection-moves";

/**
 * Kafka's Java client reconnects to the old address before it has the new one, and then keeps that connection, so a move is
 * repeated. The repetitions end, because a client with a fixed address would otherwise never stay connected.
 */
const REPEAT_AFTER_MS = [2_000, 6_000, 30_000];
/** For `lastsMs`, every client of a crowd that requests metadata is given the target of the move. */
const CROWD_MOVE = { lastsMs: 5_000, repeatAfterMs: [2_000] };
/**
 * Gateways that are started together join within seconds, and each one changes addresses. If a client learns a new address while it
 * authenticates at the preceding one, a kafkajs consumer ends for good, and librdkafka reports a failed authentication. These clients
 * therefore move once, when no gateway has joined for this time.
 */
const AFTER_JOIN_MS = 5_000;
/** A controller failover takes fewer attempts, and needs no warning. */
const FAILURES_BEFORE_WARNING = 10;

/** A running machine refuses a connection to a closed port within this time. */
const PROBE_MS = 300;

type Movable = Pick<Connection<Origin>, "closed" | "leave" | "data">;

/**
 * A standalone gateway's part in its *pool*, the gateways that serve the same clients. It reports its load to the
 * controller, which stores a plan for the pool in the metadata. It also sends away the clients whose address now belongs to
 * another gateway, because clients look for a new address only after an error or a lost connection. Connections without
 * records, such as a group's, stay.
 */
export class PoolMember {
  readonly #moves = new ConnectionMoves<Movable>((connection) => this.#sendAway(connection));
  #addresses: ClientAddresses;
  /** The listeners behind a load balancer. */
  #behindLoadBalancer: readonly GatewayPolicy[] = [];
  #failures = 0;
  /** How often gateways have joined in the last `AFTER_JOIN_MS`. */
  #recentJoins = 0;
  /** The connections whose moves wait for the end of those joins. */
  #waiting = new WeakSet<Movable>();

  constructor(
    private readonly gateway: Gateway,
    private readonly server: { readonly connections: Iterable<Movable> },
    private readonly policies: readonly GatewayPolicy[],
  ) {
    this.#addresses = gateway.addresses;
    this.#reportLater();
  }

  /** Call it with every metadata image. */
  follow(): void {
    const before = this.#addresses;
    const { addresses: after, image, context } = this.gateway;
    if (before === after) return;
    this.#addresses = after;
    // A broker that fails or returns may change another broker's address. The former address still works, and its clients are
    // busy with new leaders, so they stay.
    if (after.hasPoolOf(before)) return;
    this.#behindLoadBalancer = this.policies.filter(
      (each) => successorOf(image.brokers.values(), context.nodeId, each) === "same address",
    );
    if (after.gatewayIds.some((id) => !before.gatewayIds.includes(id))) this.#moveAfterJoins();
    const hasMoved = (origin: Origin) =>
      after.isElsewhere(origin) && !before.isElsewhere(origin) && this.#addresses.isElsewhere(origin);
    this.#moves.move(
      () => this.#postponeDuringJoins(this.#connections(hasMoved)),
      this.#mayBalance ? REPEAT_AFTER_MS : [],
    );
    if (after.plan.round !== before.plan.round) this.#shed(after.plan);
    for (const lost of after.lostSince(before)) void this.#announceLoss(lost, before);
  }

  stop(): void {
    this.#moves.stop();
    this.gateway.crowdMove = undefined;
  }

  /**
   * Whether the gateway may balance its clients. Otherwise, a connection is closed only when a change of the nodes
   * moves its address, and no request is rejected.
   */
  get #mayBalance(): boolean {
    return this.gateway.config.boolean("moldau.gateway.balance.enable");
  }

  /** Returns the connections that move now. */
  #postponeDuringJoins(connections: Movable[]): Movable[] {
    if (this.#recentJoins === 0) return connections;
    for (const each of connections) if (followsMetadata(each.data.client)) this.#waiting.add(each);
    return connections.filter((each) => !this.#waiting.has(each));
  }

  #moveAfterJoins(): void {
    this.#recentJoins++;
    this.#moves.after(AFTER_JOIN_MS, () => {
      if (--this.#recentJoins > 0) return;
      const elsewhere = this.#connections((origin) => this.#addresses.isElsewhere(origin));
      this.#moves.move(() => elsewhere.filter((each) => this.#waiting.has(each)));
      this.#waiting = new WeakSet();
    });
  }

  /**
   * A machine that loses power closes no connections, so its clients would wait for their request timeouts. One retriable error on
   * a connection to this gateway makes them request the new addresses. A killed process has closed its connections already.
   *
   * kafkajs gets no such error. If a broker whose address is unchanged rejects a request while a retry connects to another broker,
   * `send()` succeeds without that request's records. Source: kafkajs 2.2.4, responsePerBroker in producer/sendMessages.js.
   */
  async #announceLoss(lost: AdvertisedNode, before: ClientAddresses): Promise<void> {
    const isConcerned = (origin: Origin) =>
      !keepsAddresses(origin.client) && this.#addresses.differFrom(before, origin);
    const concerned = this.#connections(isConcerned);
    const address = concerned[0] && lost.endpoints.get(concerned[0].data.listener);
    if (address === undefined || (await probeAddress(address, PROBE_MS).catch(() => "unknown")) === "dead") return;
    for (const { data } of concerned) this.gateway.redirects!.redirectOnce(data.client);
  }

  /**
   * Sends away the fraction of connections that a new plan demands. These are the connections behind a load balancer or,
   * with `crowdMove`, those of a crowd: a share of the clients that is too large for one gateway.
   */
  #shed({ sheds, crowdMove }: ClientPlan): void {
    const { gateway } = this;
    gateway.crowdMove = crowdMove;
    this.#moves.after(CROWD_MOVE.lastsMs, () => (gateway.crowdMove = undefined));
    const fraction = sheds[gateway.context.nodeId];
    if (fraction === undefined) return;
    const isConcerned = ({ client, targetNode, listener }: Origin) =>
      crowdMove
        ? client.share === crowdMove.share && targetNode === crowdMove.brokerId
        : this.#isBehindLoadBalancer(listener);
    // The moved fraction is taken evenly from old and new connections, which often belong to different applications.
    const stays = (_: Movable, i: number) => Math.round(i * fraction) === Math.round((i + 1) * fraction);
    const staying = new Set(this.#connections(isConcerned).filter(stays));
    const select = () => this.#connections(isConcerned).filter((each) => !staying.has(each));
    this.#moves.move(select, crowdMove && CROWD_MOVE.repeatAfterMs);
  }

  #connections(isWanted: (origin: Origin) => boolean): Movable[] {
    return [...this.server.connections].filter(({ data }) => data.client.carriesRecords && isWanted(data));
  }

  /**
   * Closes the connection, or rejects a request of kafkajs and librdkafka. After a close, kafkajs would only reconnect to the same
   * address, and librdkafka would be authenticating there when it learns the new one.
   */
  #sendAway(connection: Movable): void {
    const { client, listener } = connection.data;
    if (this.#mayBalance && followsMetadata(client) && !this.#isBehindLoadBalancer(listener))
      this.gateway.redirects!.redirectOnce(client);
    else if (!connection.closed) connection.leave("the client moves to another gateway");
  }

  #isBehindLoadBalancer(listener: string): boolean {
    return this.#behindLoadBalancer.some((policy) => policy.listener === listener);
  }

  #reportLater(): void {
    const { clock } = this.gateway;
    const sinceMs = clock.monotonicMs();
    this.#moves.after(LOAD_REPORT_INTERVAL_MS, () => {
      this.#reportLater();
      void this.#report((clock.monotonicMs() - sinceMs) / 1_000);
    });
  }

  async #report(seconds: number): Promise<void> {
    const { addresses, context } = this.gateway;
    const { nodeId, peers, telemetry } = context;
    const balanced = this.#behindLoadBalancer;
    const origins = Array.from(this.server.connections, ({ data }) => data);
    const load = takeLoad(origins, { addresses, seconds, balanced: balanced.map(({ listener }) => listener) });
    if (addresses.gatewayIds.length < 2 || !this.#mayBalance) return;
    const sharedAddress = balanced.map(({ own }) => formatAddress(own.host, own.port)).join();
    try {
      const call = { traceparent: "", deadlineMs: LOAD_REPORT_INTERVAL_MS, callerNodeId: nodeId };
      await peers.controller().reportClientLoad({ nodeId, sharedAddress, ...load }, call);
      this.#failures = 0;
    } catch (error) {
      if (++this.#failures !== FAILURES_BEFORE_WARNING) return;
      telemetry.log.warn(
        { reason: (error as Error).message },
        "clients are not balanced among the gateways: check that the controllers are running",
      );
    }
  }
}
