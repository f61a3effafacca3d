import { type Clock } from "@moldau/base";
import { ApiKey } from "@moldau/protocol";
import type { ResponseFrame, Call, ClientInformation } from "../requests/call";
import { isLibrdkafka, keepsAddresses } from "./client-families";
import { ConnectionPairs, type Handshake } from "./connection-pairs";
import { redirectFetch, redirectHeartbeat, redirectJoinGroup, redirectProduce } from "./redirect-responses";

/** By default, kafkajs sends a heartbeat after the first fetch (5 s) that ends 3 s or more after the last heartbeat. */
const HEARTBEAT_GAP_MS = 8_000;

/**
 * How long `redirectOnce` rejects requests. It covers the requests that a client has already sent, which must fail together to
 * keep their order. It is shorter than a backoff.
 */
const REDIRECT_MS = 50;

/**
 * Which requests are rejected:
 * - `none`: the gateway is not stopping.
 * - `some`: Produce and Fetch of clients that keep addresses.
 * - `all`: Produce, Fetch, Heartbeat and JoinGroup of all clients. Group requests come later than Fetch, because
 *   kafkajs requests metadata after a failed fetch, but not after a failed heartbeat.
 */
export type RedirectStage = "none" | "some" | "all";

interface WaitingFetch {
  readonly call: Call;
  readonly resolve: (response: ResponseFrame) => void;
}

/**
 * Rejects requests so that clients look up the addresses of other gateways, mainly when this one stops. A client "keeps
 * addresses" if it reconnects to a known address without requesting metadata, as kafkajs does. Only an error code moves such
 * a client.
 */
export class Redirects {
  private stage: RedirectStage = "none";
  private listeners: ReadonlySet<string> = new Set();
  /** The fetch that each consumer's connection is waiting for. An entry outlasts its fetch, since a Map with many deletions is costly. */
  private readonly fetches = new Map<ClientInformation, WaitingFetch | undefined>();
  /** Connections of group members that keep addresses, and that would send their next heartbeat here. */
  private readonly members = new Set<ClientInformation>();
  private readonly pairs = new ConnectionPairs();
  private lostMemberMs = -Infinity;
  /** When a client was last given a reason to connect again, or to repeat a request. */
  rejectedMs = -Infinity;

  constructor(private readonly clock: Pick<Clock, "monotonicMs">) {}

  /** Starts a stage for the clients of these listeners. Fetches that it rejects stop waiting for records. */
  enter(stage: RedirectStage, listeners: ReadonlySet<string>): void {
    this.stage = stage;
    this.listeners = listeners;
    for (const fetch of this.fetches.values()) {
      if (fetch === undefined || !this.rejectsRecords(fetch.call)) continue;
      this.endWait(fetch);
      fetch.resolve(redirectFetch(fetch.call));
    }
  }

  /** Passes a request to its handler, unless it is rejected. */
  serve<G>(
    call: Call,
    gateway: G,
    handler: (call: Call, gateway: G) => Promise<ResponseFrame> | ResponseFrame,
  ): Promise<ResponseFrame> | ResponseFrame {
    switch (call.apiKey) {
      case ApiKey.Produce:
        return (this.rejectsRecords(call) && redirectProduce(call)) || handler(call, gateway);
      case ApiKey.Fetch:
        return this.rejectsRecords(call) ? redirectFetch(call) : this.untilRejected(call, handler(call, gateway));
      case ApiKey.Heartbeat:
      case ApiKey.JoinGroup:
        if (this.stage === "all" && this.listeners.has(call.listener)) {
          this.members.delete(call.client);
          this.rejectedMs = this.clock.monotonicMs();
          return call.apiKey === ApiKey.Heartbeat ? redirectHeartbeat(call) : redirectJoinGroup(call);
        }
        if (keepsAddresses(call.client) && !call.signal.aborted) this.members.add(call.client);
        break;
      case ApiKey.ApiVersions:
        if (this.listeners.has(call.listener)) return this.inPairs(call, handler(call, gateway));
        break;
      case ApiKey.LeaveGroup:
        this.members.delete(call.client);
        break;
    }
    return handler(call, gateway);
  }

  /** Rejects the next Produce or Fetch request of one connection. */
  redirectOnce(client: ClientInformation): void {
    client.redirectedUntilMs = Infinity;
  }

  /** Whether the connection must stay open for the member's next heartbeat. */
  isOfMember(client: ClientInformation): boolean {
    return this.members.has(client);
  }

  /**
   * A member that loses its connection reconnects for its next heartbeat. During a stop, a member closes its connection
   * because it has rejoined through another gateway.
   */
  disconnected(client: ClientInformation): void {
    this.fetches.delete(client);
    // An idle librdkafka connects again at its next check, up to a second later.
    if (this.stage !== "none" && isLibrdkafka(client)) this.rejectedMs = this.clock.monotonicMs();
    if (this.members.delete(client) && this.stage === "none") this.lostMemberMs = this.clock.monotonicMs();
  }

  /** Whether a member without a connection may still send a heartbeat here. */
  get expectsLostMember(): boolean {
    return this.clock.monotonicMs() < this.lostMemberMs + HEARTBEAT_GAP_MS;
  }

  /**
   * Delays the response to librdkafka's ApiVersions until the client has opened a second connection, on which it can request
   * metadata when the first is closed (`ConnectionPairs`). The client's name must have been read.
   */
  async holdHandshake(handshake: Handshake & Pick<Call, "listener">): Promise<void> {
    if (!this.listeners.has(handshake.listener) || !isLibrdkafka(handshake.client)) return;
    await (this.stage === "some" ? this.pairs.holdUntilSecond(handshake) : this.pairs.hold(handshake));
  }

  private rejectsRecords({ listener, client, startedMs }: Call): boolean {
    if (client.redirectedUntilMs !== undefined && startedMs < client.redirectedUntilMs) {
      client.redirectedUntilMs = Math.min(client.redirectedUntilMs, startedMs + REDIRECT_MS);
      return true;
    }
    if (this.stage === "none" || !this.listeners.has(listener)) return false;
    if (this.stage === "some" && !keepsAddresses(client)) return false;
    this.rejectedMs = this.clock.monotonicMs();
    return true;
  }

  /** Holds a handshake's response after its handler has run, because only then is the client's name known. */
  private async inPairs(call: Call, handled: Promise<ResponseFrame> | ResponseFrame): Promise<ResponseFrame> {
    const response = await handled;
    await this.holdHandshake(call);
    return response;
  }

  /** Tracks a waiting fetch, so that `enter` can reject it. A connection has one fetch at a time. */
  private untilRejected(
    call: Call,
    fetching: Promise<ResponseFrame> | ResponseFrame,
  ): Promise<ResponseFrame> | ResponseFrame {
    if (!(fetching instanceof Promise) || (!this.fetches.has(call.client) && call.signal.aborted)) return fetching;
    return new Promise((resolve, reject) => {
      const fetch = { call, resolve };
      this.fetches.set(call.client, fetch);
      fetching.then(
        (response) => {
          this.endWait(fetch);
          resolve(response);
        },
        (error: Error) => {
          this.endWait(fetch);
          reject(error);
        },
      );
    });
  }

  private endWait(fetch: WaitingFetch): void {
    const { client } = fetch.call;
    if (this.fetches.get(client) === fetch) this.fetches.set(client, undefined);
  }
}
