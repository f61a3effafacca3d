import { assert, KafkaError, kafkaErrorName, ZERO_UUID } from "@moldau/base";
import type { MirrorStop } from "@moldau/extensions";
import { mirroredTopicOf } from "@moldau/metadata";
import {
  afterFetch,
  afterOutOfRange,
  afterPurge,
  type FetchOutcome,
  type FetchPosition,
  inDoubt,
  nextFetch,
} from "@moldau/mirror";
import type { FetchResponse } from "@moldau/protocol";
import { sleep } from "@moldau/timers";
import { grantRemedy } from "../access/notes";
import { calls } from "../calls";
import { messageOf } from "../mirror-error";
import type { Session } from "../session";
import { SOURCE_TIMEOUT_MS } from "../source/source";
import { APPEND_BYTES_MAX, appendPieces, type PartitionPiece } from "./append-pieces";
import type { Cursor } from "./cursor";
import { missedDeletions } from "./missed-deletions";
import { isPurged, openTransactionsOf } from "./purged-topics";
import { ResponseBuffers } from "./response-buffers";

const FETCH_WAIT_MS = 500;
const RETRY_MS = 200;
/** The pause after a failure that needs an administrator. */
const SLOW_RETRY_MS = 2_000;
const IDLE_MS = 50;
/** A response has room for this many partitions that are behind. */
const PARTITIONS_PER_RESPONSE = 4;
/** A large response may need long on a slow link. */
const SLOWEST_BYTES_PER_MS = 500;
/** From this version on, a fetch names topics by id. */
const TOPIC_ID_VERSION = 13;
const NO_RECORDS = new Uint8Array(0);

/** What the fetch loops of one mirror share. */
export interface FetchOwner {
  readonly session: Session;
  /** The size of the next fetch, and how long it has to wait. */
  allowance(): { bytes: number; delayMs: number };
  count(bytes: number): void;
  /** Requests the source's metadata again, because they are outdated. */
  refreshSource(): void;
  /** Contacts the local leaders soon, because a cursor has lost its position or has something new to report. */
  callLeaders(): void;
  /** `endOffset` is the local log end that the decision is based on. */
  stop(cursor: Cursor, stop: MirrorStop, endOffset: number): void;
}

type Result = FetchResponse["responses"][number]["partitions"][number];
/** The cursors of a fetch, each with the position from which it was fetched. */
type Asked = ReadonlyMap<Cursor, FetchPosition>;
/** Batches of one partition that are appended in one call. */
type CursorPiece = PartitionPiece & { cursor: Cursor };

/**
 * Fetches some partitions from one broker of the source, on its own connection. A fetch overlaps the previous append.
 *
 * A round has these steps:
 * 1. It fetches from the position of each cursor that is due.
 * 2. It waits for the previous append, and ignores the result for a cursor whose position was replaced meanwhile.
 * 3. `fetch-position.ts` decides whether the batches continue the local log. The position moves at once, and the append
 *    begins.
 *
 * The position is thus ahead of the log, which is safe because the log is the only checkpoint. Each append names the
 * end that it continues, and the leader rejects any other, so neither a failure nor a second gateway can cause a gap or
 * a repetition. A failed append drops the position. After that, and after a failed fetch or a new leader at the source,
 * the last batch is compared with the source's before the copy continues.
 */
export class FetchLoop {
  /** The cursors that have waited longest for records come first (KIP-74). */
  readonly cursors = new Set<Cursor>();
  #appending: Promise<void> = Promise.resolve();
  readonly #buffers: ResponseBuffers;

  constructor(
    private readonly owner: FetchOwner,
    private readonly target: { nodeId: number; connection: number },
  ) {
    this.#buffers = new ResponseBuffers(owner.session.local.context.clock);
  }

  /** Resolves when it has no cursors left, or the session has ended. */
  async run(): Promise<void> {
    const { signal } = this.owner.session;
    while (this.cursors.size > 0 && !signal.aborted) {
      const { bytes, delayMs } = this.owner.allowance();
      this.#buffers.resize(bytes);
      const asked = delayMs > 0 ? new Map() : this.#dueCursors();
      if (asked.size === 0) await sleep(Math.min(delayMs || IDLE_MS, FETCH_WAIT_MS), { signal });
      else await this.#round(asked, bytes);
    }
  }

  get #nowMs(): number {
    return this.owner.session.local.context.clock.monotonicMs();
  }

  #dueCursors(): Asked {
    const { source } = this.owner.session;
    const nowMs = this.#nowMs;
    const asked = new Map<Cursor, FetchPosition>();
    for (const cursor of this.cursors) {
      const leader = source.topic(cursor.topic)?.partitions[cursor.partition];
      if (!cursor.position || cursor.isStopping || cursor.notBeforeMs > nowMs) continue;
      if (leader?.leaderId !== this.target.nodeId) {
        this.owner.refreshSource();
        continue;
      }
      if (leader.leaderEpoch !== cursor.sourceEpoch) cursor.position = inDoubt(cursor.position);
      cursor.sourceEpoch = leader.leaderEpoch;
      asked.set(cursor, cursor.position);
    }
    return asked;
  }

  async #round(asked: Asked, maxBytes: number): Promise<void> {
    const { session } = this.owner;
    let buffer: Uint8Array | undefined;
    const memoryFor = (length: number) => (buffer = this.#buffers.take(length));
    const response = await this.#fetch(asked, maxBytes, memoryFor).catch(messageOf);
    const receivedMs = this.#nowMs;
    await this.#appending;
    if (session.signal.aborted) return;
    const isCurrent = (cursor: Cursor) => cursor.position === asked.get(cursor);
    if (typeof response === "string") {
      const problem = `The fetch from broker ${this.target.nodeId} of the source has failed: ${response}.`;
      for (const cursor of asked.keys()) if (isCurrent(cursor)) this.#retry(cursor, problem);
      return;
    }
    const pieces: CursorPiece[] = [];
    const outOfRange: Cursor[] = [];
    for (const [cursor, result] of resultsOf(asked, response)) {
      this.owner.count(result.records?.length ?? 0);
      if (!isCurrent(cursor)) continue;
      if (result.errorCode === KafkaError.OFFSET_OUT_OF_RANGE) outOfRange.push(cursor);
      else if (result.errorCode === KafkaError.NONE) this.#take(cursor, result, { pieces, receivedMs });
      else this.#reject(cursor, result.errorCode);
    }
    if (outOfRange.length > 0) await this.#moveIntoRange(outOfRange, pieces);
    if (pieces.length > 0) this.#appending = this.#append(pieces, buffer);
    if (response.throttleTimeMs > 0)
      await sleep(Math.min(response.throttleTimeMs, SOURCE_TIMEOUT_MS), { signal: session.signal });
  }

  async #fetch(asked: Asked, maxBytes: number, memoryFor: ResponseBuffers["take"]): Promise<FetchResponse> {
    const partitionMaxBytes = Math.ceil(maxBytes / Math.min(asked.size, PARTITIONS_PER_RESPONSE));
    const topics: { topic: string; topicId: string; partitions: object[] }[] = [];
    let hasIds = true;
    for (const [{ topic, sourceTopicId, partition, sourceEpoch }, position] of asked) {
      hasIds &&= sourceTopicId !== ZERO_UUID;
      if (topics.at(-1)?.topic !== topic) topics.push({ topic, topicId: sourceTopicId, partitions: [] });
      const wanted = { partition, currentLeaderEpoch: sourceEpoch, partitionMaxBytes, ...nextFetch(position) };
      topics.at(-1)!.partitions.push(wanted);
    }
    const call = { ...calls.fetch, max: hasIds ? calls.fetch.max : TOPIC_ID_VERSION - 1, memoryFor };
    const request = { maxWaitMs: FETCH_WAIT_MS, minBytes: 1, maxBytes, isolationLevel: 0, topics };
    const target = { ...this.target, timeoutMs: SOURCE_TIMEOUT_MS + Math.ceil(maxBytes / SLOWEST_BYTES_PER_MS) };
    const response = await this.owner.session.source.client.request(target, call, request);
    if (response.errorCode !== KafkaError.NONE) throw new Error(kafkaErrorName(response.errorCode));
    return response;
  }

  /** Handles a partition's successful result: adds its batches to `pieces`, and notes the source's offsets for the lag. */
  #take(cursor: Cursor, result: Result, { pieces, receivedMs }: { pieces: CursorPiece[]; receivedMs: number }): void {
    const { highWatermark, logStartOffset, divergingEpoch } = result;
    const fetched = { records: result.records ?? NO_RECORDS, highWatermark, divergingOffset: divergingEpoch.endOffset };
    const position = this.#apply(cursor, afterFetch(cursor.position!, fetched, APPEND_BYTES_MAX), pieces);
    if (position?.step === "probe") {
      cursor.problem =
        "The source's high watermark is below the records that were copied. Its replicas may be offline.";
      cursor.notBeforeMs = receivedMs + RETRY_MS;
    }
    if (position?.step !== "copy") return;
    if (cursor.seen?.startOffset !== logStartOffset || cursor.problem !== "") this.owner.callLeaders();
    cursor.problem = "";
    cursor.wasEmpty ||= highWatermark === 0;
    cursor.seen = { startOffset: logStartOffset, endOffset: highWatermark, atMs: receivedMs };
    if (position.endOffset >= highWatermark) cursor.completeMs = receivedMs;
  }

  /** Returns the new position; undefined if the partition stops. */
  #apply(cursor: Cursor, outcome: FetchOutcome, pieces: CursorPiece[]): FetchPosition | undefined {
    const { endOffset } = cursor.position!;
    if ("kind" in outcome) return void this.owner.stop(cursor, outcome, endOffset);
    if (endOffset === 0) cursor.completeMs = this.#nowMs;
    const missed = outcome.hasGaps ? missedDeletions(this.owner.session.local, cursor) : undefined;
    if (missed) return void this.owner.stop(cursor, missed, endOffset);
    if (outcome.pieces.length > 0) {
      assert(outcome.position.step === "copy", "batches are copied before the logs were compared");
      assert(outcome.pieces[0]!.expectedEndOffset === endOffset, "copied batches do not continue the local log");
    }
    const { topicId, partition } = cursor;
    for (const piece of outcome.pieces) pieces.push({ ...piece, topicId, partition, cursor });
    cursor.appending += outcome.pieces.length;
    if (outcome.pieces.length > 0 && this.cursors.delete(cursor)) this.cursors.add(cursor);
    return (cursor.position = outcome.position);
  }

  #reject(cursor: Cursor, errorCode: number): void {
    if (errorCode !== KafkaError.TOPIC_AUTHORIZATION_FAILED)
      return this.#retry(cursor, `The source rejects the fetch with ${kafkaErrorName(errorCode)}.`);
    const remedy = grantRemedy(this.owner.session.source, ["Read"], { type: "topic", names: [cursor.topic] });
    this.#retry(cursor, `The mirror's user may not read ${cursor.topic}. ${remedy}`, SLOW_RETRY_MS);
  }

  #retry(cursor: Cursor, problem: string, delayMs = RETRY_MS): void {
    cursor.position = inDoubt(cursor.position!);
    cursor.problem = problem;
    cursor.notBeforeMs = this.#nowMs + delayMs;
    this.owner.refreshSource();
  }

  /**
   * Handles OFFSET_OUT_OF_RANGE. The source's start and end offsets decide whether a partition skips ahead, is retried, or
   * stops.
   */
  async #moveIntoRange(cursors: readonly Cursor[], pieces: CursorPiece[]): Promise<void> {
    const { source, local } = this.owner.session;
    const positions = cursors.map(({ position }) => position);
    // Offsets are requested by name, which may belong to a new topic.
    await source.refresh(cursors.map(({ topic }) => topic)).catch(() => undefined);
    const starts = await source.offsets(cursors, "start");
    const ends = await source.offsets(cursors, "end");
    const open = await Promise.all(
      cursors.map(async (cursor) => (isPurged(local.image, cursor) ? openTransactionsOf(local, cursor) : [])),
    );
    for (const [i, cursor] of cursors.entries()) {
      const [start, end] = [starts[i]!, ends[i]!];
      if (cursor.position !== positions[i]) continue;
      const isKnown = typeof start === "number" && typeof end === "number";
      if (!isKnown || open[i] === undefined || source.topic(cursor.topic)?.topicId !== cursor.sourceTopicId) {
        this.#reject(cursor, KafkaError.OFFSET_OUT_OF_RANGE);
        continue;
      }
      const wasEmpty = cursor.wasEmpty || mirroredTopicOf(local.image, cursor.topicId)?.hasCaughtUp;
      let outcome = afterOutOfRange(cursor.position!, { start, end, wasEmpty });
      if ("kind" in outcome && outcome.kind === "expired" && isPurged(local.image, cursor))
        outcome = afterPurge(cursor.position!, { start, open: open[i], nowMs: local.context.clock.nowMs() });
      const position = this.#apply(cursor, outcome, pieces);
      if (position?.step === "verify") this.#reject(cursor, KafkaError.OFFSET_OUT_OF_RANGE);
    }
  }

  async #append(pieces: readonly CursorPiece[], buffer: Uint8Array | undefined): Promise<void> {
    const { local, name } = this.owner.session;
    const results = await appendPieces(local, name, pieces);
    // A call that has failed may still be sending or writing its batches.
    if (results.every(({ errorCode }) => errorCode === KafkaError.NONE)) this.#buffers.give(buffer);
    const failed = new Set<Cursor>();
    for (const [i, { cursor, expectedEndOffset }] of pieces.entries()) {
      const { errorCode, errorMessage } = results[i]!;
      assert(cursor.appending > 0, "more appends of a mirror have ended than were begun");
      cursor.appending--;
      if (failed.has(cursor)) continue;
      cursor.localProblem = errorMessage;
      if (errorCode === KafkaError.NONE) continue;
      failed.add(cursor);
      cursor.position = undefined;
      cursor.completeMs = -Infinity;
      if (errorMessage !== "") cursor.notBeforeMs = this.#nowMs + SLOW_RETRY_MS;
      if (errorCode === KafkaError.CORRUPT_MESSAGE)
        this.owner.stop(cursor, { kind: "unreadable", message: errorMessage }, expectedEndOffset);
      this.owner.callLeaders();
    }
  }
}

function* resultsOf(asked: Asked, { responses }: FetchResponse): Generator<[Cursor, Result], void> {
  const byId = responses[0]?.topicId !== ZERO_UUID;
  const cursors = new Map<string, Cursor>();
  for (const cursor of asked.keys())
    cursors.set(`${byId ? cursor.sourceTopicId : cursor.topic} ${cursor.partition}`, cursor);
  for (const { topic, topicId, partitions } of responses) {
    for (const result of partitions) {
      const cursor = cursors.get(`${byId ? topicId : topic} ${result.partitionIndex}`);
      if (cursor !== undefined) yield [cursor, result];
    }
  }
}
