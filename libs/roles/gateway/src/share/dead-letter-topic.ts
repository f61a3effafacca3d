import { shareGroupConfigOf } from "@moldau/config";
import { localName } from "@moldau/tenants";
import type { Gateway } from "../gateway";
import { createTopicOnce } from "../internal-topics";

const RETRY_MS = 5_000;

/** The time at which each gateway may try again. */
const nextAttemptMs = new WeakMap<Gateway, number>();

/** Creates a group's dead-letter topic if it is missing and the cluster allows that (KIP-1191). Brokers cannot create topics. */
export function ensureDeadLetterTopic(gateway: Gateway, groupId: string): void {
  const { image, config, clock } = gateway;
  const name = shareGroupConfigOf(image, config, groupId).deadLetters?.topic;
  if (name === undefined || image.topicsByName.has(name)) return;
  if (!config.boolean("errors.deadletterqueue.auto.create.topics.enable")) return;
  if (!localName(image, name).startsWith(config.string("errors.deadletterqueue.topic.name.prefix"))) return;
  if (clock.monotonicMs() < (nextAttemptMs.get(gateway) ?? -Infinity)) return;
  nextAttemptMs.set(gateway, clock.monotonicMs() + RETRY_MS);
  const configs = [["errors.deadletterqueue.group.enable", "true"]] as const;
  void createTopicOnce(gateway, { name, numPartitions: -1, replicationFactor: -1, configs }).then((errorCode) => {
    if (errorCode === 0) nextAttemptMs.delete(gateway);
  });
}
