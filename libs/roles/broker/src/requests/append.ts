import { KafkaError, NO_NODE } from "@moldau/base";
import {
  type AppendPartition,
  type AppendReply,
  type AppendRequest,
  microseconds,
  newAppendResult,
  newPhases,
  type Phases,
} from "@moldau/contracts";
import { LoopTurn } from "@moldau/host";
import type { CallContext } from "@moldau/rpc";
import type { PartitionLog } from "@moldau/segment-store";
import { pausedMs } from "@moldau/telemetry";
import type { BrokerCore } from "../broker-core";
import type { Deduplication } from "../deduplication/deduplication";
import type { WheelTimer } from "../timer-wheel";
import { type AppendOwner, ClientAppend } from "./client-append";

/** In larger requests, only the batches with sampled records have their replication traced. A request with thousands would fill a trace. */
const TRACED_PARTITIONS_MAX = 32;

/**
 * Serves `Broker.Append`: begins the append of each partition (`ClientAppend`), and responds when all of them have their results. For
 * small batches everything up to the write is synchronous, so that the batches of one producer keep their order.
 */
export function createAppend(
  core: BrokerCore,
  deduplication: Deduplication,
): (request: AppendRequest, call: CallContext) => Promise<AppendReply> {
  /**
   * Set while a log's write queue is full. All appends then wait in order, since a slow log usually shares its disk
   * with other logs.
   */
  let whenWritable: Promise<void> | undefined;

  async function serveLater(append: AppendCall): Promise<AppendReply> {
    while (whenWritable !== undefined) await whenWritable;
    const full = fullLogOf(core, append.request);
    if (full) {
      whenWritable ??= full.whenWritable().finally(() => (whenWritable = undefined));
      while (whenWritable !== undefined) await whenWritable;
    }
    append.noteQueued();
    return append.serve();
  }

  return (request, call) => {
    const { acks, partitions } = request;
    if (acks !== 0 && acks !== 1 && acks !== -1) {
      const results = partitions.map((asked) => newAppendResult(asked, KafkaError.INVALID_REQUIRED_ACKS));
      return Promise.resolve({ partitions: results, metadataOffset: undefined });
    }
    const append = new AppendCall(core, deduplication, request, call);
    return whenWritable === undefined && fullLogOf(core, request) === undefined ? append.serve() : serveLater(append);
  };
}

function fullLogOf(core: BrokerCore, { partitions }: AppendRequest): PartitionLog | undefined {
  for (const { topicId, partition } of partitions) {
    const log = core.partitions.get(topicId, partition)?.log;
    if (log?.isQueueFull) return log;
  }
  return undefined;
}

/** One Append request, until its reply. */
class AppendCall implements AppendOwner {
  readonly #core: BrokerCore;
  readonly #call: CallContext;
  readonly #appends: ClientAppend[] = [];
  /**
   * When the request arrived, and when its appends began (both monotonic). They differ if the request has waited for a full write
   * queue.
   */
  readonly #arrivedMs: number;
  #begunMs: number;
  #pending: number;
  /** The append that has its result last. */
  #last: ClientAppend | undefined;
  #hasFailed = false;
  #hasLeaderMoved = false;
  /** The timer, which is set once the request has to wait. */
  #timer: WheelTimer | undefined;
  #resolve: ((reply: AppendReply) => void) | undefined;

  constructor(
    core: BrokerCore,
    readonly deduplication: Deduplication,
    readonly request: AppendRequest,
    call: CallContext,
  ) {
    this.#core = core;
    this.#call = call;
    this.#arrivedMs = this.#begunMs = core.clock.monotonicMs();
    this.#pending = request.partitions.length;
  }

  noteQueued(): void {
    this.#begunMs = this.#core.clock.monotonicMs();
  }

  serve(): Promise<AppendReply> {
    return new Promise((resolve, reject) => {
      const core = this.#core;
      for (const asked of this.request.partitions) this.#appends.push(new ClientAppend(core, this, asked));
      this.#beginAll()?.catch(reject);
      if (this.#pending === 0) return resolve(this.#reply());
      this.#resolve = resolve;
      this.#timer = core.timers.after(this.request.timeoutMs, () => this.#timeOut());
    });
  }

  traceparentOf({ sampled }: AppendPartition): string {
    const { traceparent } = this.#call;
    if (traceparent === "" || this.request.partitions.length <= TRACED_PARTITIONS_MAX) return traceparent;
    return sampled?.records.some(({ appendParent }) => appendParent === "") ? traceparent : "";
  }

  onResult(append: ClientAppend): void {
    const { errorCode } = append.result;
    this.#last = append;
    this.#hasFailed ||= errorCode !== KafkaError.NONE;
    this.#hasLeaderMoved ||= errorCode === KafkaError.NOT_LEADER_OR_FOLLOWER;
    if (--this.#pending > 0) return;
    this.#timer?.cancel();
    this.#resolve?.(this.#reply());
  }

  /** Returns a promise if some appends begin in later event-loop iterations. */
  #beginAll(): Promise<void> | undefined {
    const appends = this.#appends;
    const { clock } = this.#core;
    const nowMs = clock.nowMs();
    const turn = appends.length > 1 ? new LoopTurn(clock) : undefined;
    for (let index = 0; index < appends.length; index++) {
      if (index > 0 && turn!.isOver()) return this.#beginLater(appends.slice(index), turn!);
      appends[index]!.begin(nowMs);
    }
    return undefined;
  }

  /** Lets other requests run in between. The appends reserve their places in the partitions' queues first, so that none overtakes them. */
  async #beginLater(appends: readonly ClientAppend[], turn: LoopTurn): Promise<void> {
    const { partitions, clock } = this.#core;
    const places = appends.map(({ result }) => partitions.get(result.topicId, result.partition)?.appendQueue.reserve());
    for (const [i, append] of appends.entries()) {
      if (i === 0 || turn.isOver()) await turn.next();
      const begin = (): void => append.begin(clock.nowMs());
      if (places[i]) places[i](begin);
      else begin();
    }
  }

  #timeOut(): void {
    for (const append of this.#appends) append.timeOut();
  }

  #reply(): AppendReply {
    const core = this.#core;
    const partitions = this.#appends.map(resultOf);
    // `requestIsFree` lets the caller reuse the memory of the request. After an error, such as a timeout, a batch may still be
    // in a log's queue.
    if (!this.#hasFailed) this.#call.requestIsFree?.();
    const metadataOffset = this.#hasLeaderMoved ? core.observer.image.offset : undefined;
    return { partitions, metadataOffset, phases: this.#phases() };
  }

  #phases(): Phases {
    const { clock, nodeId, tracing } = this.#core;
    const nowMs = clock.monotonicMs();
    const phases = newPhases(nowMs - this.#arrivedMs);
    phases.backlogUs = microseconds(this.#begunMs - this.#arrivedMs);
    const last = this.#last;
    if (last === undefined) return phases;
    const writtenMs = Math.min(last.writtenMs, nowMs);
    const writeMs = Math.min(last.writeMs, nowMs);
    const validateMs = Math.min(last.validateMs, writeMs);
    // The batch has waited for the request's earlier writes, if they blocked the event loop.
    let earlierWritesMs = 0;
    for (const each of this.#appends)
      if (each.writtenMs <= validateMs) earlierWritesMs += each.writtenMs - each.writeMs;
    phases.queueUs = microseconds(validateMs - this.#begunMs - earlierWritesMs);
    phases.validateUs = microseconds(writeMs - validateMs);
    if (last.verified !== undefined) {
      const { startMs, endMs, coordinatorId, phases: ofCoordinator } = last.verified;
      const [fromMs, toMs] = [Math.max(startMs, validateMs), Math.min(endMs, writeMs)];
      const totalUs = microseconds(toMs - fromMs - pausedMs(tracing.lastPause(nowMs), fromMs, toMs));
      phases.verification = { totalUs, coordinatorId, phases: ofCoordinator };
      phases.validateUs -= totalUs;
    }
    phases.diskUs = microseconds(writtenMs - writeMs + Math.min(earlierWritesMs, validateMs - this.#begunMs));
    // While this process stood still, it could not have read an acknowledgement.
    const waitedUs = microseconds(nowMs - writtenMs - pausedMs(tracing.lastPause(nowMs), writtenMs, nowMs));
    if (last.awaitedId === nodeId) phases.syncUs = waitedUs;
    else if (last.awaitedId !== NO_NODE) {
      phases.replicationUs = waitedUs;
      phases.peerId = last.awaitedId;
    }
    return phases;
  }
}

const resultOf = ({ result }: ClientAppend) => result;
