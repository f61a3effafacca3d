import { DEFAULT_CLEANUP_POLICY } from "@moldau/base";
import { LONG_MAX, SEGMENT_BYTES_MIN, splitList } from "./definition";
import type { TopicKeyDeclarations } from "./topic-key";

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const high = { importance: "high" } as const;
const compressions = ["uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"];

const throttled = (value: string): string | undefined =>
  value === "*" || splitList(value).every((item) => /^\d+:\d+$/.test(item))
    ? undefined
    : `"${value}" is neither * nor partition:broker,…`;

/** Keys of a topic, with the broker keys that set their defaults. Source: LogConfig and ServerTopicConfigSynonyms. */
export const topicRows = {
  "cleanup.policy": {
    type: "list",
    default: [DEFAULT_CLEANUP_POLICY],
    documentation:
      "The retention policy: delete removes old segments by age and size, compact keeps the latest record for each key, and an empty list keeps everything.",
    values: ["compact", "delete"],
    mirror: "always",
    brokerKeys: {
      "log.cleanup.policy": { documentation: "Default cleanup.policy: delete, compact, both, or empty." },
    },
  },
  "compression.type": {
    type: "string",
    default: "producer",
    documentation: "Compression codec with which batches are stored; producer keeps the codec that the producer used.",
    values: compressions,
    mirror: "inherited",
    brokerKeys: {
      "compression.type": {
        documentation: "Default compression.type: the codec with which batches are stored.",
        ...high,
      },
    },
  },
  "compression.gzip.level": {
    type: "int",
    default: -1,
    documentation: "The gzip compression level when the broker compresses: 1 to 9, or -1 for the library's default.",
    check: (value) => (value === "-1" || /^[1-9]$/.test(value) ? undefined : `${value} is not 1 to 9 nor -1`),
    mirror: "own",
    brokerKeys: {
      "compression.gzip.level": {
        documentation: "Default gzip compression level when the broker compresses: 1 to 9, or -1.",
      },
    },
  },
  "compression.lz4.level": {
    type: "int",
    default: 9,
    documentation: "The lz4 compression level when the broker compresses; 9 selects the fast compressor.",
    min: 1,
    max: 17,
    mirror: "own",
    brokerKeys: {
      "compression.lz4.level": {
        documentation: "Default lz4 compression level when the broker compresses; 9 selects the fast compressor.",
      },
    },
  },
  "compression.zstd.level": {
    type: "int",
    default: 3,
    documentation: "The zstd compression level when the broker compresses.",
    min: -131_072,
    max: 22,
    mirror: "own",
    brokerKeys: {
      "compression.zstd.level": { documentation: "Default zstd compression level when the broker compresses." },
    },
  },
  "delete.retention.ms": {
    type: "long",
    default: 86_400_000,
    documentation:
      "How long a compacted topic retains tombstones, so that a consumer that reads from the beginning still sees them.",
    min: 0,
    mirror: "inherited",
    brokerKeys: {
      "log.cleaner.delete.retention.ms": {
        documentation: "Default retention time for tombstones in compacted topics.",
      },
    },
  },
  "file.delete.delay.ms": {
    type: "long",
    default: 60_000,
    documentation: "Delay before the files of a deleted segment are removed.",
    min: 0,
    mirror: "own",
    brokerKeys: {
      "log.segment.delete.delay.ms": {
        documentation: "Default delay before the files of a deleted segment are removed.",
        ...high,
      },
    },
  },
  "flush.messages": {
    type: "long",
    default: LONG_MAX,
    documentation:
      "Number of records after which the log is flushed to disk. Replication usually makes this unnecessary.",
    min: 1,
    mirror: "own-or-lower",
    brokerKeys: {
      "log.flush.interval.messages": {
        documentation: "Default number of records after which a log is flushed to disk.",
        ...high,
      },
    },
  },
  "flush.ms": {
    type: "long",
    default: LONG_MAX,
    documentation: "Time after which written records are flushed to disk.",
    min: 0,
    mirror: "own-or-lower",
    brokerKeys: {
      "log.flush.interval.ms": {
        documentation: "Default time after which written records are flushed to disk.",
        ...high,
      },
      "log.flush.scheduler.interval.ms": {
        documentation: "How often to check for logs that must be flushed to disk.",
        min: undefined,
        mode: "read-only",
        ...high,
      },
    },
  },
  "follower.replication.throttled.replicas": {
    type: "list",
    default: [],
    documentation: "Replicas whose replication is throttled on the follower: partition:broker pairs, or *.",
    check: throttled,
    mirror: "never",
  },
  "index.interval.bytes": {
    type: "int",
    default: 4096,
    documentation: "Number of bytes between two entries of the offset index.",
    min: 0,
    mirror: "own",
    brokerKeys: {
      "log.index.interval.bytes": { documentation: "Default number of bytes between two entries of the offset index." },
    },
  },
  "leader.replication.throttled.replicas": {
    type: "list",
    default: [],
    documentation: "Replicas whose replication is throttled on the leader: partition:broker pairs, or *.",
    check: throttled,
    mirror: "never",
  },
  "max.compaction.lag.ms": {
    type: "long",
    default: LONG_MAX,
    documentation: "Maximum time that a record remains ineligible for compaction.",
    min: 1,
    mirror: "inherited",
    brokerKeys: {
      "log.cleaner.max.compaction.lag.ms": {
        documentation: "Default maximum time that a record remains ineligible for compaction.",
      },
    },
  },
  "max.decompressed.message.bytes": {
    type: "int",
    default: 2_147_483_639,
    documentation:
      "Maximum decompressed size of a record in a compressed batch. A larger record is rejected; " +
      "if it is already stored, it stops compaction and searches by timestamp.",
    min: 1,
    max: 2_147_483_639,
    mirror: "own-or-higher",
    brokerKeys: {
      "max.decompressed.message.bytes": {
        documentation: "Default maximum decompressed size of a record in a compressed batch.",
      },
    },
  },
  "max.message.bytes": {
    type: "int",
    default: 1_048_588,
    documentation: "Maximum size of a record batch that the topic accepts, after compression.",
    min: 0,
    mirror: "inherited-or-higher",
    brokerKeys: {
      "message.max.bytes": { documentation: "Default maximum size of a record batch, after compression.", ...high },
    },
  },
  "message.timestamp.after.max.ms": {
    type: "long",
    default: 3_600_000,
    documentation: "How far ahead of the broker's clock a record's timestamp may be.",
    min: 0,
    mirror: "own-or-higher",
    brokerKeys: {
      "log.message.timestamp.after.max.ms": {
        documentation: "Default limit on how far a record's timestamp may be ahead of the broker's clock.",
      },
    },
  },
  "message.timestamp.before.max.ms": {
    type: "long",
    default: LONG_MAX,
    documentation: "How far behind the broker's clock a record's timestamp may be.",
    min: 0,
    mirror: "own-or-higher",
    brokerKeys: {
      "log.message.timestamp.before.max.ms": {
        documentation: "Default limit on how far a record's timestamp may be behind the broker's clock.",
      },
    },
  },
  "message.timestamp.type": {
    type: "string",
    default: "CreateTime",
    documentation: "Whether a record's timestamp is set by the producer (CreateTime) or by the broker (LogAppendTime).",
    values: ["CreateTime", "LogAppendTime"],
    mirror: "inherited",
    brokerKeys: {
      "log.message.timestamp.type": { documentation: "Default of message.timestamp.type." },
    },
  },
  "min.cleanable.dirty.ratio": {
    type: "double",
    default: 0.5,
    documentation: "Minimum dirty ratio at which the log is eligible for compaction.",
    min: 0,
    max: 1,
    mirror: "own",
    brokerKeys: {
      "log.cleaner.min.cleanable.ratio": {
        documentation: "Default minimum dirty ratio at which a log is eligible for compaction.",
      },
    },
  },
  "min.compaction.lag.ms": {
    type: "long",
    default: 0,
    documentation: "Minimum time that a record remains uncompacted.",
    min: 0,
    mirror: "inherited",
    brokerKeys: {
      "log.cleaner.min.compaction.lag.ms": { documentation: "Default minimum time that a record remains uncompacted." },
    },
  },
  "min.insync.replicas": {
    type: "int",
    default: 1,
    documentation:
      "Minimum number of in-sync replicas for a write with acks=all; with fewer, the write is rejected. " +
      "If it is not set anywhere, the minimum is 2 for partitions with three or more replicas.",
    min: 1,
    mirror: "own-or-higher",
    brokerKeys: {
      "min.insync.replicas": {
        documentation:
          "Default minimum number of in-sync replicas for a write with acks=all. " +
          "If it is not set, the minimum is 2 for partitions with three or more replicas.",
        ...high,
      },
    },
  },
  preallocate: {
    type: "boolean",
    default: false,
    documentation: "Whether the file of a new segment is preallocated.",
    inert: "files grow as they are written",
    mirror: "own",
    brokerKeys: {
      "log.preallocate": { documentation: "Whether, by default, the file of a new segment is preallocated." },
    },
  },
  "retention.bytes": {
    type: "long",
    default: -1,
    documentation: "Size of a partition above which its oldest segments are deleted; -1 for no limit.",
    min: -1,
    mirror: "always",
    brokerKeys: {
      "log.retention.bytes": {
        documentation: "Default size of a partition above which its oldest segments are deleted; -1 for no limit.",
        ...high,
      },
    },
  },
  "retention.ms": {
    type: "long",
    default: 604_800_000,
    documentation:
      "Retention time: a segment is deleted when its largest timestamp is older than this; -1 for no limit.",
    min: -1,
    mirror: "always",
    brokerKeys: {
      "log.retention.ms": {
        documentation:
          "Default retention time; takes precedence over log.retention.minutes and log.retention.hours; -1 for no limit.",
        ...high,
      },
      "log.retention.minutes": {
        documentation: "Default retention time; takes precedence over log.retention.hours.",
        type: "int",
        scale: MINUTE_MS,
        mode: "read-only",
        ...high,
      },
      "log.retention.hours": {
        documentation: "Default retention time, after which segments are deleted.",
        type: "int",
        scale: HOUR_MS,
        mode: "read-only",
        ...high,
      },
    },
  },
  "segment.bytes": {
    type: "int",
    default: 1_073_741_824,
    documentation: "Size at which the log rolls to a new segment.",
    min: SEGMENT_BYTES_MIN,
    mirror: "own",
    brokerKeys: {
      "log.segment.bytes": { documentation: "Default size at which a segment is rolled.", ...high },
    },
  },
  "internal.segment.bytes": {
    type: "int",
    documentation: "Overrides segment.bytes, for tests that need small segments.",
    min: SEGMENT_BYTES_MIN,
    onlyWhenSet: true,
    mirror: "own",
  },
  "segment.index.bytes": {
    type: "int",
    default: 10_485_760,
    documentation: "Maximum size of a segment's index files.",
    min: 4,
    mirror: "own",
    brokerKeys: {
      "log.index.size.max.bytes": { documentation: "Default maximum size of a segment's index files." },
    },
  },
  "segment.jitter.ms": {
    type: "long",
    default: 0,
    documentation: "Maximum random jitter subtracted from segment.ms, so that segments do not all roll at once.",
    min: 0,
    mirror: "own",
    brokerKeys: {
      "log.roll.jitter.ms": {
        documentation:
          "Default maximum jitter subtracted from the segment roll time; takes precedence over log.roll.jitter.hours.",
        ...high,
      },
      "log.roll.jitter.hours": {
        documentation: "Default maximum jitter subtracted from the segment roll time.",
        type: "int",
        scale: HOUR_MS,
        mode: "read-only",
        ...high,
      },
    },
  },
  "segment.ms": {
    type: "long",
    default: 604_800_000,
    documentation: "Age at which a segment is rolled even if it is not full.",
    min: 1,
    mirror: "own",
    brokerKeys: {
      "log.roll.ms": {
        documentation: "Default age at which a segment is rolled; takes precedence over log.roll.hours.",
        ...high,
      },
      "log.roll.hours": {
        documentation: "Default age at which a segment is rolled.",
        type: "int",
        scale: HOUR_MS,
        mode: "read-only",
        ...high,
      },
    },
  },
  "unclean.leader.election.enable": {
    type: "boolean",
    default: false,
    documentation:
      "Whether a replica outside the ISR may be elected leader when no in-sync replica is available, which can lose records.",
    mirror: "own-or-false",
    brokerKeys: {
      "unclean.leader.election.enable": {
        documentation:
          "Whether, by default, a replica outside the ISR may be elected leader when no in-sync replica is available.",
        ...high,
      },
    },
  },
} as const satisfies TopicKeyDeclarations;
