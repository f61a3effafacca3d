import { KafkaError, kafkaErrorName } from "@moldau/base";
import type { MirrorStop } from "@moldau/extensions";
import type { SourceReport, WaitingLetters } from "@moldau/contracts";
import { type MetadataImage, mirrorStopOf } from "@moldau/metadata";
import { activeGateways, fetcherOf, positionAt } from "@moldau/mirror";
import { readBatchHeader } from "@moldau/record-batch";
import { messageOf } from "../mirror-error";
import { followingTopics, nameOf, partitionsOf } from "../mirrored-partitions";
import { Periodic } from "../periodic";
import type { Session } from "../session";
import { Cursor } from "./cursor";
import { FETCH_CONNECTIONS, type FetchMemory, RateLimit } from "./fetch-limits";
import { FetchLoop, type FetchOwner } from "./fetch-loop";
import type { Forwarder } from "./forwarder";

const REPORT_MS = 1_000;
/** How long a broker waits for its dead letters to be forwarded to the source. */
const LETTERS_MS = 5_000;
const REFRESH_MS = 10_000;

/** A topic counts as deleted only after it has been missing this long, because a broker's metadata may be outdated. */
const MISSING_MS = 3_000;

/**
 * Copies the partitions of one mirror that belong to this gateway. Each partition has a "cursor" with its position, and a
 * `FetchLoop` fetches for the cursors of one broker at the source. Two periodic tasks support the loops. One refreshes the
 * metadata of the source. The other assigns the partitions, finds the log end for a cursor without a position, and reports the
 * progress to the local leaders.
 */
export class Copier implements FetchOwner {
  /** The cursors, by topic id and partition. */
  #cursors = new Map<string, Cursor>();
  readonly #loops = new Map<string, FetchLoop>();
  readonly #rate: RateLimit;
  readonly #leaderCalls: Periodic;
  readonly #refreshes: Periodic;
  #assignedBy: MetadataImage | undefined;

  constructor(
    readonly session: Session,
    private readonly memory: FetchMemory,
    private readonly forwarder: Forwarder,
  ) {
    const { signal, local } = session;
    const onError = (error: unknown) => this.#logFailure(error);
    this.#rate = new RateLimit(local.context.clock);
    this.#leaderCalls = new Periodic(() => this.#callLeaders(), { intervalMs: REPORT_MS, gapMs: 20, signal, onError });
    this.#refreshes = new Periodic(() => this.#refresh(), { intervalMs: REFRESH_MS, gapMs: 200, signal, onError });
  }

  allowance() {
    return { bytes: this.#rate.fetchBytes(this.memory.fetchBytes, this.#loops.size), delayMs: this.#rate.delayMs };
  }

  count(bytes: number): void {
    if (bytes > 0) this.#rate.count(bytes);
  }

  refreshSource(): void {
    this.#refreshes.wake();
  }

  /** Wakes the loop that calls the leaders. Also call it when the metadata have changed. */
  callLeaders(): void {
    this.#leaderCalls.wake();
  }

  pendingWork(): string[] {
    if (this.#assignedBy !== this.session.local.image) return ["has not applied the metadata"];
    const isCopied = ({ position, seen, appending }: Cursor) =>
      position !== undefined && seen !== undefined && position.endOffset >= seen.endOffset && appending === 0;
    return [...this.#cursors.values()]
      .filter((cursor) => !isCopied(cursor))
      .map((cursor) => `is copying ${nameOf(cursor)}${cursor.problem === "" ? "" : `: ${cursor.problem}`}`);
  }

  /**
   * Records in the metadata that a partition cannot be copied any further. With `endOffset`, it does so only if the local log
   * still ends there.
   */
  stop(cursor: Cursor, stop: MirrorStop, endOffset?: number): void {
    if (cursor.isStopping) return;
    cursor.isStopping = true;
    void this.#recordStop(cursor, stop, endOffset)
      .catch((error: unknown) => this.#logFailure(error))
      .finally(() => {
        Object.assign(cursor, { isStopping: false, position: undefined });
        this.callLeaders();
      });
  }

  async #recordStop(cursor: Cursor, stop: MirrorStop, endOffset: number | undefined): Promise<void> {
    const { local, name } = this.session;
    const { topicId, partition } = cursor;
    // Another gateway may have copied further in the meantime.
    const [state] = await local.describe([{ topicId, partition }]);
    if (endOffset !== undefined && (state!.errorCode !== KafkaError.NONE || state!.logEndOffset !== endOffset)) return;
    await local.change(name, { kind: "stop", partitions: [{ topicId, partition, stop }] });
    local.context.telemetry.log.error(
      { mirror: name, partition: nameOf(cursor), ...stop },
      "stopped copying a partition",
    );
  }

  #logFailure(error: unknown): void {
    const { local, name } = this.session;
    local.context.telemetry.log.warn({ mirror: name, err: error }, "a step of copying has failed, and is repeated");
  }

  get #nowMs(): number {
    return this.session.local.context.clock.monotonicMs();
  }

  /** Updates the cursors after a change of the metadata, and gives this gateway its share of the mirror's rate limit. */
  #assign(): void {
    const { local, name, mirror } = this.session;
    const { image } = local;
    if (image === this.#assignedBy) return;
    this.#assignedBy = image;
    const gateways = activeGateways(image);
    const cursors = new Map<string, Cursor>();
    let total = 0;
    for (const { topic, mirrored } of mirror.isPaused ? [] : followingTopics(image, name)) {
      for (const named of mirrored.state === "copying" ? partitionsOf(topic) : []) {
        const { leader } = topic.partitions[named.partition]!;
        if (leader < 0 || mirrorStopOf(image, named) !== undefined) continue;
        total++;
        if (fetcherOf({ ...named, leader }, gateways) !== local.context.nodeId) continue;
        const key = `${topic.id} ${named.partition}`;
        const cursor = this.#cursors.get(key) ?? new Cursor(named, mirrored.sourceTopicId, leader);
        if (cursor.localLeader !== leader) Object.assign(cursor, { localLeader: leader, position: undefined });
        if (!this.#cursors.has(key)) this.refreshSource();
        cursors.set(key, cursor);
      }
    }
    for (const [key, cursor] of this.#cursors) if (!cursors.has(key)) cursor.position = undefined;
    this.#cursors = cursors;
    this.#rate.bytesPerSecond = (mirror.options.bytesPerSecondMax ?? Infinity) * ((cursors.size || 1) / (total || 1));
    this.#route();
  }

  /** Gives each cursor to a loop for its leader at the source. */
  #route(): void {
    const { source, signal } = this.session;
    const counts = new Map<number, number>();
    const loopOf = new Map<Cursor, FetchLoop>();
    const added = new Map<string, FetchLoop>();
    for (const cursor of this.#cursors.values()) {
      const topic = source.topic(cursor.topic);
      const nodeId = topic?.partitions[cursor.partition]?.leaderId ?? -1;
      if (nodeId < 0 || topic!.topicId !== cursor.sourceTopicId) continue;
      const count = counts.get(nodeId) ?? 0;
      counts.set(nodeId, count + 1);
      // Connection 0 is for short requests.
      const connection = 1 + (count % FETCH_CONNECTIONS);
      const key = `${nodeId} ${connection}`;
      if (!this.#loops.has(key)) added.set(key, new FetchLoop(this, { nodeId, connection }));
      if (added.has(key)) this.#loops.set(key, added.get(key)!);
      loopOf.set(cursor, this.#loops.get(key)!);
    }
    for (const [cursor, loop] of loopOf) loop.cursors.add(cursor);
    for (const [key, loop] of this.#loops) {
      for (const cursor of loop.cursors) if (loopOf.get(cursor) !== loop) loop.cursors.delete(cursor);
      if (loop.cursors.size === 0) this.#loops.delete(key);
    }
    if (signal.aborted) return;
    this.memory.loops += added.size;
    for (const [key, loop] of added) void this.#run(key, loop);
  }

  async #run(key: string, loop: FetchLoop): Promise<void> {
    try {
      await loop.run();
    } catch (error) {
      this.#logFailure(error);
      for (const cursor of loop.cursors) cursor.position = undefined;
    }
    this.memory.loops--;
    if (this.#loops.get(key) === loop) this.#loops.delete(key);
  }

  async #refresh(): Promise<void> {
    const cursors = [...this.#cursors.values()];
    if (cursors.length === 0) return;
    const failure = await this.session.source.refresh(cursors.map(({ topic }) => topic)).then(() => "", messageOf);
    for (const cursor of cursors) {
      const problem = failure === "" ? this.#checkAtSource(cursor) : `The source cannot be reached: ${failure}`;
      if (problem === undefined) continue;
      cursor.problem = problem;
      this.refreshSource();
    }
    this.#route();
  }

  /** Returns why the source's metadata do not allow a fetch, if so. Stops the partition if its topic stays deleted or recreated. */
  #checkAtSource(cursor: Cursor): string | undefined {
    const topic = this.session.source.topic(cursor.topic);
    const errorCode = topic?.errorCode ?? KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
    const isDeleted = errorCode === KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
    if (!isDeleted && (errorCode !== KafkaError.NONE || topic!.topicId === cursor.sourceTopicId)) {
      cursor.missingSinceMs = undefined;
      if (errorCode !== KafkaError.NONE) return `The source describes the topic with ${kafkaErrorName(errorCode)}.`;
      return (topic!.partitions[cursor.partition]?.leaderId ?? -1) < 0 ? "It has no leader at the source." : undefined;
    }
    const stop: MirrorStop = isDeleted
      ? { kind: "deleted", message: "The source has deleted the topic." }
      : { kind: "recreated", message: "The source has deleted the topic, and has created another one with its name." };
    const nowMs = this.#nowMs;
    cursor.missingSinceMs ??= nowMs;
    if (nowMs - cursor.missingSinceMs >= MISSING_MS) this.stop(cursor, stop);
    return stop.message;
  }

  async #callLeaders(): Promise<void> {
    this.#assign();
    const cursors = [...this.#cursors.values()].filter(({ isStopping }) => !isStopping);
    const unpositioned = cursors.filter(({ position, appending }) => position === undefined && appending === 0);
    await Promise.all([this.#findPositions(unpositioned), this.#report(cursors)]);
  }

  async #findPositions(cursors: readonly Cursor[]): Promise<void> {
    const states = await this.session.local.describe(cursors, { includesLastBatch: true });
    for (const [i, cursor] of cursors.entries()) {
      const { errorCode, logEndOffset, lastBatchHeader, completeAgeMs } = states[i]!;
      if (errorCode !== KafkaError.NONE) {
        setTimeout(() => this.callLeaders(), 100).unref();
        continue;
      }
      const lastBatch = lastBatchHeader.length > 0 ? readBatchHeader(lastBatchHeader, 0) : undefined;
      cursor.position = positionAt(logEndOffset, lastBatch);
      cursor.wasEmpty ||= logEndOffset === 0 && completeAgeMs >= 0;
      cursor.completeMs = completeAgeMs < 0 ? -Infinity : this.#nowMs - completeAgeMs;
    }
  }

  /**
   * Tells the local leaders the source's offsets. A response shows whether a position is still right, and has dead letters to
   * forward.
   */
  async #report(cursors: readonly Cursor[]): Promise<void> {
    const settled = cursors.map(({ position, appending }) => (appending === 0 ? position : undefined));
    const queries = cursors.map((cursor) => ({ ...cursor, report: this.#reportOf(cursor), takesLetters: true }));
    const states = await this.session.local.describe(queries);
    for (const [i, cursor] of cursors.entries()) {
      const { errorCode, logEndOffset, letters } = states[i]!;
      for (const each of letters)
        void this.#forwardLetters(cursor, each).catch((error: unknown) => this.#logFailure(error));
      const position = settled[i];
      if (errorCode !== KafkaError.NONE || position === undefined || cursor.position !== position) continue;
      // A leader that has restarted may have lost batches, and an idle partition has no append that would fail.
      if (logEndOffset === position.endOffset) continue;
      cursor.position = undefined;
      this.callLeaders();
    }
  }

  /**
   * During a cut-over, a broker cannot write the dead letters of a share group to a mirrored topic, so they go through the
   * source.
   */
  async #forwardLetters({ topicId, partition }: Cursor, { id, batch }: WaitingLetters): Promise<void> {
    const [result] = await this.forwarder.forward([{ topicId, partition, records: batch }], {
      channel: -1,
      timeoutMs: LETTERS_MS,
    });
    const { errorCode, errorMessage } = result!;
    await this.session.local.describe([{ topicId, partition, lettersOutcome: { id, errorCode, errorMessage } }]);
    // Further dead letters may have been waiting for this batch.
    this.callLeaders();
  }

  #reportOf({ seen, problem, localProblem }: Cursor): SourceReport {
    const { startOffset = -1, endOffset = -1, atMs = this.#nowMs } = seen ?? {};
    const ageMs = Math.min(2 ** 31 - 1, Math.round(this.#nowMs - atMs));
    return { startOffset, endOffset, ageMs, problem: problem || localProblem };
  }
}
