import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { EachOptions, Handler, IncomingRecord, PatientHandler, RecordSink } from "../api";
import { checkOptions } from "../check-options";
import { DeadLetterHeader, deadLetters, OriginHeader, originOf, textIn, withHeaders } from "./dead-letters";

const ATTEMPT = "retry.attempt";
const DUE = "retry.due-ms";

export interface RetryTopicsOptions {
  producer: RecordSink;
  /** The topic whose records are retried. */
  topic: string;
  /** The delay before each retry, e.g. `[10_000, 60_000, 600_000]`. */
  delaysMs: readonly number[];
  /** Receives the records that failed every attempt. Default: `topic` with the suffix `.dead-letters`. */
  deadLetterTopic?: string;
}

export interface RetryTopics {
  /** The retry topics, one for each delay. Create them, and subscribe a separate consumer to them. */
  readonly topics: readonly string[];
  /**
   * The `onFailure` callback for both consumers. It sends a failed record to the next retry topic, or to the
   * dead-letter topic.
   */
  readonly onFailure: NonNullable<EachOptions["onFailure"]>;
  /**
   * Wraps the handler of the retry consumer, so that records are handled when they are due. Until then their partitions
   * are paused, while other partitions continue.
   */
  whenDue(handle: Handler): PatientHandler;
}

/**
 * Retries failed records later, without blocking the records after them. Each delay has a separate topic in which all
 * records wait equally long, so the first record is always due first.
 */
export function retryTopics(options: RetryTopicsOptions): RetryTopics {
  checkOptions("retryTopics", options, { names: ["producer", "topic", "delaysMs", "deadLetterTopic"] });
  const { producer, topic, delaysMs, deadLetterTopic } = options;
  const topics = delaysMs.map((_, i) => `${topic}.retry-${i + 1}`);
  const toDeadLetters = deadLetters({ producer, topic: deadLetterTopic ?? `${topic}.dead-letters` });
  return {
    topics,
    async onFailure(record, error) {
      // A dead letter that was sent to the topic again still has the header of its last attempt.
      const isReplayed = record.topic === topic && textIn(record, DeadLetterHeader.TOPIC) !== undefined;
      const attempt = isReplayed ? 0 : (numberIn(record, ATTEMPT) ?? 0);
      const next = topics[attempt];
      if (next === undefined) return toDeadLetters(record, error);
      const origin = originOf(record);
      const headers = withHeaders(record, {
        [ATTEMPT]: String(attempt + 1),
        [DUE]: String(Date.now() + delaysMs[attempt]!),
        [OriginHeader.TOPIC]: origin.topic,
        [OriginHeader.PARTITION]: origin.partition,
        [OriginHeader.OFFSET]: origin.offset,
        [OriginHeader.VALID_IN]: next,
      });
      const { key, value } = record;
      await producer.send({ topic: next, key, value, headers });
    },
    whenDue(handle) {
      const restMs = (record: IncomingRecord): number => (numberIn(record, DUE) ?? 0) - Date.now();
      const whenDue: Handler = async (record, context) => {
        // `each` delays records by `restMs`, but cannot see that property if the program wraps this handler. The handler then
        // waits.
        const leftMs = restMs(record);
        if (leftMs > 0) await delay(timerMs(leftMs), undefined, { signal: context.signal });
        await handle(record, context);
      };
      return Object.assign(whenDue, { restMs });
    },
  };
}

function numberIn(record: IncomingRecord, name: string): number | undefined {
  const text = textIn(record, name);
  return text === undefined ? undefined : Number(text);
}
