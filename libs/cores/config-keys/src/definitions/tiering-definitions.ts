// Tiered storage. Source: RemoteLogManagerConfig, LogConfig, KIP-405, KIP-950, KIP-956, KIP-1023.
import { type KeyDeclarations, LONG_MAX } from "./definition";
import type { TopicKeyDeclarations } from "./topic-key";

const dynamic = { mode: "cluster-wide" } as const;
const MIB = 1024 * 1024;

const storeUrl = (value: string): string | undefined =>
  /^(s3:\/\/[^/]|file:\/\/.|$)/i.test(value) ? undefined : "it must be s3://BUCKET/PREFIX or file:///FOLDER";

export const tieringTopicRows = {
  "remote.storage.enable": {
    type: "boolean",
    default: false,
    documentation:
      "Whether brokers can delete the segments that remote storage has. If unset, the bucket has a copy for a restore. Set it to false to keep a topic that is not compacted out of the bucket.",
    mirror: "tiering",
  },
  "local.retention.ms": {
    type: "long",
    default: -2,
    documentation: "Time that uploaded records stay on the brokers; -2 follows retention.ms.",
    min: -2,
    mirror: "tiering",
    brokerKeys: {
      "log.local.retention.ms": { documentation: "Default of local.retention.ms." },
    },
  },
  "local.retention.bytes": {
    type: "long",
    default: -2,
    documentation: "Bytes of a tiered partition that stay on the brokers; -2 follows retention.bytes.",
    min: -2,
    mirror: "tiering",
    brokerKeys: {
      "log.local.retention.bytes": { documentation: "Default of local.retention.bytes." },
    },
  },
  "remote.copy.lag.ms": {
    type: "long",
    default: 0,
    documentation: "Age at which a closed segment is uploaded; 0 is at once, and -1 follows local.retention.ms.",
    min: -1,
    mirror: "tiering",
    brokerKeys: {
      "log.remote.copy.lag.ms": { documentation: "Default of remote.copy.lag.ms." },
    },
  },
  "remote.copy.lag.bytes": {
    type: "long",
    default: -1,
    documentation:
      "A closed segment is also uploaded when this many bytes follow it; -1 follows local.retention.bytes.",
    min: -1,
    mirror: "tiering",
    brokerKeys: {
      "log.remote.copy.lag.bytes": { documentation: "Default of remote.copy.lag.bytes." },
    },
  },
  "remote.log.copy.disable": {
    type: "boolean",
    default: false,
    documentation: "Stops uploads. The remote segments remain readable.",
    mirror: "never",
  },
  "remote.log.delete.on.disable": {
    type: "boolean",
    default: false,
    documentation:
      "Allows remote.storage.enable to be set to false, which deletes the remote segments. With remote.log.copy.disable, it deletes the copy of a topic that is not tiered.",
    mirror: "never",
  },
  "moldau.remote.upload.interval.ms": {
    type: "long",
    default: 300_000,
    documentation:
      "After this time without an upload, new records of the active segment are uploaded too. " +
      "It limits what a restore from the bucket loses. " +
      "With -1, only closed segments are uploaded.",
    min: -1,
    onlyWhenSet: true,
    mirror: "tiering",
    brokerKeys: {
      "moldau.log.remote.upload.interval.ms": { documentation: "Default of moldau.remote.upload.interval.ms." },
    },
  },
} as const satisfies TopicKeyDeclarations;

export const tieringBrokerRows = {
  "remote.log.storage.system.enable": {
    type: "boolean",
    default: false,
    documentation: "Enables tiered storage at moldau.remote.storage.url.",
  },
  "moldau.remote.storage.url": {
    type: "string",
    default: "",
    documentation:
      "The remote storage: s3://BUCKET/PREFIX, or file:///FOLDER if all nodes share that folder. It holds one cluster.",
    check: storeUrl,
  },
  "moldau.remote.storage.endpoint": {
    type: "string",
    default: "",
    documentation: "The URL of an S3 store other than AWS.",
  },
  "moldau.remote.storage.region": {
    type: "string",
    default: "",
    documentation: "The bucket's region. Default: AWS's variables and files.",
  },
  "moldau.remote.storage.addressing": {
    type: "string",
    default: "auto",
    documentation: "Whether the bucket's name is in the path or the host.",
    values: ["auto", "path", "virtual"],
  },
  "moldau.remote.storage.access.key.id": {
    type: "string",
    default: "",
    documentation: "An access key for the bucket. Default: AWS's chain of credential sources.",
  },
  "moldau.remote.storage.secret.access.key": { type: "password", documentation: "The secret of that access key." },
  "moldau.remote.storage.sse": {
    type: "string",
    default: "",
    documentation: "Server-side encryption of new objects: AES256, aws:kms or aws:kms:dsse. Default: the bucket's.",
    check: (value) =>
      /^(|AES256|aws:kms(:dsse)?)$/.test(value) ? undefined : "it must be AES256, aws:kms or aws:kms:dsse",
  },
  "moldau.remote.storage.sse.kms.key.id": {
    type: "string",
    default: "",
    documentation: "The key for aws:kms. Default: the store's.",
  },
  "moldau.remote.storage.class": {
    type: "string",
    default: "",
    documentation: "The storage class of new segments, such as STANDARD_IA. Default: the bucket's.",
    check: (value) =>
      /^(GLACIER|DEEP_ARCHIVE)$/i.test(value)
        ? "it must be a class that can be read at once, such as GLACIER_IR"
        : undefined,
  },
  "moldau.remote.storage.cache.bytes": {
    type: "long",
    default: 256 * MIB,
    documentation: "A broker's memory for reads of remote segments.",
    ...dynamic,
    min: 16 * MIB,
  },
  "moldau.remote.storage.sweep.interval.ms": {
    type: "long",
    default: 6 * 3_600_000,
    documentation:
      "How often brokers list the bucket to delete objects that no manifest references, and to find lost ones.",
    min: 1,
  },
  "moldau.remote.storage.deleted.topic.retention.ms": {
    type: "long",
    default: 0,
    documentation: "How long a deleted topic stays in the bucket, so that moldau topic undelete can bring it back.",
    ...dynamic,
    min: 0,
  },
  "moldau.remote.storage.accept.older.metadata": {
    type: "boolean",
    default: false,
    documentation:
      "Lets controllers continue with metadata that is older than the bucket's. Set it only if the brokers' disks are current.",
  },
  "follower.fetch.last.tiered.offset.enable": {
    type: "boolean",
    default: false,
    documentation:
      "Whether an empty replica copies only the records that are not uploaded yet, instead of the leader's local log.",
    ...dynamic,
  },
  "remote.log.manager.task.interval.ms": {
    type: "long",
    default: 30_000,
    documentation: "How often a leader checks a partition for uploads and retention.",
    min: 1,
    importance: "low",
  },
  "remote.log.manager.copier.thread.pool.size": {
    type: "int",
    default: 10,
    documentation: "Concurrent uploads of a broker.",
    ...dynamic,
    min: 1,
  },
  "remote.log.reader.threads": {
    type: "int",
    default: 10,
    documentation: "Concurrent downloads of a broker.",
    ...dynamic,
    min: 1,
  },
  "remote.log.manager.copy.max.bytes.per.second": {
    type: "long",
    default: LONG_MAX,
    documentation: "Quota for a broker's uploads.",
    ...dynamic,
    min: 1,
  },
  "remote.log.manager.fetch.max.bytes.per.second": {
    type: "long",
    default: LONG_MAX,
    documentation: "Quota for a broker's downloads.",
    ...dynamic,
    min: 1,
  },
  "remote.fetch.max.wait.ms": {
    type: "int",
    default: 500,
    documentation: "How long a fetch without other records waits for a download.",
    ...dynamic,
    min: 1,
  },
  "remote.list.offsets.request.timeout.ms": {
    type: "long",
    default: 30_000,
    documentation: "Time limit for a search for an offset in remote storage.",
    ...dynamic,
    min: 1,
  },
} as const satisfies KeyDeclarations;
