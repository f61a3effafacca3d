// What the three connectors do with an open store.
import type { Context, SinkContext, SinkTask, TopicPartition } from "@moldau/connect";
import { forEachLimited, withoutPlaceholders } from "@moldau/connectors-kit";
import type { Sink } from "./commit/partition-writer";
import { Rotation } from "./commit/rotation";
import type { SinkConfig } from "./config";
import { loadContents } from "./formats/contents";
import { FolderTypes } from "./formats/folder-types";
import { Layout } from "./layout/layout";
import { replayTask } from "./replay-task";
import { FileSinkTask } from "./sink-task";
import type { Target } from "./stores/file-store";

const DELETIONS_IN_FLIGHT_MAX = 8;

/** @throws ConfigError */
export async function sinkOf(
  {
    config,
    connectorName,
    log,
    endOffsetOf,
  }: Pick<SinkContext<SinkConfig>, "config" | "connectorName" | "log" | "endOffsetOf">,
  { store, namesLastOffset }: Target,
): Promise<Sink> {
  const layout = new Layout(config, { connectorName, namesLastOffset });
  const rotation = new Rotation(config, layout);
  const complete = withoutPlaceholders({ config, log });
  const convertsNewFolders = !config["raw.encodings.enabled"];
  const contents = await loadContents(config, new FolderTypes(store, layout, { convertsNewFolders }), log);
  return { config, connectorName, store, layout, rotation, complete, log, endOffsetOf, ...contents };
}

/** Reads a commit record that does not exist, which tests the connection, the credentials and the bucket. */
export async function validate(context: Context<SinkConfig>, target: Target): Promise<void> {
  try {
    const { layout } = await sinkOf(context, target);
    await target.store.getVersioned(`${layout.commitFolder}validation/0`);
  } finally {
    target.store.close();
  }
}

export async function start(context: SinkContext<SinkConfig>, target: Target): Promise<SinkTask> {
  const sink = await sinkOf(context, target);
  const options = { reject: context.reject.bind(context), nowMs: Date.now };
  return context.isReplay ? replayTask(sink, options) : new FileSinkTask(sink, options);
}

/** Deletes commit records, so that records before the old offsets are written again. */
export async function forgetOffsets(
  { config, connectorName }: Context<SinkConfig>,
  { store }: Target,
  partitions: readonly TopicPartition[] | undefined,
): Promise<void> {
  try {
    const layout = new Layout(config, { connectorName });
    const keys = partitions?.map((partition) => layout.commitKey(partition)) ?? [layout.commitFolder];
    await forEachLimited(keys, DELETIONS_IN_FLIGHT_MAX, (key) => store.deleteDocuments(key));
  } finally {
    store.close();
  }
}
