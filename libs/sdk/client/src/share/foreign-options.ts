// Remedies for the options that a program may bring from a consumer, from BullMQ or from sqs-consumer.

/** The settings of the group that replace these options. */
const groupKeys: Readonly<Record<string, string>> = {
  isolation: "share.isolation.level",
  isolationLevel: "share.isolation.level",
  sessionTimeout: "share.session.timeout.ms",
  sessionTimeoutMs: "share.session.timeout.ms",
  heartbeatIntervalMs: "share.heartbeat.interval.ms",
  attempts: "share.delivery.count.limit",
  maxStalledCount: "share.delivery.count.limit",
  maxReceiveCount: "share.delivery.count.limit",
  backoff: "moldau.share.retry.backoff.ms",
  settings: "moldau.share.retry.backoff.ms",
  delay: "moldau.share.delivery.delay.ms",
  orderBy: "moldau.share.order.by.key",
  lockDuration: "share.record.lock.duration.ms",
  visibilityTimeout: "share.record.lock.duration.ms",
};

export function foreignOptions(groupId: unknown): Record<string, string> {
  const keys = Object.values(groupKeys).map((key) => [key, key] as const);
  const group = typeof groupId === "string" ? groupId : "GROUP";
  const settings = [...Object.entries(groupKeys), ...keys].map(
    ([name, key]) => [name, `set it for the group: moldau config set group ${group} ${key}=VALUE`] as const,
  );
  return {
    ...Object.fromEntries(settings),
    jobId: "set it in the records that a producer sends",
    repeat: "use startSchedule",
    limiter: "limit the rate in the handler",
    handleMessageTimeout: "use jobTimeoutMs",
    handleMessage: "pass the handler to run",
    handleMessageBatch: "use createShareConsumer for batches",
    batchSize: "use concurrency in a worker, or the second argument of poll",
    removeOnComplete: "the topic's retention.ms removes jobs",
    removeOnFail: "the dead-letter topic's retention.ms removes failed jobs",
  };
}
