// The three connectors differ in their store and in little else. Their code is loaded when one is validated or started.
import { type Context, defineSink, type SinkContext, type TopicPartition } from "@moldau/connect";
import { formatClass, ignoredSinkKeys, type SinkConfig, sinkKeys, unsupportedSinkKeys } from "./config";
import type { Target } from "./stores/file-store";
import {
  type DirectoryConfig,
  directoryKeys,
  type HdfsConfig,
  hdfsKeys,
  type S3Config,
  s3Keys,
} from "./stores/store-keys";

function methodsOf<C extends SinkConfig>(open: (context: Context<C>) => Promise<Target>) {
  const load = () => import("./lifecycle.js");
  return {
    storesOffsets: { target: "topics.dir" },
    validate: async (context: Context<C>) => (await load()).validate(context, await open(context)),
    start: async (context: SinkContext<C>) => (await load()).start(context, await open(context)),
    alterOffsets: async (context: Context<C>, partitions?: readonly TopicPartition[]) =>
      (await load()).forgetOffsets(context, await open(context), partitions),
  };
}

export const s3Sink = defineSink({
  name: "io.confluent.connect.s3.S3SinkConnector",
  documentation: "Writes records to an S3 bucket as JSON lines, Avro or Parquet, exactly once.",
  config: { ...s3Keys, ...sinkKeys },
  ignoredKeys: [
    ...ignoredSinkKeys,
    "s3.part.retries",
    "s3.retry.backoff.ms",
    "s3.http.send.expect.continue",
    "s3.elastic.buffer.*",
    "s3.wan.mode",
    "s3.send.digest",
    "s3.object.behavior.on.tagging.error",
    "enable.conditional.writes",
    "max.files.scan.limit",
  ],
  unsupportedKeys: {
    ...unsupportedSinkKeys,
    "s3.sse.customer.key": [],
    "s3.object.tagging": ["false"],
    "s3.object.tagging.key.value.pairs": [],
    "s3.schema.partition.affix.type": ["NONE"],
  },
  ...methodsOf(async (context: Context<S3Config & SinkConfig>) => (await import("./stores/s3.js")).openS3(context)),
});

export const hdfsSink = defineSink({
  name: "io.confluent.connect.hdfs.HdfsSinkConnector",
  aliases: ["io.confluent.connect.hdfs3.Hdfs3SinkConnector"],
  documentation: "Writes records to HDFS through WebHDFS as JSON lines, Avro or Parquet, exactly once.",
  config: { ...hdfsKeys, ...sinkKeys, "format.class": { ...formatClass, default: "AvroFormat" } },
  ignoredKeys: [...ignoredSinkKeys, "logs.dir", "hadoop.conf.dir", "hadoop.home", "confluent.*", "hive.*"],
  unsupportedKeys: {
    "hive.integration": ["false"],
    "hdfs.authentication.kerberos": ["false"],
    "topic.capture.groups.regex": [],
    ...unsupportedSinkKeys,
  },
  ...methodsOf(async (context: Context<HdfsConfig & SinkConfig>) =>
    (await import("./stores/webhdfs.js")).openHdfs(context),
  ),
});

export const directorySink = defineSink({
  name: "io.moldau.connect.DirectorySinkConnector",
  documentation: "Writes records to a directory as JSON lines, Avro or Parquet, exactly once.",
  config: { ...directoryKeys, ...sinkKeys },
  ignoredKeys: ignoredSinkKeys,
  unsupportedKeys: unsupportedSinkKeys,
  ...methodsOf(async (context: Context<DirectoryConfig & SinkConfig>) =>
    (await import("./stores/directory.js")).openDirectory(context),
  ),
});
