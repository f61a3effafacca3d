import { KafkaError, kafkaErrorName } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import { type BatchToCheck, type Findings, type ValidatorThread } from "@moldau/schema-validation";
import { CALL_TIMEOUT_MS, leaderOf } from "./leader-of";

/**
 * Deleted schemas are noticed only by reading their topic. A batch starts a read if the last one is older than `REFRESH_MS`, and
 * waits for it if the last one is older than `STALE_MS`.
 */
const REFRESH_MS = 1_000;
const STALE_MS = 10_000;
/** After a pause of this length, compaction may have removed tombstones, so the topic is read from its start. */
const REPLAY_MS = 3_600_000;
const READ_BYTES = 1024 * 1024;
const CONSUMER = -1;
const LATEST = -1;

/**
 * Reads the topic in which a schema registry stores its schemas, and passes them to the worker thread that validates
 * batches. The registry itself need not be running.
 */
export class FollowedSchemas {
  #position = { topicId: "", offset: 0 };
  #triedMs = -Infinity;
  #reading: Promise<unknown> = Promise.resolve();
  /** The read that begins when `#reading` has ended. */
  #next: Promise<void> | undefined;

  constructor(
    private readonly context: RoleContext<"broker">,
    private readonly schemaTopic: string,
    readonly thread: ValidatorThread,
  ) {}

  /**
   * Rejects if the batch's validity cannot be determined now. Schemas that are already known are used while their topic is
   * unavailable.
   */
  async check(batch: BatchToCheck): Promise<Findings | undefined> {
    const ageMs = this.context.clock.monotonicMs() - this.#triedMs;
    if (ageMs > REPLAY_MS) this.#position = { topicId: "", offset: 0 };
    if (ageMs > REFRESH_MS) {
      const refreshed = this.#catchUp().catch(() => undefined);
      if (ageMs > STALE_MS) await refreshed;
    }
    const position = this.#position;
    const findings = await this.thread.check(batch);
    // An unknown schema may have been registered just now. The batch is checked again if the topic has new records.
    if (!findings?.missesSchema) return findings;
    await this.#catchUp();
    return this.#position === position ? findings : this.thread.check(batch);
  }

  /** Reads all that was registered before this call. A read in progress may have begun too early, so callers share the next one. */
  #catchUp(): Promise<void> {
    if (this.#next) return this.#next;
    this.#next = this.#reading.then(async () => {
      this.#next = undefined;
      this.#triedMs = this.context.clock.monotonicMs();
      await this.#readToEnd().catch((cause: Error) => {
        throw new Error(`the topic ${this.schemaTopic} cannot be read: ${cause.message}`, { cause });
      });
    });
    this.#reading = this.#next.catch(() => undefined);
    return this.#next;
  }

  async #readToEnd(): Promise<void> {
    const topicId = this.context.observer.image.topicsByName.get(this.schemaTopic)?.id;
    // A missing topic is a retriable failure too: this broker's metadata may be a moment behind.
    if (topicId === undefined) throw new Error("it does not exist; register a schema first");
    const { broker, leaderEpoch, call } = leaderOf(this.context, topicId, 0);
    const partition = { topicId, partition: 0, currentLeaderEpoch: leaderEpoch };
    const reader = { replicaId: CONSUMER, isolationLevel: 0 };
    // Unlike the high watermark of a fetch, this offset never goes back with a new leader (KIP-207).
    const latest = { ...reader, timeoutMs: CALL_TIMEOUT_MS, partitions: [{ ...partition, timestamp: LATEST }] };
    const { offset: endOffset } = succeeded(await broker.listOffsets(latest, call));
    if (topicId !== this.#position.topicId || endOffset < this.#position.offset) {
      await this.thread.forget(this.schemaTopic);
      this.#position = { topicId, offset: 0 };
    }
    const limits = { replicaEpoch: -1, maxWaitMs: 0, minBytes: 0, maxBytes: READ_BYTES, rackId: "" };
    const unknown = { lastFetchedEpoch: -1, logStartOffset: -1, highWatermark: -1 };
    while (this.#position.offset < endOffset) {
      const fetchOffset = this.#position.offset;
      const partitions = [{ ...partition, ...unknown, fetchOffset, maxBytes: READ_BYTES }];
      const { records } = succeeded(await broker.read({ ...reader, ...limits, partitions }, call));
      const bytes = Buffer.concat(records);
      const offset = await this.thread.learn({ schemaTopic: this.schemaTopic, bytes, offset: fetchOffset });
      if (offset <= fetchOffset) throw new Error(`it has no batch at offset ${fetchOffset}`);
      this.#position = { topicId, offset };
    }
  }
}

function succeeded<T extends { errorCode: number }>({ partitions: [result] }: { partitions: readonly T[] }): T {
  if (result?.errorCode === KafkaError.NONE) return result;
  throw new Error(kafkaErrorName(result?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR));
}
