// The keys that all three connectors share. Source: the configuration references of Confluent's S3 and HDFS sinks.
import type { ConfigOf } from "@moldau/connect";
import { logicalTypesKey, unavailableValueKeys } from "@moldau/connectors-kit";

const FORMATS = ["JsonFormat", "AvroFormat", "ParquetFormat", "ByteArrayFormat", "StringFormat"] as const;
const PARTITIONERS = [
  "DefaultPartitioner",
  "FieldPartitioner",
  "TimeBasedPartitioner",
  "DailyPartitioner",
  "HourlyPartitioner",
] as const;

export type FormatName = (typeof FORMATS)[number];
export type PartitionerName = (typeof PARTITIONERS)[number];

/** Removes Confluent's package from a class name, because each of its connectors has these classes in a package of its own. */
export function simpleName(className: string): string {
  return className.replace(/^io\.confluent\..*\./, "");
}

function oneOfClasses(names: readonly string[]): (className: string) => string | undefined {
  return (className) =>
    names.includes(simpleName(className)) ? undefined : `The class must be one of ${names.join(", ")}.`;
}

function checkFolder(path: string): string | undefined {
  const isUnsafe = /[\p{Cc}\\]/u.test(path) || path.split("/").some((name) => name === "." || name === "..");
  return isUnsafe ? 'A folder cannot contain a backslash or a control character, or be named "." or "..".' : undefined;
}

export const formatClass = {
  type: "class",
  check: oneOfClasses(FORMATS),
  importance: "high",
  group: "Format",
  documentation: `The format of the files: ${FORMATS.map((name) => `\`${name}\``).join(", ")}. Confluent's full class names are accepted.`,
} as const;

const sidecarFormat = { ...formatClass, default: "AvroFormat", importance: "low" } as const;

const formatKeys = {
  "format.class": { ...formatClass, required: true },
  "format.compression.type": {
    type: "string",
    values: ["none", "gzip"],
    default: "none",
    aliases: ["s3.compression.type"],
    group: "Format",
    documentation: "The compression of JSON, byte array and string files.",
  },
  "format.compression.level": {
    type: "int",
    default: -1,
    min: -1,
    max: 9,
    aliases: ["s3.compression.level"],
    importance: "low",
    group: "Format",
    documentation: "The level of gzip, or -1 for its default.",
  },
  "json.decimal.format": {
    type: "string",
    values: ["BASE64", "NUMERIC"],
    importance: "low",
    group: "Format",
    documentation:
      "Selects Confluent's JSON, in which decimals have this form, and dates and times are numbers. `logical.types=convert` takes precedence.",
  },
  "logical.types": { ...logicalTypesKey["logical.types"], group: "Format" },
  "raw.encodings.enabled": {
    type: "boolean",
    default: false,
    importance: "low",
    group: "Format",
    documentation:
      "Without `logical.types`, new Avro and Parquet folders are not converted either. A converted folder stays converted.",
  },
  "variable.decimal.scale": {
    type: "int",
    default: 20,
    min: -1,
    max: 38,
    importance: "low",
    group: "Format",
    documentation:
      "In Avro and Parquet, how many of 38 digits follow the point in a decimal that declares no scale, such as PostgreSQL's `numeric`. With -1, it is text.",
  },
  "avro.codec": {
    type: "string",
    values: ["null", "deflate", "snappy", "zstandard"],
    default: "null",
    group: "Format",
    documentation: "The compression of Avro files.",
  },
  "connect.meta.data": {
    type: "boolean",
    default: true,
    importance: "low",
    group: "Format",
    documentation: "Whether Avro schemas have properties such as `connect.name`.",
  },
  "enhanced.avro.schema.support": {
    type: "boolean",
    default: true,
    importance: "low",
    group: "Format",
    documentation: "Whether Avro enums stay enums.",
  },
  "parquet.codec": {
    type: "string",
    values: ["none", "snappy", "gzip", "brotli", "zstd"],
    default: "snappy",
    group: "Format",
    documentation: "The compression of Parquet files.",
  },
  "format.bytearray.extension": {
    type: "string",
    default: ".bin",
    check: (text: string) => (/^(\.[\w-]+)*$/.test(text) ? undefined : "The value must be an extension, such as .bin."),
    importance: "low",
    group: "Format",
    documentation: "The extension of the files of `ByteArrayFormat`.",
  },
  "format.bytearray.separator": {
    type: "string",
    default: "\\n",
    importance: "low",
    group: "Format",
    documentation: "What follows each record of `ByteArrayFormat`. Java's escape sequences are accepted.",
  },
  "schema.compatibility": {
    type: "string",
    values: ["NONE", "BACKWARD", "FORWARD", "FULL"],
    default: "NONE",
    group: "Format",
    documentation:
      "Which records are projected to the schema of the open file: older versions (`BACKWARD`, `FULL`), newer versions (`FORWARD`) or none.",
  },
  "behavior.on.null.values": {
    type: "string",
    values: ["fail", "ignore", "write"],
    default: "fail",
    group: "Format",
    documentation: "A tombstone is a bad record (`fail`), is skipped (`ignore`), or its key is stored (`write`).",
  },
  ...unavailableValueKeys,
  "tombstone.encoded.partition": {
    type: "string",
    default: "tombstone",
    check: checkFolder,
    importance: "low",
    group: "Format",
    documentation: "The folder of tombstones within the topic's folder.",
  },
  "store.kafka.keys": {
    type: "boolean",
    default: false,
    group: "Format",
    documentation: "Whether each file has a `.keys` file with the keys of its records, in the same order.",
  },
  "keys.format.class": { ...sidecarFormat, documentation: "The format of `.keys` files." },
  "store.kafka.headers": {
    type: "boolean",
    default: false,
    group: "Format",
    documentation: "Whether each file has a `.headers` file with the headers of its records, in the same order.",
  },
  "headers.format.class": { ...sidecarFormat, documentation: "The format of `.headers` files." },
} as const;

const layoutKeys = {
  "topics.dir": {
    type: "string",
    default: "topics",
    check: checkFolder,
    group: "Layout",
    documentation: "The folder that contains a folder for each topic.",
  },
  "partitioner.class": {
    type: "class",
    default: "DefaultPartitioner",
    check: oneOfClasses(PARTITIONERS),
    importance: "high",
    group: "Layout",
    documentation: `Chooses the folder of a record: ${PARTITIONERS.map((name) => `\`${name}\``).join(", ")}.`,
  },
  "partition.field.name": {
    type: "list",
    default: [],
    group: "Layout",
    documentation: "The fields of `FieldPartitioner`. A dot selects a nested field.",
  },
  "path.format": {
    type: "string",
    group: "Layout",
    documentation: "The folders of `TimeBasedPartitioner` as a Joda-Time pattern, such as `'year'=YYYY/'month'=MM`.",
  },
  "partition.duration.ms": {
    type: "long",
    default: -1,
    group: "Layout",
    documentation: "`TimeBasedPartitioner` rounds the local time down to a multiple of this duration.",
  },
  timezone: {
    type: "string",
    default: "UTC",
    group: "Layout",
    documentation: "The time zone of the folders and of `rotate.schedule.interval.ms`.",
  },
  locale: {
    type: "string",
    default: "en",
    importance: "low",
    group: "Layout",
    documentation: "The language of the names of months and days in `path.format`. Only English has names.",
  },
  "timestamp.extractor": {
    type: "string",
    values: ["Wallclock", "Record", "RecordField"],
    default: "Wallclock",
    group: "Layout",
    documentation: "The time of a record: when it is processed, its Kafka timestamp, or `timestamp.field`.",
  },
  "timestamp.field": {
    type: "string",
    default: "timestamp",
    group: "Layout",
    documentation: "A field with milliseconds since the epoch, a timestamp, a date, or ISO 8601 text.",
  },
  "file.delim": {
    type: "string",
    default: "+",
    check: (text: string) => (/^[+_.#~=@,-]+$/.test(text) ? undefined : "The value must consist of + _ . # ~ = @ , -."),
    importance: "low",
    group: "Layout",
    documentation: "What separates topic, partition and offset in the name of a file.",
  },
  "filename.offset.zero.pad.width": {
    type: "int",
    default: 10,
    min: 0,
    max: 20,
    importance: "low",
    group: "Layout",
    documentation: "The number of digits of an offset in the name of a file.",
  },
} as const;

const rotationKeys = {
  "flush.size": {
    type: "int",
    default: 100_000,
    min: 1,
    importance: "high",
    group: "Rotation",
    documentation: "The files of a topic partition are written when they hold this many records together.",
  },
  "rotate.interval.ms": {
    type: "long",
    default: -1,
    group: "Rotation",
    documentation: "Files are written when the times of their records span this long, or when they are this old.",
  },
  "rotate.schedule.interval.ms": {
    type: "long",
    default: -1,
    group: "Rotation",
    documentation: "Files are written at each multiple of this interval after midnight.",
  },
  "rotate.idle.ms": {
    type: "long",
    default: 600_000,
    group: "Rotation",
    documentation: "Files are written when their topic partition has had no record for this long. -1 turns it off.",
  },
  "buffer.bytes.max": {
    type: "long",
    default: 64 << 20,
    min: 1 << 16,
    max: 1 << 30,
    group: "Rotation",
    documentation: "The memory for all open files of a task. Above it, the largest topic partitions are written early.",
  },
} as const;

export const sinkKeys = { ...formatKeys, ...layoutKeys, ...rotationKeys } as const;

export type SinkConfig = ConfigOf<typeof sinkKeys>;

export const ignoredSinkKeys = [
  "storage.class",
  "schema.generator.class",
  "schemas.cache.config",
  "schema.cache.size",
  "retry.backoff.ms",
  "shutdown.timeout.ms",
  "report.null.values.to.dlq",
  "allow.optional.map.keys",
];

export const unsupportedSinkKeys = { "directory.delim": ["/"], "rotate.file.on.partition.change": ["true"] };
