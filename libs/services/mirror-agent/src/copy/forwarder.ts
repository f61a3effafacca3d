import { addTo, isRetriable, KafkaError, kafkaErrorName } from "@moldau/base";
import { type AppendResult, newAppendResult } from "@moldau/contracts";
import type { ForwardedWrite, ForwardOptions } from "@moldau/host";
import { mirroredTopicOf } from "@moldau/metadata";
import type { ProduceResponse } from "@moldau/protocol";
import { HEADER_BYTES } from "@moldau/record-batch";
import { sleep } from "@moldau/timers";
import { grantRemedy } from "../access/notes";
import { calls } from "../calls";
import { messageOf } from "../mirror-error";
import type { Session } from "../session";
import { SOURCE_TIMEOUT_MS } from "../source/source";
import { FETCH_CONNECTIONS } from "./fetch-limits";
import { WriteConnections } from "./write-connections";

/**
 * The longest wait at one local leader. The call is then repeated, because that leader may have been replaced without knowing
 * it.
 */
const AWAIT_MS = 2_000;
const RETRY_MS = 50;

interface Write extends ForwardedWrite {
  readonly topic: string;
  readonly sourceTopicId: string;
  result: AppendResult;
}

/**
 * During a cut-over, writes the batches of local producers to the mirror's source. A batch is acknowledged only when the mirror
 * has copied it back, so that a client can read what it has written.
 */
export class Forwarder {
  /** Settles when the writes so far have been handed to their connections. */
  #sent: Promise<unknown> = Promise.resolve();
  #isOutdated = false;
  /** The connections, by the broker of the source. */
  readonly #connections = new Map<number, WriteConnections>();

  constructor(private readonly session: Session) {}

  async forward(forwarded: readonly ForwardedWrite[], options: ForwardOptions): Promise<AppendResult[]> {
    const { image, context } = this.session.local;
    const endMs = context.clock.monotonicMs() + options.timeoutMs;
    const writes = forwarded.map((write): Write => {
      const topic = image.topicsById.get(write.topicId)?.name ?? "";
      const sourceTopicId = mirroredTopicOf(image, write.topicId)?.sourceTopicId ?? "";
      return { ...write, topic, sourceTopicId, result: retry(write, "The partition has no leader at the source.") };
    });
    const sending = this.#sent.then(() => this.#send(writes, { ...options, endMs }));
    this.#sent = sending;
    await Promise.all(await sending);
    await this.#awaitCopies(
      writes.filter(({ result }) => result.errorCode === KafkaError.NONE),
      endMs,
    );
    return writes.map(({ result }) => result);
  }

  #leaderOf({ topic, sourceTopicId, partition }: Write): number {
    const atSource = this.session.source.topic(topic);
    return atSource?.topicId === sourceTopicId ? (atSource.partitions[partition]?.leaderId ?? -1) : -1;
  }

  /** Starts a Produce request to each leader at the source, and resolves with these requests without awaiting them. */
  async #send(writes: readonly Write[], options: ForwardOptions & { endMs: number }): Promise<Promise<void>[]> {
    const { source, local } = this.session;
    const isLate = () => local.context.clock.monotonicMs() >= options.endMs;
    if (!isLate() && (this.#isOutdated || writes.some((write) => this.#leaderOf(write) < 0))) {
      this.#isOutdated = false;
      await source.refresh(writes.map(({ topic }) => topic)).catch(() => undefined);
    }
    if (isLate()) return [];
    const byLeader = new Map<number, Write[]>();
    for (const write of writes) {
      const leaderId = this.#leaderOf(write);
      if (leaderId >= 0) addTo(byLeader, leaderId, write);
    }
    return [...byLeader].map(([leaderId, own]) => this.#produce(leaderId, own, options));
  }

  async #produce(nodeId: number, writes: readonly Write[], { channel, timeoutMs }: ForwardOptions): Promise<void> {
    const topicData = [...new Set(writes.map(({ topic }) => topic))].map((name) => {
      const own = writes.filter(({ topic }) => topic === name);
      const partitionData = own.map(({ partition, records }) => ({ index: partition, records }));
      return { name, topicId: own[0]!.sourceTopicId, partitionData };
    });
    const request = { transactionalId: null, acks: -1, timeoutMs, topicData };
    const send = (index: number) => {
      const target = { nodeId, connection: 1 + FETCH_CONNECTIONS + index, timeoutMs: timeoutMs + SOURCE_TIMEOUT_MS };
      return this.session.source.client.request(target, calls.produce, request);
    };
    if (!this.#connections.has(nodeId)) this.#connections.set(nodeId, new WriteConnections());
    const response = await this.#connections.get(nodeId)!.use(channel, send).catch(messageOf);
    for (const write of writes) {
      write.result =
        typeof response === "string"
          ? {
              ...newAppendResult(write, KafkaError.REQUEST_TIMED_OUT),
              errorMessage: `The source has failed: ${response}`,
            }
          : this.#resultIn(response, write);
      this.#isOutdated ||= isRetriable(write.result.errorCode);
    }
  }

  #resultIn({ responses }: ProduceResponse, write: Write): AppendResult {
    const found = responses
      .find(({ name, topicId }) => name === write.topic || (name === "" && topicId === write.sourceTopicId))
      ?.partitionResponses.find(({ index }) => index === write.partition);
    if (found === undefined) return retry(write, "The source's response omits the partition.");
    const { errorCode, baseOffset, logAppendTimeMs, logStartOffset } = found;
    const result = { ...newAppendResult(write, errorCode), baseOffset, logAppendTimeMs, logStartOffset };
    if (errorCode === KafkaError.NONE) return result;
    const reason =
      errorCode === KafkaError.TOPIC_AUTHORIZATION_FAILED
        ? `The mirror's user may not write there. ${grantRemedy(this.session.source, ["Write"], { type: "topic", names: [write.topic] })}`
        : (found.errorMessage ?? "");
    const errorMessage =
      `The mirror's source has rejected the batch with ${kafkaErrorName(errorCode)}. ${reason}`.trim();
    // The client must not apply the source's topic ids and epochs to this cluster.
    if (errorCode === KafkaError.UNKNOWN_TOPIC_ID || errorCode === KafkaError.FENCED_LEADER_EPOCH)
      return retry(write, errorMessage);
    const recordErrors = found.recordErrors.map(({ batchIndex, batchIndexErrorMessage }) => {
      return { batchIndex, message: batchIndexErrorMessage ?? "" };
    });
    return { ...result, errorMessage, recordErrors };
  }

  /** Replaces the results of the writes whose copies are not committed here. */
  async #awaitCopies(writes: readonly Write[], endMs: number): Promise<void> {
    const { local, signal } = this.session;
    const leftMs = () => Math.ceil(endMs - local.context.clock.monotonicMs());
    const ask = async (leaderId: number, own: Write[]) => {
      const batches = own.map(({ topicId, partition, records, result }) => {
        return { topicId, partition, baseOffset: result.baseOffset, header: records.subarray(0, HEADER_BYTES) };
      });
      const request = { batches, timeoutMs: Math.max(0, Math.min(AWAIT_MS, leftMs())) };
      return (await local.context.peers.broker(leaderId).awaitMirrored(request, local.call(2 * AWAIT_MS))).errorCodes;
    };
    for (let open = writes; open.length > 0;) {
      const errorCodes = await local.atLeaders(open, ask, (): number => KafkaError.LEADER_NOT_AVAILABLE);
      open = open.filter((write, i) => {
        if (errorCodes[i] === KafkaError.NONE) return false;
        if (errorCodes[i] === KafkaError.OFFSET_OUT_OF_RANGE) {
          write.result = retry(write, "The mirror has ended before the forwarded batch, or the source has lost it.");
          return false;
        }
        if (leftMs() > 0 && !signal.aborted) return true;
        const errorMessage = "The source has the batch, but the mirror has not copied it in time.";
        write.result = { ...newAppendResult(write, KafkaError.REQUEST_TIMED_OUT), errorMessage };
        return false;
      });
      if (open.length > 0) await sleep(RETRY_MS, { signal });
    }
  }
}

/** A result that makes the producer send the batch again. */
export function retry(write: ForwardedWrite, errorMessage: string): AppendResult {
  return { ...newAppendResult(write, KafkaError.NOT_LEADER_OR_FOLLOWER), errorMessage };
}
