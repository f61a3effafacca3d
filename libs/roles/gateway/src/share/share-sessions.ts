import { KafkaError, type KafkaErrorCode, type NodeId } from "@moldau/base";
import { type ShareRequest, ShareSessionEnd } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import type { Metrics } from "@moldau/telemetry";
import { sleep } from "@moldau/timers";
import type { ClientInformation } from "../requests/call";
import { type SessionConnection, ShareSession } from "./share-session";

export const INITIAL_EPOCH = 0;
export const FINAL_EPOCH = -1;

const POLL_MS = 20;
const RELEASE_DEADLINE_MS = 5_000;
/**
 * A connection that is rotated gets no new records for `DRAIN_MS`. If a long job outlasts that, the member gets records again, and
 * the next attempt follows after `DRAIN_PERIOD_MS`.
 */
const DRAIN_MS = 5_000;
const DRAIN_PERIOD_MS = 120_000;

/** The limits of a request that acquires nothing. */
export const NO_RECORDS = {
  maxRecords: 0,
  maxBytes: 0,
  minBytes: 0,
  maxWaitMs: 0,
  batchSize: 0,
  isRecordLimit: false,
  isWorker: false,
  takesSuspect: false,
  extraLockMs: 0,
  isGatewayGone: false,
};

export interface SessionName {
  /** The node that the client has addressed; undefined at a bootstrap port. */
  readonly nodeId: NodeId | undefined;
  readonly groupId: string;
  readonly memberId: string;
}

/**
 * The share sessions of this gateway. A session ends with the connection that has opened it, and its records are then released. The
 * gateway therefore closes a connection on its own accord only when its sessions hold no records. Source: ShareSessionCache.
 */
export class ShareSessions {
  readonly #sessions = new Map<string, ShareSession>();
  readonly #byClient = new Map<ClientInformation, Set<ShareSession>>();
  /** The number of sessions by addressed node, since the limit is that of a broker. */
  readonly #counts = new Map<string, number>();
  #opened = 0;
  #isStopping = false;

  constructor(
    private readonly context: Pick<RoleContext<"gateway">, "nodeId" | "incarnationId" | "config" | "clock" | "peers">,
  ) {}

  /** Opens a session, or restarts the member's session. As in Kafka, a restarted session keeps its records. */
  open(name: SessionName, { client, channel }: SessionConnection): ShareSession | KafkaErrorCode {
    const key = keyOf(name);
    let session = this.#sessions.get(key);
    if (session !== undefined) {
      this.#detach(session);
      session.connection = { client, channel };
      session.leavingSinceMs = undefined;
      session.epoch = 1;
      session.partitions.clear();
    } else {
      const count = this.#counts.get(nodeOf(key)) ?? 0;
      if (count >= this.context.config.number("group.share.max.share.sessions")) {
        return KafkaError.SHARE_SESSION_LIMIT_REACHED;
      }
      // The broker ties record locks to this id, which is unique across sessions and restarts of the gateway.
      const holder = `${this.context.incarnationId}${++this.#opened}`;
      const { groupId, memberId, nodeId } = name;
      session = new ShareSession({ key, groupId, memberId, holder }, nodeId, { client, channel });
      this.#sessions.set(key, session);
      this.#counts.set(nodeOf(key), count + 1);
    }
    const ofClient = (this.#byClient.get(client) ?? new Set<ShareSession>()).add(session);
    this.#byClient.set(client, ofClient);
    channel.isNeeded = () => this.#isAnyNeeded(ofClient);
    return session;
  }

  /** The session of a request after the first one. Checks and advances its epoch. */
  resume(name: SessionName, epoch: number): ShareSession | KafkaErrorCode {
    const session = this.#sessions.get(keyOf(name));
    if (session === undefined) return KafkaError.SHARE_SESSION_NOT_FOUND;
    if (epoch === FINAL_EPOCH) this.#remove(session);
    else if (epoch === session.epoch) session.advance();
    else return KafkaError.INVALID_SHARE_SESSION_EPOCH;
    return session;
  }

  /** Ends the sessions of a closed connection. */
  disconnected(client: ClientInformation): void {
    for (const session of this.#byClient.get(client) ?? []) this.abandon(session);
  }

  /** Ends a session without a request of its client, and releases its records. If that fails, their locks expire. */
  abandon(session: ShareSession): void {
    this.#remove(session);
    if (session.brokerId === undefined) return;
    const { peers, nodeId } = this.context;
    const { groupId, memberId, holder } = session.id;
    const end = ShareSessionEnd.SHARE_SESSION_END_LOST;
    const request: ShareRequest = {
      groupId,
      holder,
      memberId,
      end,
      partitions: [],
      ...NO_RECORDS,
      isGatewayGone: this.#isStopping,
    };
    peers
      .broker(session.brokerId)
      .share(request, { traceparent: "", deadlineMs: RELEASE_DEADLINE_MS, callerNodeId: nodeId })
      .catch(() => undefined);
  }

  /** Whether the session gets no new records, because its connection is about to be closed. */
  isDraining(session: ShareSession): boolean {
    if (this.#isStopping) return true;
    if (session.connection.channel.isLeaving !== true) return false;
    const nowMs = this.context.clock.monotonicMs();
    session.leavingSinceMs ??= nowMs;
    return (nowMs - session.leavingSinceMs) % DRAIN_PERIOD_MS < DRAIN_MS;
  }

  /** The gateway stops: no session gets new records. Resolves when none holds any, or after `withinMs`. */
  async drain(withinMs: number): Promise<void> {
    const { clock } = this.context;
    const deadlineMs = clock.monotonicMs() + withinMs;
    this.#isStopping = true;
    while (this.#isAnyNeeded(this.#sessions.values()) && clock.monotonicMs() < deadlineMs) {
      await sleep(POLL_MS);
    }
  }

  register(metrics: Metrics): void {
    metrics.gauge("kafka_server_sharesessioncache_sharesessionscount", "Share sessions", [], () => [
      [[], this.#sessions.size],
    ]);
    metrics.gauge("kafka_server_sharesessioncache_sharepartitionscount", "Partitions in share sessions", [], () => [
      [[], [...this.#sessions.values()].reduce((sum, { partitions }) => sum + partitions.size, 0)],
    ]);
  }

  #isAnyNeeded(sessions: Iterable<ShareSession>): boolean {
    const nowMs = this.context.clock.monotonicMs();
    for (const session of sessions) if (session.isNeeded(nowMs)) return true;
    return false;
  }

  #remove(session: ShareSession): void {
    if (session.hasEnded) return;
    const { key } = session.id;
    session.hasEnded = true;
    this.#sessions.delete(key);
    this.#counts.set(nodeOf(key), this.#counts.get(nodeOf(key))! - 1);
    this.#detach(session);
  }

  #detach(session: ShareSession): void {
    const { client } = session.connection;
    const ofClient = this.#byClient.get(client)!;
    if (ofClient.delete(session) && ofClient.size === 0) this.#byClient.delete(client);
  }
}

/** The member id's length keeps the key unambiguous, and `nodeOf` reads the node from its start. */
function keyOf({ nodeId, groupId, memberId }: SessionName): string {
  return `${nodeId ?? -1} ${memberId.length} ${memberId}${groupId}`;
}

function nodeOf(key: string): string {
  return key.slice(0, key.indexOf(" "));
}
