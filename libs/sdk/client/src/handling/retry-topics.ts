import { setTimeout as delay } from "node:timers/promises";
import { timerMs } from "@moldau/base";
import type { EachOptions, Handler, IncomingRecord, PatientHandler, RecordSink } from "../api";
import { DeadLetterHeader, deadLetters, OriginHeader, originOf, textIn, withHeaders } from "./dead-letters";

const ATTEMPT = "retry.attempt";
const DUE = "retry.due-ms";

export interface RetryTopicsOptions {
  producer: RecordSink;
  /** The topic whose records are tried again. */
  topic: string;
  /** The pause before each further attempt, e.g. `[10_000, 60_000, 600_000]`. */
  delaysMs: readonly number[];
  /** Gets what has failed every time. Default: the topic's name with `.dead-letters` behind it. */
  deadLetterTopic?: string;
}

export interface RetryTopics {
  /** The topics for further attempts, one for each delay: create them, and subscribe a consumer of their own to them. */
  readonly topics: readonly string[];
  /** For `each` of both consumers: puts a failed record into the topic of its next attempt, or among the dead letters. */
  readonly onFailure: NonNullable<EachOptions["onFailure"]>;
  /** For `each` of the consumer of `topics`: handles records when they are due. Until then their partitions rest, and others go on. */
  whenDue(handle: Handler): PatientHandler;
}

/**
 * Tries failed records again later without holding up those behind them: each pause has a topic of its own, in which all records wait equally
 * long, so the first one is always due first.
 */
export function retryTopics({ producer, topic, delaysMs, deadLetterTopic }: RetryTopicsOptions): RetryTopics {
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
        // `each` only hands out what is due; a function around this one hides that from it.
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
