// A dead letter is the copy of a record that schema validation or a share group could not accept. The broker writes it to
// another topic, whose leader may be another broker. For schema validation, that topic has a fixed name: if a topic's
// configuration chose it, the permission to alter one topic would allow writing to any topic.
import { isRetriable, isTrue, KafkaError, kafkaErrorName, type Uuid } from "@moldau/base";
import { newAppendResult } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import type { MetadataImage } from "@moldau/metadata";
import { type Broker, CALL_TIMEOUT_MS, leaderOf } from "./leader-of";

const SUFFIX = ".dead-letters";
const TOPIC_RESOURCE = 2;

/**
 * Appends the batches with acks=all. Returns undefined on success, and the reason for a permanent failure. Rejects after a
 * failure that a retry may resolve.
 */
export async function writeDeadLetters(
  context: RoleContext<"broker">,
  source: { readonly topic: string; readonly partition: number },
  batches: readonly Uint8Array[],
): Promise<string | undefined> {
  const name = source.topic + SUFFIX;
  const topic = context.observer.image.topicsByName.get(name);
  if (topic === undefined) return `create the topic ${name} for its dead letters`;
  try {
    for (const records of batches) {
      const { errorCode, reason } = await appendDeadLetters(context, topic, source.partition, records);
      if (errorCode === KafkaError.NONE) continue;
      if (isRetriable(errorCode)) throw new Error(reason);
      return `${name} also rejects it: ${reason}`;
    }
    return undefined;
  } catch (cause) {
    throw new Error(`the topic ${name} cannot be written: ${(cause as Error).message}`, { cause });
  }
}

/** Appends a batch with acks=all, to the partition that corresponds to the source's. Rejects if no leader responds. */
export async function appendDeadLetters(
  context: RoleContext<"broker">,
  topic: { readonly id: Uuid; readonly partitions: readonly unknown[] },
  sourcePartition: number,
  records: Uint8Array,
): Promise<{ errorCode: number; reason: string }> {
  const partition = sourcePartition % topic.partitions.length;
  const { broker, leaderEpoch, call } = leaderOf(context, topic.id, partition);
  const partitions = [{ topicId: topic.id, partition, leaderEpoch, ownerEpoch: -1, claimOffset: -1, records }];
  const terms = { acks: -1, timeoutMs: CALL_TIMEOUT_MS, transactionalId: "", produceVersion: 0, internal: false };
  const { errorCode, errorMessage } = (await broker.appendDeadLetters({ ...terms, partitions }, call)).partitions[0]!;
  return { errorCode, reason: errorMessage || kafkaErrorName(errorCode) };
}

/** Whether share groups may write their dead letters to the topic (KIP-1191). */
export function acceptsShareDeadLetters(image: MetadataImage, topic: string): boolean {
  const value = image.configs(TOPIC_RESOURCE, topic).get("errors.deadletterqueue.group.enable");
  return isTrue(value) && !topic.startsWith("__");
}

/** Wraps `append` for requests from other brokers, which may write only to dead-letter topics. */
export function onlyDeadLetters(
  { observer }: Pick<RoleContext, "observer">,
  append: Broker["append"],
): Broker["append"] {
  return async (request, call) => {
    const names = request.partitions.map(({ topicId }) => observer.image.topicsById.get(topicId)?.name);
    const isDeadLetterTopic = (name: string | undefined) =>
      name !== undefined && (name.endsWith(SUFFIX) || acceptsShareDeadLetters(observer.image, name));
    if (names.every(isDeadLetterTopic)) {
      // The caller must not gain the privileges of a coordinator, or write within a transaction.
      const partitions = request.partitions.map((asked) => ({ ...asked, ownerEpoch: -1, claimOffset: -1 }));
      return append({ ...request, partitions, internal: false, transactionalId: "" }, call);
    }
    const error = names.includes(undefined) ? KafkaError.UNKNOWN_TOPIC_ID : KafkaError.INVALID_TOPIC_EXCEPTION;
    return { partitions: request.partitions.map((asked) => newAppendResult(asked, error)) };
  };
}
