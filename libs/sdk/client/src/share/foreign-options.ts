// Options that a program may bring from a consumer, from BullMQ or from sqs-consumer. They decide how often and how fast
// jobs run, so the program must learn that they have no effect here.
import { fieldsOf } from "@moldau/base";
import { JOB_ID_REMEDY } from "../producer/read-record";
import { warnOnce } from "../warn-once";

/** The settings of the group that replace these options. */
const groupKeys: Readonly<Record<string, string>> = {
  isolation: "share.isolation.level",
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

const remedies: Readonly<Record<string, string>> = {
  jobId: JOB_ID_REMEDY,
  repeat: "use startSchedule",
  limiter: "limit the rate in the handler",
  handleMessageTimeout: "use jobTimeoutMs",
  handleMessage: "pass the handler to run",
  handleMessageBatch: "use createShareConsumer for batches",
  batchSize: "use concurrency in a worker, or the second argument of poll",
  removeOnComplete: "the topic's retention.ms removes jobs",
  removeOnFail: "the dead-letter topic's retention.ms removes failed jobs",
};

/** `read` has the options that were given under another name, such as `sessionTimeout`. */
export function reportForeignOptions(options: { given: object; read: object }, groupId: string): void {
  const names = [...Object.keys(groupKeys), ...Object.keys(remedies)];
  const values: Record<string, unknown> = {
    ...fieldsOf(options.given as Record<string, unknown>, names),
    ...options.read,
  };
  for (const name of names) {
    if (values[name] === undefined) continue;
    const remedy =
      remedies[name] ?? `set it for the group: moldau config set group ${groupId} ${groupKeys[name]}=VALUE`;
    warnOnce(`${name} has no effect in a share group; ${remedy}`);
  }
}
