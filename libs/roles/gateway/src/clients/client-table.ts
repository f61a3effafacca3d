/**
 * The clients of one gateway, with what they have done in the last seconds. A request costs a few additions, because its
 * connection remembers its client. There is no timer: rates are computed when somebody asks.
 *
 * Memory is bounded whatever ids the clients choose. A connection holds one client. Of the clients without a connection, the
 * latest `DEPARTED_MAX` are kept, and earlier ones are added to one sum for their principal and address.
 */
import { BoundedMap, KafkaError, kafkaErrorName } from "@moldau/base";
import type { ClientDescription } from "@moldau/extensions";
import { ApiKey, type ErrorCounts } from "@moldau/protocol";
import { isFailure } from "../requests/failures";
import { shortened } from "./shortened";
import { RecentCounts } from "./recent-counts";

export const DEPARTED_MAX = 2_000;
export const SUMS_MAX = 1_000;
/** Bounds the topics of all clients together. An entry takes about 200 bytes. */
export const TOPICS_MAX = 100_000;
const GROUPS_PER_CLIENT_MAX = 20;
/** How long a client without connections, and a client's last error, are shown. */
const DEPARTED_KEEP_MS = 60_000;
/** How long a topic or group that a client no longer uses is shown. */
const NAME_KEEP_MS = 300_000;

/** The requests with which a client takes part in a group. Tools describe and delete groups with others. */
const MEMBER_APIS: ReadonlySet<number> = new Set([
  ApiKey.JoinGroup,
  ApiKey.Heartbeat,
  ApiKey.ConsumerGroupHeartbeat,
  ApiKey.ShareGroupHeartbeat,
  ApiKey.StreamsGroupHeartbeat,
  ApiKey.OffsetCommit,
  ApiKey.TxnOffsetCommit,
]);

/** A producer or consumer with a misspelt topic sends only Metadata requests, so their answer counts as its error. */
function isClientsError(call: Request, errorCode: number): boolean {
  const lacksTopic = call.apiKey === ApiKey.Metadata && errorCode === KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
  return lacksTopic || isFailure(call, errorCode);
}

export class KnownClient extends RecentCounts {
  connections = 0;
  departedMs = 0;
  software: string | null = null;
  softwareVersion: string | null = null;
  errorCode = 0;
  errorMs = 0;
  topics: Map<string, RecentCounts> | undefined = undefined;
  /** The time of the last request for each group. */
  groups: BoundedMap<string, number> | undefined = undefined;

  constructor(
    readonly principal: string,
    readonly clientId: string | null,
    readonly address: string,
  ) {
    super();
  }
}

/** What the table keeps with a connection. */
export interface TrackedConnection {
  /** Undefined for the requests that the gateway makes itself. */
  readonly address?: string;
  readonly softwareName?: string;
  readonly softwareVersion?: string;
  known?: KnownClient | undefined;
  /** The id in the requests of `known`. Each request may have another. */
  knownId?: string | null;
  countedMutedMs?: number;
  isClosed?: boolean;
}

interface Request {
  readonly apiKey: number;
  readonly clientId: string | null;
  readonly requester: { readonly principal: string };
  readonly client: TrackedConnection;
  readonly channel: { readonly mutedMs?: number };
  readonly startedMs: number;
  readonly errors?: ErrorCounts | undefined;
  readonly routineError?: number;
  readonly groupId?: string | undefined;
}

export class ClientTable {
  readonly #clients = new Map<string, KnownClient>();
  /** The clients without a connection, in the order of their departure. */
  readonly #departed = new Set<KnownClient>();
  /** The sums of departed clients, in the order of their last change. */
  readonly #sums = new Map<string, KnownClient>();
  #topicCount = 0;
  #topicsSweptMs = -Infinity;

  /** Counts a request that has ended at `nowMs`. Returns the throttle time since the connection's previous request, in ms. */
  count(call: Request, bytesIn: number, bytesOut: number, nowMs: number): number {
    const known = this.#clientOf(call);
    if (known === undefined) return 0;
    const { client, errors, groupId } = call;
    known.advance(nowMs);
    known.requests++;
    known.bytesIn += bytesIn;
    known.bytesOut += bytesOut;
    const mutedMs = call.channel.mutedMs ?? 0;
    const throttleMs = mutedMs > 0 ? mutedMs - (client.countedMutedMs ?? 0) : 0;
    if (throttleMs > 0) {
      known.throttleMs += throttleMs;
      client.countedMutedMs = mutedMs;
    }
    if (call.apiKey === ApiKey.ApiVersions) noteSoftware(known, client);
    const errorCode = errors?.failed?.keys().find((code) => isClientsError(call, code));
    if (errorCode !== undefined) {
      known.errors++;
      known.errorCode = errorCode;
      known.errorMs = nowMs;
    } else if (groupId !== undefined && MEMBER_APIS.has(call.apiKey))
      (known.groups ??= new BoundedMap(GROUPS_PER_CLIENT_MAX)).set(shortened(groupId), nowMs);
    return throttleMs;
  }

  /** Counts the records of a partition, or its error. The topic must exist. */
  countTopic(call: Request, direction: "produce" | "fetch", topic: string, bytes: number, errorCode: number): void {
    const known = this.#clientOf(call);
    const counts = known && (known.topics?.get(topic) ?? this.#addTopic(known, topic, call.startedMs));
    if (counts === undefined) return;
    counts.advance(call.startedMs);
    if (errorCode !== 0) counts.errors++;
    else if (direction === "produce") counts.bytesIn += bytes;
    else counts.bytesOut += bytes;
  }

  disconnected(connection: TrackedConnection, nowMs: number): void {
    this.#release(connection, nowMs);
    connection.isClosed = true;
  }

  /** The clients, in no particular order. */
  all(nowMs: number): KnownClient[] {
    this.#expire(nowMs);
    return [...this.#clients.values(), ...this.#sums.values()];
  }

  /** `seconds` is the period that the counts cover. */
  describe(known: KnownClient, nodeId: number, nowMs: number, seconds: number): ClientDescription {
    const { principal, clientId, software, softwareVersion, address, connections } = known;
    this.#expireTopics(known, nowMs);
    const rates = known.rates(nowMs, seconds);
    return {
      principal,
      clientId,
      software,
      softwareVersion,
      address,
      gateways: [nodeId],
      connections,
      groups: [...(known.groups ?? [])].flatMap(([name, atMs]) => (nowMs - atMs < NAME_KEEP_MS ? name : [])),
      topics: Array.from(known.topics ?? [], ([name, counts]) => {
        const { bytesIn, bytesOut, errors } = counts.rates(nowMs, seconds);
        return { name, bytesIn, bytesOut, errors };
      }),
      bytesIn: rates.bytesIn,
      bytesOut: rates.bytesOut,
      requests: rates.requests,
      errors: rates.errors,
      throttleMs: rates.throttleMs,
      lastError:
        known.errorCode !== 0 && nowMs - known.errorMs < DEPARTED_KEEP_MS ? kafkaErrorName(known.errorCode) : null,
    };
  }

  #clientOf(call: Request): KnownClient | undefined {
    const { client } = call;
    return client.known !== undefined && client.knownId === call.clientId ? client.known : this.#attach(call);
  }

  #attach({ client, clientId, requester: { principal }, startedMs }: Request): KnownClient | undefined {
    const { address } = client;
    if (address === undefined) return undefined;
    this.#release(client, startedMs);
    const id = shortened(clientId ?? "");
    const key = clientKey({ principal, clientId: id, address });
    let known = this.#clients.get(key);
    // A request can end after its connection, as a write with acks=0 does.
    if (client.isClosed && known !== undefined) return known;
    if (known === undefined) this.#clients.set(key, (known = new KnownClient(principal, id, address)));
    noteSoftware(known, client);
    known.connections++;
    this.#departed.delete(known);
    client.known = known;
    client.knownId = clientId;
    if (client.isClosed) this.#release(client, startedMs);
    return known;
  }

  #release(connection: TrackedConnection, nowMs: number): void {
    const { known } = connection;
    connection.known = undefined;
    if (known === undefined || --known.connections > 0) return;
    known.departedMs = nowMs;
    this.#departed.add(known);
    this.#expire(nowMs);
  }

  #expire(nowMs: number): void {
    const isOld = ({ departedMs }: KnownClient) => nowMs - departedMs >= DEPARTED_KEEP_MS;
    for (const known of this.#departed) {
      if (!isOld(known) && this.#departed.size <= DEPARTED_MAX) break;
      this.#departed.delete(known);
      this.#clients.delete(clientKey(known));
      this.#topicCount -= known.topics?.size ?? 0;
      if (!isOld(known)) this.#addToSum(known, nowMs);
    }
    for (const [key, sum] of this.#sums) {
      if (!isOld(sum) && this.#sums.size <= SUMS_MAX) break;
      this.#sums.delete(key);
      this.#topicCount -= sum.topics?.size ?? 0;
    }
  }

  #addToSum(known: KnownClient, nowMs: number): void {
    const { principal, address } = known;
    const key = clientKey({ principal, clientId: null, address });
    const sum = this.#sums.get(key) ?? new KnownClient(principal, null, address);
    this.#sums.delete(key);
    this.#sums.set(key, sum);
    sum.departedMs = known.departedMs;
    sum.add(known, nowMs);
    if (known.errorCode !== 0) [sum.errorCode, sum.errorMs] = [known.errorCode, known.errorMs];
    for (const [topic, counts] of known.topics ?? [])
      (sum.topics?.get(topic) ?? this.#addTopic(sum, topic, nowMs))?.add(counts, nowMs);
  }

  #addTopic(known: KnownClient, topic: string, nowMs: number): RecentCounts | undefined {
    if (this.#topicCount >= TOPICS_MAX && nowMs - this.#topicsSweptMs >= DEPARTED_KEEP_MS) {
      this.#topicsSweptMs = nowMs;
      for (const each of this.#clients.values()) this.#expireTopics(each, nowMs);
    }
    if (!this.hasRoomForTopics) return undefined;
    const counts = new RecentCounts();
    (known.topics ??= new Map()).set(topic, counts);
    this.#topicCount++;
    return counts;
  }

  get hasRoomForTopics(): boolean {
    return this.#topicCount < TOPICS_MAX;
  }

  #expireTopics(known: KnownClient, nowMs: number): void {
    // The topics of a sum end with it, and those of a client that was removed after `all` no longer count.
    if (known.topics === undefined || (known.connections === 0 && !this.#departed.has(known))) return;
    for (const [topic, counts] of known.topics) {
      if (counts.idleMs(nowMs) < NAME_KEEP_MS) continue;
      known.topics.delete(topic);
      this.#topicCount--;
    }
  }
}

/** Neither a principal nor an address contains a NUL. */
export function clientKey({ principal, clientId, address }: Pick<KnownClient, "principal" | "clientId" | "address">) {
  return clientId === null ? `${principal}\0${address}` : `${principal}\0${address}\0${clientId}`;
}

function noteSoftware(known: KnownClient, { softwareName, softwareVersion }: TrackedConnection): void {
  if (softwareName === undefined) return;
  known.software = shortened(softwareName);
  known.softwareVersion = shortened(softwareVersion ?? "");
}
