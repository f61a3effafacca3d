import { assert, KafkaError } from "@moldau/base";

/** One partition of a fetch request. */
export interface WantedPartition {
  topicId: string;
  topicName: string;
  partition: number;
  currentLeaderEpoch: number;
  fetchOffset: number;
  lastFetchedEpoch: number;
  logStartOffset: number;
  partitionMaxBytes: number;
}

/** The last response for a partition, so that the next one can omit it if nothing has changed. */
interface SentOffsets {
  highWatermark: number;
  lastStableOffset: number;
  logStartOffset: number;
}

/** A partition's result, as far as a session needs it. */
export interface SessionResult extends SentOffsets {
  errorCode: number;
  divergingEpoch: number;
  preferredReadReplica: number;
}

interface SessionPartition extends SentOffsets {
  wanted: WantedPartition;
  /** False before the first response, and after an error: the next response includes it, when the error may be gone. */
  isAnswered: boolean;
  /** Partitions are read in this order. One that has returned records moves to the end. */
  rank: number;
}

type PartitionAddress = Pick<WantedPartition, "topicId" | "topicName" | "partition">;

class Session {
  /** The epoch that the client's next request must carry. */
  nextEpoch = 1;
  size = 0;
  /** When it last moved to the end of the cache's order. */
  movedMs: number;
  /** The session's partitions, by topic id or name, and by partition. */
  readonly #topics = new Map<string, Map<number, SessionPartition>>();
  #lastRank = 0;

  constructor(
    readonly id: number,
    readonly usesTopicIds: boolean,
    public lastUsedMs: number,
    readonly tenant: string | undefined,
  ) {
    this.movedMs = lastUsedMs;
  }

  partitions(): WantedPartition[] {
    const all: SessionPartition[] = [];
    for (const partitions of this.#topics.values()) for (const partition of partitions.values()) all.push(partition);
    assert(all.length === this.size, "a fetch session has lost count of its partitions");
    return all.sort((a, b) => a.rank - b.rank).map(({ wanted }) => wanted);
  }

  want(wanted: WantedPartition): void {
    let partitions = this.#topics.get(this.#keyOf(wanted));
    if (partitions === undefined) {
      partitions = new Map();
      this.#topics.set(this.#keyOf(wanted), partitions);
    }
    const known = partitions.get(wanted.partition);
    if (known !== undefined) {
      known.wanted = wanted;
      return;
    }
    const rank = ++this.#lastRank;
    const added = { wanted, isAnswered: false, rank, highWatermark: -1, lastStableOffset: -1, logStartOffset: -1 };
    partitions.set(wanted.partition, added);
    this.size++;
  }

  forget(address: PartitionAddress): void {
    const partitions = this.#topics.get(this.#keyOf(address));
    if (!partitions?.delete(address.partition)) return;
    this.size--;
    if (partitions.size === 0) this.#topics.delete(this.#keyOf(address));
  }

  /** Whether a result must be sent, because it has records, an error or changed offsets. It remembers those offsets. */
  include(wanted: WantedPartition, result: SessionResult, recordBytes: number): boolean {
    const partition = this.#topics.get(this.#keyOf(wanted))?.get(wanted.partition);
    if (partition === undefined) return true;
    const { errorCode, highWatermark, lastStableOffset, logStartOffset } = result;
    const isChanged =
      !partition.isAnswered ||
      partition.highWatermark !== highWatermark ||
      partition.lastStableOffset !== lastStableOffset ||
      partition.logStartOffset !== logStartOffset;
    partition.isAnswered = errorCode === KafkaError.NONE;
    partition.highWatermark = highWatermark;
    partition.lastStableOffset = lastStableOffset;
    partition.logStartOffset = logStartOffset;
    if (recordBytes > 0) partition.rank = ++this.#lastRank;
    const needsAction = errorCode !== KafkaError.NONE || result.divergingEpoch >= 0 || result.preferredReadReplica >= 0;
    return isChanged || recordBytes > 0 || needsAction;
  }

  #keyOf({ topicId, topicName }: PartitionAddress): string {
    return this.usesTopicIds ? topicId : topicName;
  }
}

/**
 * A session moves to the end of the cache's order at most this often. Moving it at each request would make its Map rebuild its
 * table.
 */
const MOVE_MS = 1_000;
const FINAL_EPOCH = -1;
const INITIAL_EPOCH = 0;

export interface FetchSessionLimits {
  /** `max.incremental.fetch.session.cache.slots`. */
  slots: number;
  /** A session that was unused for this long may be evicted for a new one. */
  evictionMs: number;
}

/** One Fetch request within its session: the partitions to read, and which results belong in the response. */
export class FetchContext {
  readonly sessionId: number;
  /** The number of `partitions`. */
  readonly size: number;
  /** The changes to the session's previous request; undefined for a full fetch. */
  readonly increment: FetchSessionRequest | undefined;
  /** Whether its results were discarded, so that the next response has to consider all partitions. */
  hasEmptyAnswer = false;

  constructor(
    private readonly request: FetchSessionRequest,
    private readonly session: Session | undefined,
    /** Set if the request has created the session. */
    private readonly discardSession?: () => void,
  ) {
    this.sessionId = session?.id ?? 0;
    this.increment = session !== undefined && discardSession === undefined ? request : undefined;
    this.size = this.increment === undefined ? request.wanted.length : session!.size;
  }

  partitions(): readonly WantedPartition[] {
    return this.increment === undefined ? this.request.wanted : this.session!.partitions();
  }

  /** Whether a partition's result belongs in the response. If so, remembers it as sent. */
  include(partition: WantedPartition, result: SessionResult, recordBytes: number): boolean {
    return this.session?.include(partition, result, recordBytes) !== false || this.increment === undefined;
  }

  /**
   * Notes that the response is empty, so nothing counts as sent and no new session is created. Returns the response's
   * session id.
   */
  emptyAnswer(): number {
    this.hasEmptyAnswer = true;
    this.discardSession?.();
    return this.increment === undefined ? 0 : this.sessionId;
  }
}

export interface FetchSessionRequest {
  sessionId: number;
  sessionEpoch: number;
  wanted: readonly WantedPartition[];
  forgotten: readonly PartitionAddress[];
  usesTopicIds: boolean;
}

/**
 * Incremental fetch sessions (KIP-227): a consumer names a partition once, and then only changes. Sessions are a cache: a gateway
 * that does not know one returns FETCH_SESSION_ID_NOT_FOUND, and the client starts again with a full fetch. Source:
 * kafka.server.FetchSession.
 *
 * - (none) → open: a request with epoch 0, if the cache has room.
 * - open → open: a request with the next epoch adds, changes and removes partitions.
 * - open → (none): a request with epoch 0 or -1, an eviction, or a first response that is empty.
 *
 * A response omits a partition only if the client has its offsets from the previous one. A client that has missed a
 * response repeats an epoch, is rejected, and starts again. A session holds no permissions and no records, and another
 * tenant can neither use nor close it.
 */
export class FetchSessions {
  /** The least recently used comes first. */
  private readonly sessions = new Map<number, Session>();

  constructor(
    private readonly limits: FetchSessionLimits,
    private readonly random: () => number,
    /** The number of brokers that this cache stands in for. A consumer has a session with each. */
    private readonly brokers: () => number = () => 1,
  ) {}

  get size(): number {
    return this.sessions.size;
  }

  get partitionCount(): number {
    let count = 0;
    for (const session of this.sessions.values()) count += session.size;
    return count;
  }

  /** Resolves a request to its partitions, or to an error code for the whole request. A session exists only for its tenant. */
  resolve(request: FetchSessionRequest, nowMs: number, tenant?: string): FetchContext | { error: number } {
    const { sessionId, sessionEpoch } = request;
    if (sessionEpoch === INITIAL_EPOCH || sessionEpoch === FINAL_EPOCH) {
      if (sessionId !== 0 && this.sessions.get(sessionId)?.tenant === tenant) this.sessions.delete(sessionId);
      if (sessionEpoch === FINAL_EPOCH) return new FetchContext(request, undefined);
      return this.create(request, nowMs, tenant);
    }
    const session = this.sessions.get(sessionId);
    if (!session || session.tenant !== tenant) return { error: KafkaError.FETCH_SESSION_ID_NOT_FOUND };
    if (session.nextEpoch !== sessionEpoch) return { error: KafkaError.INVALID_FETCH_SESSION_EPOCH };
    if (session.usesTopicIds !== request.usesTopicIds) return { error: KafkaError.FETCH_SESSION_TOPIC_ID_ERROR };
    session.nextEpoch = nextEpoch(sessionEpoch);
    session.lastUsedMs = nowMs;
    if (nowMs - session.movedMs >= MOVE_MS) {
      session.movedMs = nowMs;
      this.sessions.delete(sessionId);
      this.sessions.set(sessionId, session);
    }
    for (const address of request.forgotten) session.forget(address);
    for (const wanted of request.wanted) session.want(wanted);
    return new FetchContext(request, session);
  }

  private create(request: FetchSessionRequest, nowMs: number, tenant: string | undefined): FetchContext {
    if (!this.makeRoom(nowMs)) return new FetchContext(request, undefined);
    const session = new Session(this.newId(), request.usesTopicIds, nowMs, tenant);
    for (const wanted of request.wanted) session.want(wanted);
    assert(!this.sessions.has(session.id), "a fetch session replaces that of another client");
    this.sessions.set(session.id, session);
    return new FetchContext(request, session, () => this.sessions.delete(session.id));
  }

  private makeRoom(nowMs: number): boolean {
    if (this.sessions.size < this.limits.slots) return true;
    const [oldest] = this.sessions.values();
    // Only sessions in use make the cache grow, so abandoned ones do not fill the slots of all brokers.
    if (!oldest || nowMs - oldest.lastUsedMs < this.limits.evictionMs) {
      return this.sessions.size < this.limits.slots * this.brokers();
    }
    this.sessions.delete(oldest.id);
    return true;
  }

  private newId(): number {
    for (;;) {
      const id = 1 + Math.floor(this.random() * 0x7ffffffe);
      if (!this.sessions.has(id)) return id;
    }
  }
}

function nextEpoch(epoch: number): number {
  return epoch === 0x7fffffff ? 1 : epoch + 1;
}
