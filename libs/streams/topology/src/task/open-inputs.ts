import { StreamsError } from "../errors";
import type { TaskOptions } from "../ports";
import type { Lanes } from "../time/lanes";
import { type Doubted, jumpMsMaxOf, SourceTime } from "../time/source-time";
import { onlyFillsTables } from "../time/time-plan";
import { InputPartition } from "./input-partition";
import { InputQueue } from "./input-queue";
import { Inputs } from "./inputs";
import { decodePositionMetadata, readingOf, readingsIn } from "./position-metadata";
import type { TaskScope } from "./task-scope";

/** The default of `TaskOptions.mergedBytesMax`. */
const MERGED_BYTES_MAX = 4 * 1024 * 1024;

export interface InputTemplate {
  /** Whether one task runs the whole topology, and so writes the repartition topics that it reads. */
  readonly isSingleTask: boolean;
  /** Whether results depend on the order in which these tasks take their records. */
  readonly isTimed: boolean;
  /** The longest grace period of the topology; undefined if no window depends on these tasks. */
  readonly graceMsMax: number | undefined;
}

export interface OpenInputs {
  readonly lanes: readonly Inputs[];
  /** The input partitions by topic. A topic has one for each lane that reads it. */
  readonly readings: ReadonlyMap<string, readonly InputPartition[]>;
}

/** Creates the input partitions and queues of a task, at their committed positions. */
export function openInputs(
  task: TaskScope,
  { feeds }: Lanes,
  { isTimed, isSingleTask, graceMsMax }: InputTemplate,
  options: TaskOptions,
): OpenInputs {
  const { futureMsMax = Infinity, mergedBytesMax: bytesMax = MERGED_BYTES_MAX, idleMsMax } = options;
  const doubtsClocks = futureMsMax < Infinity && (isTimed || options.outputWriters !== undefined);
  const readings = new Map<string, InputPartition[]>();
  // A lane needs the partitions of the lanes that lead it, so those are created first.
  const lanes = feeds.toReversed().map((lane) => {
    const sources = lane.flatMap((feed) => feed.source.source!.formats.map((formats) => ({ ...feed, formats })));
    const partitions = sources.map(({ source: node, children, reading, formats }, index) => {
      const { isInternal } = formats.key.topic;
      const topic = task.topicName(formats.key.topic);
      const leading = readings.get(topic) ?? [];
      const source = {
        node,
        children,
        leader: leading.at(-1),
        isInternal,
        keys: task.codec(formats.key),
        values: task.codec(formats.value),
        // A source that only fills tables gets a negative rank, so that its records go first among equal timestamps.
        rank: onlyFillsTables(children) ? index - sources.length : index,
        jumpMsMax: jumpMsMaxOf({ futureMsMax, graceMsMax }),
        hasWrongClock: isInternal ? undefined : options.hasWrongClock,
        looksAhead: doubtsClocks && !isInternal && idleMsMax >= 0,
      };
      const committed = options.committed?.find((at) => at.topic === topic);
      const metadata = decodePositionMetadata(committed?.metadata ?? "");
      const offset = committed?.offset ?? 0;
      const saved = readingOf(metadata, offset, reading);
      const end = Math.max(offset, committed?.endOfCopy ?? Infinity);
      // The map has the next offset of each writer. The id -1 stands for an unknown writer.
      const offsets = new Map(
        committed?.isRecreated
          ? [[-1, offset]]
          : [...saved.offsets].map(([writer, next]) => [writer, Math.min(next, end)]),
      );
      if (leading.length === 0 && !committed?.isRecreated && readingsIn(metadata, offset) > reading + 1) {
        throw new StreamsError(
          `Task ${task.taskId} cannot continue, because the steps of an earlier topology have stopped at different offsets of ${topic}. ` +
            "Run that topology until its lag is 0, or reset the application.",
          {},
        );
      }
      const writers = committed && options.writers?.get(topic);
      // A task that no longer merges must still skip what it has processed after its committed offset.
      const isMerged = writers !== undefined || offsets.size > 1 || offsets.get(-1) !== offset;
      const merging = isMerged ? { isInternal, writers: writers ?? [], offsets, bytesMax } : undefined;
      const createQueue = (owner: InputPartition, writer: number) => new InputQueue(task, source, owner, writer);
      const onWrong = ({ record, timestampMs }: Doubted): void => {
        if (isTimed && leading.length === 0) task.reportAhead(node.label, record, timestampMs, time.timeMs);
      };
      const time = new SourceTime(
        saved.timeMs,
        saved.doubtedMs,
        doubtsClocks && task.usesWatermarks && !(isSingleTask && isInternal)
          ? { onWrong, waitMsMax: futureMsMax }
          : undefined,
      );
      const partition = new InputPartition(topic, createQueue, time, merging);
      partition.reachedMs = saved.reachedMs ?? -1;
      if (!node.source!.timestamp) partition.hasOwnTimestamps = false;
      readings.set(topic, [partition, ...leading]);
      return partition;
    });
    if (options.confirmsInputs && partitions.some(({ awaitsWriters }) => awaitsWriters)) {
      for (const partition of partitions) partition.confirmedOffset = 0;
    }
    return new Inputs(partitions, idleMsMax, task, isTimed ? options.lookUpEnds : undefined);
  });
  return { lanes: lanes.reverse(), readings };
}
