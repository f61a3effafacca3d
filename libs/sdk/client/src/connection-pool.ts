// A client's connections: one for each lane and node, opened on demand, with a backoff after failures. It also chooses the node for a
// request that any node can serve, and keeps what nodes report about the cluster when a connection opens.
import { fakeTimersProblem, formatAddress, KafkaError } from "@moldau/base";
import type { ClientOptions, ConnectionHooks, SaslOptions } from "./api";
import { closedError, isClientError, KafkaClientError } from "./client-error";
import { Connection } from "./connection";
import type { Events } from "./events";
import { firstResponse } from "./first-response";
import type { Address } from "./parse-address";
import { ReconnectBackoff } from "./reconnect-backoff";
import { isAuthenticationError } from "./security/authentication-error";
import { settingsThatDoNotFit } from "./security/closed-early";
import type { EarlyStage } from "./security/early-stage";
import { TlsConnector } from "./security/tls-connector";
import type { Traffic } from "./traffic";

/**
 * A lane is the purpose of a connection. Responses arrive in the order of requests, so requests that wait at the broker (fetch,
 * join) have a connection of their own and do not delay others. Numbers are the connections of a `ProtocolClient`.
 */
export type Lane = "main" | "fetch" | "group" | number;

/** A node that has not responded to a quick request within this time may be frozen, so the request also goes to another node. */
const HEDGE_DELAY_MS = 1_000;
/** The errors which mean that an address is currently unreachable. */
const unreachable: readonly number[] = [KafkaError.NETWORK_EXCEPTION, KafkaError.REQUEST_TIMED_OUT];

interface PoolOwner {
  readonly clientId: string;
  readonly traffic: Traffic;
  readonly events: Events;
  readonly hooks: ConnectionHooks;
  /** Aborted when the client is closed. */
  readonly signal: AbortSignal;
  /** A node has closed a connection that was in use. */
  readonly onLost: () => void;
  /** The known nodes, and then the bootstrap addresses. */
  addresses(): Address[];
}

/** A connection, or the attempt to open one. */
interface Opening {
  connection: Connection | undefined;
  ready: Promise<Connection>;
}

export class ConnectionPool {
  /** Whether any connection has ever opened. */
  hasReachedNode = false;
  /** Whether a node has reported that its share groups withhold a record until the time in the record's delay header. */
  delaysJobs = false;
  private features: { epoch: number; levels: ReadonlyMap<string, number> } = { epoch: -1, levels: new Map() };
  private readonly tls: TlsConnector | undefined;
  private readonly sasl: SaslOptions | undefined;
  /** The connections, by `laneKey`. */
  private readonly connections = new Map<string, Opening>();
  private readonly backoff: ReconnectBackoff;
  /** The start of the unanswered `askAny` request of each address, by `laneKey`. */
  private readonly silentSinceMs = new Map<string, number>();
  private lastResponderKey: string | undefined;
  /** The cached results of `whyClosed`. */
  private readonly examined = new Map<string, Promise<Error | undefined>>();

  constructor(
    { tls, sasl }: Pick<ClientOptions, "tls" | "sasl">,
    private readonly owner: PoolOwner,
  ) {
    this.tls = tls ? new TlsConnector(tls === true ? {} : tls) : undefined;
    this.sasl = sasl;
    this.backoff = new ReconnectBackoff(owner.signal);
  }

  featureLevel(name: string): number {
    return this.features.levels.get(name) ?? 0;
  }

  /** The connection with this `laneKey`. It is opened if there is none, and probed if it has not been used for a while. */
  get(key: string, address: Address): Promise<Connection> {
    if (this.owner.signal.aborted) return Promise.reject(closedError());
    const problem = fakeTimersProblem(setTimeout);
    if (problem !== undefined) return Promise.reject(new KafkaClientError(problem, KafkaError.INVALID_REQUEST));
    const known = this.connections.get(key);
    if (known !== undefined) {
      if (known.connection?.hasRested) known.ready = known.connection.probe();
      return known.ready;
    }
    const forget = (): void => {
      if (this.connections.get(key) === opening) this.connections.delete(key);
    };
    const opening: Opening = {
      connection: undefined,
      ready: Promise.resolve().then(() =>
        this.backoff.connect(`${address.host}:${address.port}`, () => this.open(address, opening, forget)),
      ),
    };
    this.connections.set(key, opening);
    opening.ready.catch(forget);
    return opening.ready;
  }

  /** A connection to any reachable node. */
  any(): Promise<Connection> {
    return this.oneOf((key, address) => this.get(key, address));
  }

  /** Runs `ask` with a connection to any node, and also with the next node if that one is silent. */
  askAny<T>(ask: (connection: Connection) => Promise<T>): Promise<T> {
    return this.oneOf(async (key, address) => {
      if (!this.silentSinceMs.has(key)) this.silentSinceMs.set(key, performance.now());
      try {
        const answer = await ask(await this.get(key, address));
        this.lastResponderKey = key;
        return answer;
      } finally {
        this.silentSinceMs.delete(key);
      }
    });
  }

  /**
   * Closes a connection. Its pending requests fail with a retriable error, so that their retries go to the current leader or
   * coordinator.
   */
  closeOne(key: string, reason: string): void {
    this.connections.get(key)?.connection?.close(new KafkaClientError(reason, KafkaError.NETWORK_EXCEPTION));
  }

  close(): void {
    for (const { connection } of [...this.connections.values()]) connection?.close();
  }

  /** Tries the `candidates` in order, and returns the first success. The next one starts when an attempt fails or is slow. */
  private oneOf<T>(ask: (key: string, address: Address) => Promise<T>): Promise<T> {
    const attempts = this.candidates().map(
      ([key, address]) =>
        () =>
          ask(key, address),
    );
    return firstResponse(attempts, {
      hedgeDelayMs: HEDGE_DELAY_MS,
      // All nodes have the same credentials, so trying the other nodes would only add failed authentications.
      isFinal: isAuthenticationError,
      failed: (errors) => {
        const other = errors.find((error) => !isClientError(error, ...unreachable));
        if (other instanceof Error) return other;
        const messages = errors.map((error) => (error as Error).message);
        return new KafkaClientError([...new Set(messages)].join("; "), KafkaError.NETWORK_EXCEPTION);
      },
    });
  }

  private async open({ host, port }: Address, opening: Opening, onClosed: () => void): Promise<Connection> {
    if (this.owner.signal.aborted) throw closedError();
    const { tls, sasl } = this;
    const { clientId, traffic, events, hooks, onLost } = this.owner;
    // The examination opens plain sockets, which would bypass the proxy or the encryption of a custom one.
    const whyClosed = hooks.openSocket ? undefined : (stage: EarlyStage) => this.whyClosed({ host, port }, stage);
    const options = { host, port, clientId, traffic, tls, sasl, whyClosed, onLost, hooks, connectMs: hooks.connectMs };
    const { connection, ready } = Connection.open(options, (reason) => {
      onClosed();
      events.emit({ type: "disconnected", address: formatAddress(host, port), reason: reason.message });
    });
    opening.connection = connection;
    const { apiVersions } = await ready;
    this.hasReachedNode = true;
    events.emit({ type: "connected", address: connection.address });
    this.delaysJobs ||= apiVersions?.delaysJobs === true;
    // A node with outdated metadata reports an older epoch.
    if (apiVersions !== undefined && apiVersions.finalizedFeaturesEpoch >= this.features.epoch) {
      const { finalizedFeaturesEpoch: epoch, finalizedFeatures } = apiVersions;
      this.features = { epoch, levels: new Map(finalizedFeatures.map((f) => [f.name, f.maxVersionLevel])) };
    }
    return connection;
  }

  /**
   * Examines why a node has closed a new connection. The result is cached for each address and stage, because the examination
   * opens more connections, and the node may be overloaded.
   */
  private whyClosed(address: Address, stage: EarlyStage): Promise<Error | undefined> {
    const key = `${stage} of ${address.host}:${address.port}`;
    const known = this.examined.get(key) ?? settingsThatDoNotFit(address, stage);
    this.examined.set(key, known);
    return known;
  }

  /**
   * Returns the addresses for a request that any node can serve, in order of preference: the node that responded last, connected
   * addresses, the other known nodes, and the bootstrap addresses. Silent addresses follow, and then those that are backing off.
   */
  private candidates(): [key: string, address: Address][] {
    const all = new Map<string, Address>();
    for (const address of this.owner.addresses()) {
      const key = laneKey("main", address);
      if (!all.has(key)) all.set(key, address);
    }
    const nowMs = performance.now();
    const rank = (key: string, { host, port }: Address): number => {
      if (this.backoff.isBackingOff(`${host}:${port}`)) return 4;
      if (nowMs - (this.silentSinceMs.get(key) ?? nowMs) > HEDGE_DELAY_MS / 2) return 3;
      if (key === this.lastResponderKey) return 0;
      return this.connections.has(key) ? 1 : 2;
    };
    return [...all]
      .map((entry) => ({ entry, rank: rank(...entry) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ entry }) => entry);
  }
}

/** Requests of the main lane share one connection per address; the other lanes have one per node. */
export function laneKey(lane: Lane, { host, port }: Address, nodeId = -1): string {
  return lane === "main" ? `main@${host}:${port}` : `${lane}/${nodeId}@${host}:${port}`;
}
