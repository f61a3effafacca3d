// Tiered storage. Source: RemoteLogManagerConfig, LogConfig, KIP-405, KIP-950, KIP-956, KIP-1023.
import { type ConfigDefinition, define, LONG_MAX } from "./definition";

const dynamic = { mode: "cluster-wide" } as const;
const defaultFrom = (key: string) => ({ synonyms: [{ key, scale: 1 }] });
const MIB = 1024 * 1024;
const UPLOAD_INTERVAL_MS = 300_000;

const storeUrl = (value: string): string | undefined =>
  /^(s3:\/\/[^/]|file:\/\/.|$)/i.test(value) ? undefined : "it must be s3://BUCKET/PREFIX or file:///FOLDER";

export const tieringTopicRows: readonly ConfigDefinition[] = [
  define(
    "boolean",
    "remote.storage.enable",
    false,
    "Whether segments are uploaded to remote storage, so that brokers can delete their copies.",
  ),
  define("long", "local.retention.ms", -2, "Time that uploaded records stay on the brokers; -2 follows retention.ms.", {
    min: -2,
    ...defaultFrom("log.local.retention.ms"),
  }),
  define(
    "long",
    "local.retention.bytes",
    -2,
    "Bytes of a tiered partition that stay on the brokers; -2 follows retention.bytes.",
    { min: -2, ...defaultFrom("log.local.retention.bytes") },
  ),
  define(
    "long",
    "remote.copy.lag.ms",
    0,
    "Age at which a closed segment is uploaded; 0 is at once, and -1 follows local.retention.ms.",
    { min: -1, ...defaultFrom("log.remote.copy.lag.ms") },
  ),
  define(
    "long",
    "remote.copy.lag.bytes",
    -1,
    "A closed segment is also uploaded when this many bytes follow it; -1 follows local.retention.bytes.",
    { min: -1, ...defaultFrom("log.remote.copy.lag.bytes") },
  ),
  define("boolean", "remote.log.copy.disable", false, "Stops uploads. The remote segments remain readable."),
  define(
    "boolean",
    "remote.log.delete.on.disable",
    false,
    "Allows remote.storage.enable to be set to false, which deletes the remote segments. With remote.log.copy.disable, it deletes the copy of a compacted topic.",
  ),
  define(
    "long",
    "moldau.remote.upload.interval.ms",
    UPLOAD_INTERVAL_MS,
    "After this time without an upload, new records of the active segment are uploaded too. It limits what a restore " +
      "from the bucket loses, for tiered and compacted topics. With -1, only closed segments are uploaded.",
    { min: -1, onlyWhenSet: true, ...defaultFrom("moldau.log.remote.upload.interval.ms") },
  ),
];

export const tieringBrokerRows: readonly ConfigDefinition[] = [
  define("boolean", "remote.log.storage.system.enable", false, "Enables tiered storage at moldau.remote.storage.url."),
  define(
    "string",
    "moldau.remote.storage.url",
    "",
    "The remote storage: s3://BUCKET/PREFIX, or file:///FOLDER if all nodes share that folder. It holds one cluster.",
    { check: storeUrl },
  ),
  define("string", "moldau.remote.storage.endpoint", "", "The URL of an S3 store other than AWS."),
  define("string", "moldau.remote.storage.region", "", "The bucket's region. Default: AWS's variables and files."),
  define(
    "string",
    "moldau.remote.storage.addressing",
    "auto",
    "Whether the bucket's name is in the path or the host.",
    {
      allowed: ["auto", "path", "virtual"],
    },
  ),
  define(
    "string",
    "moldau.remote.storage.access.key.id",
    "",
    "An access key for the bucket. Default: AWS's chain of credential sources.",
  ),
  define("password", "moldau.remote.storage.secret.access.key", null, "The secret of that access key."),
  define(
    "string",
    "moldau.remote.storage.sse",
    "",
    "Server-side encryption of new objects: AES256, aws:kms or aws:kms:dsse. Default: the bucket's.",
    {
      check: (value) =>
        /^(|AES256|aws:kms(:dsse)?)$/.test(value) ? undefined : "it must be AES256, aws:kms or aws:kms:dsse",
    },
  ),
  define("string", "moldau.remote.storage.sse.kms.key.id", "", "The key for aws:kms. Default: the store's."),
  define(
    "string",
    "moldau.remote.storage.class",
    "",
    "The storage class of new segments, such as STANDARD_IA. Default: the bucket's.",
    {
      check: (value) =>
        /^(GLACIER|DEEP_ARCHIVE)$/i.test(value)
          ? "it must be a class that can be read at once, such as GLACIER_IR"
          : undefined,
    },
  ),
  define("long", "moldau.remote.storage.cache.bytes", 256 * MIB, "A broker's memory for reads of remote segments.", {
    ...dynamic,
    min: 16 * MIB,
  }),
  define(
    "long",
    "moldau.remote.storage.sweep.interval.ms",
    6 * 3_600_000,
    "How often brokers list the bucket to delete objects that no manifest references, and to find lost ones.",
    { min: 1 },
  ),
  define(
    "boolean",
    "moldau.remote.storage.verify.before.delete",
    true,
    "Whether a leader downloads and verifies a remote segment before it deletes the local one. With false, it checks only the size.",
    dynamic,
  ),
  define(
    "boolean",
    "moldau.remote.storage.upload.on.shutdown",
    true,
    "Whether the last replica of a partition to shut down uploads the records that the bucket lacks.",
    dynamic,
  ),
  define(
    "long",
    "moldau.remote.storage.deleted.topic.retention.ms",
    0,
    "How long a deleted topic stays in the bucket, so that moldau topic undelete can bring it back.",
    { ...dynamic, min: 0 },
  ),
  define(
    "boolean",
    "moldau.remote.storage.accept.older.metadata",
    false,
    "Lets controllers continue with metadata that is older than the bucket's. Set it only if the brokers' disks are current.",
  ),
  define(
    "long",
    "moldau.log.remote.upload.interval.ms",
    UPLOAD_INTERVAL_MS,
    "Default of moldau.remote.upload.interval.ms.",
    { ...dynamic, min: -1 },
  ),
  define("long", "log.local.retention.ms", -2, "Default of local.retention.ms.", { ...dynamic, min: -2 }),
  define("long", "log.local.retention.bytes", -2, "Default of local.retention.bytes.", { ...dynamic, min: -2 }),
  define("long", "log.remote.copy.lag.ms", 0, "Default of remote.copy.lag.ms.", { ...dynamic, min: -1 }),
  define("long", "log.remote.copy.lag.bytes", -1, "Default of remote.copy.lag.bytes.", { ...dynamic, min: -1 }),
  define(
    "boolean",
    "follower.fetch.last.tiered.offset.enable",
    false,
    "Whether an empty replica copies only the records that are not uploaded yet, instead of the leader's local log.",
    dynamic,
  ),
  define(
    "long",
    "remote.log.manager.task.interval.ms",
    30_000,
    "How often a leader checks a partition for uploads and retention.",
    { min: 1, importance: "low" },
  ),
  define("int", "remote.log.manager.copier.thread.pool.size", 10, "Concurrent uploads of a broker.", {
    ...dynamic,
    min: 1,
  }),
  define("int", "remote.log.reader.threads", 10, "Concurrent downloads of a broker.", { ...dynamic, min: 1 }),
  define("long", "remote.log.manager.copy.max.bytes.per.second", LONG_MAX, "Quota for a broker's uploads.", {
    ...dynamic,
    min: 1,
  }),
  define("long", "remote.log.manager.fetch.max.bytes.per.second", LONG_MAX, "Quota for a broker's downloads.", {
    ...dynamic,
    min: 1,
  }),
  define("int", "remote.fetch.max.wait.ms", 500, "How long a fetch without other records waits for a download.", {
    ...dynamic,
    min: 1,
  }),
  define(
    "long",
    "remote.list.offsets.request.timeout.ms",
    30_000,
    "Time limit for a search for an offset in remote storage.",
    { ...dynamic, min: 1 },
  ),
];
