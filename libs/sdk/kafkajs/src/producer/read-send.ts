import {
  CompressionTypes,
  KafkaJSNonRetriableError,
  type ProducerBatch,
  type RecordMetadata,
  type Sender,
  type TopicMessages,
} from "../api";
import { ensure, integerOf } from "../arguments";

/** A valid call of `send` or `sendBatch`. */
export interface Send {
  acks: -1 | 0 | 1;
  settings: { codec: number; replicationMsMax: number };
  topicMessages: TopicMessages[];
}

const CODECS = Object.values(CompressionTypes) as number[];
const TIMEOUT_MS = 30_000;

/** `send` does not call the method `sendBatch`, because an instrumentation that wraps both would record each message twice. */
export function senderOf(sendBatch: (batch: ProducerBatch) => Promise<RecordMetadata[]>): Sender {
  return {
    sendBatch,
    send: ({ topic, messages, acks, timeout, compression } = { topic: "", messages: [] }) =>
      sendBatch({ acks, timeout, compression, topicMessages: [{ topic, messages }] }),
  };
}

export function readSend(batch: ProducerBatch, { isIdempotent }: { isIdempotent: boolean }): Send {
  const acks = integerOf(batch.acks ?? -1);
  const codec = integerOf(batch.compression ?? CompressionTypes.None);
  const replicationMsMax = integerOf(batch.timeout ?? TIMEOUT_MS);
  const topicMessages = batch.topicMessages ?? [];
  for (const { topic } of topicMessages) ensure(topic, "Invalid topic");
  ensure(
    !isIdempotent || acks === -1,
    "Not requiring ack for all messages invalidates the idempotent producer's EoS guarantees",
  );
  ensure(acks === -1 || acks === 0 || acks === 1, "The option acks must be -1, 0 or 1");
  ensure(CODECS.includes(codec), "The option compression must be one of CompressionTypes");
  ensure(replicationMsMax >= 0, "The option timeout must be a number of milliseconds");
  for (const { topic, messages } of topicMessages) {
    if (!Array.isArray(messages)) {
      throw new KafkaJSNonRetriableError(`Invalid messages array [${String(messages)}] for topic "${topic}"`);
    }
    for (const message of messages) {
      if (message.value !== undefined) continue;
      throw new KafkaJSNonRetriableError(
        `Invalid message without value for topic "${topic}": ${JSON.stringify(message)}`,
      );
    }
  }
  return { acks, settings: { codec, replicationMsMax }, topicMessages };
}
