import type { Node } from "../graph/graph";
import type { TaskOptions } from "../ports";
import { onlyFillsTables } from "../time/time-plan";
import { InputPartition } from "./input-partition";
import { InputQueue } from "./input-queue";
import { Inputs } from "./inputs";
import { decodePositionMetadata, queueOffsetsOf } from "./position-metadata";
import type { TaskScope } from "./task-scope";

const MERGED_BYTES_MAX = 4 * 1024 * 1024;

export interface InputTemplate {
  readonly nodes: readonly Node[];
  /** Whether results depend on the order in which these tasks take their records. */
  readonly isTimed: boolean;
  /** The longest grace period of the topology; undefined if no window depends on these tasks. */
  readonly graceMsMax: number | undefined;
}

/** The inputs of a task at their committed positions. */
export function openInputs(
  task: TaskScope,
  { nodes, isTimed, graceMsMax }: InputTemplate,
  options: TaskOptions,
): Inputs {
  const { futureMsMax = Infinity, mergedBytesMax: bytesMax = MERGED_BYTES_MAX } = options;
  const sources = nodes.flatMap((node) => node.source?.formats.map((formats) => ({ node, formats })) ?? []);
  const partitions = sources.map(({ node, formats }, index) => {
    const { isInternal } = formats.key.topic;
    const topic = task.topicName(formats.key.topic);
    const source = {
      node,
      isInternal,
      hasWindows: graceMsMax !== undefined,
      keys: task.codec(formats.key),
      values: task.codec(formats.value),
      rank: onlyFillsTables(node) ? index - sources.length : index,
      jumpMsMax: isInternal || options.idleMsMax < 0 ? Infinity : futureMsMax + (graceMsMax ?? Infinity),
    };
    const committed = options.committed?.find((at) => at.topic === topic);
    const metadata = decodePositionMetadata(committed?.metadata ?? "");
    const offset = committed?.offset ?? 0;
    const offsets = isInternal && !committed?.isRecreated ? queueOffsetsOf(metadata, offset) : [offset];
    const writers = committed ? (options.writers?.get(topic) ?? 0) : 0;
    // A task that no longer merges must still skip what it has processed after its committed offset.
    const merging = writers > 0 || offsets.length > 1 ? { writers, offsets, bytesMax } : undefined;
    const createQueue = (partition: InputPartition, writer: number) => new InputQueue(task, source, partition, writer);
    return new InputPartition(topic, createQueue, metadata.partitionTimeMs, merging);
  });
  return new Inputs(partitions, options.idleMsMax, () => task.wake(), isTimed ? options.lookUpEnds : undefined);
}
