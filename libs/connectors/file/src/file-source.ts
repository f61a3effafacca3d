import { stat } from "node:fs/promises";
import {
  ConfigError,
  type ConfigOf,
  DataError,
  defineSource,
  type Position,
  reportIncident,
  Schemas,
  type SourceContext,
  type SourceItem,
} from "@moldau/connect";
import { incident } from "@moldau/problems";
import { FollowedFiles, type Step } from "./followed-files";
import { LINE_BYTES_MAX } from "./line-reader";

const POLL_MS = 250;
const valueSchema = Schemas.string();

const keys = {
  file: {
    type: "string",
    required: true,
    documentation: "The file to read. It must be in a folder of the worker's `connector.allowed.paths`.",
  },
  topic: { type: "string", required: true, documentation: "The topic to write to." },
  "batch.size": {
    type: "int",
    default: 2000,
    min: 1,
    importance: "low",
    documentation: "The most lines in one batch.",
  },
  "last.line.wait.ms": {
    type: "long",
    default: 30_000,
    min: 0,
    importance: "low",
    documentation:
      "A last line without a line break is read when the file has not changed for this long, and no program is known to have it open for writing.",
  },
  "rotate.wait.ms": {
    type: "long",
    default: 60_000,
    min: 0,
    importance: "low",
    documentation: "A rotated file is read until it has not grown for this long, and a newer file has lines.",
  },
} as const;

type Context = SourceContext<ConfigOf<typeof keys>>;

export const fileSource = defineSource({
  name: "org.apache.kafka.connect.file.FileStreamSourceConnector",
  documentation: "Follows a text file, and writes each line as a record.",
  config: keys,
  exactlyOnce: () => true,

  async validate({ config, access, log }) {
    const status = await stat(await access.path(config.file)).catch(() => undefined);
    if (status === undefined) log.warn(`${config.file} does not exist on this worker. The task will wait for it.`);
    else if (!status.isFile()) throw new ConfigError(`${config.file} is not a regular file.`, { key: "file" });
  },

  alterOffsets(_, offsets) {
    for (const { partition, offset } of offsets) {
      if (offset === null) continue;
      if (
        typeof partition.filename !== "string" ||
        !Number.isSafeInteger(offset.position) ||
        Number(offset.position) < 0
      ) {
        throw new ConfigError('The partition must be {"filename": FILE}, and the offset {"position": BYTES}.');
      }
    }
  },

  async *read(context) {
    const { config, log, signal } = context;
    const sourcePartition = { filename: config.file };
    const files = new FollowedFiles(context);
    try {
      // The folder may not be mounted yet, so the absence of the file says nothing about the offset.
      for (let attempt = 0; !(await exists(await context.access.path(config.file))); attempt++) {
        if (attempt === 0) log.warn(`${config.file} does not exist. The task waits for it.`);
        await context.sleep(POLL_MS);
        if (signal.aborted) return;
      }
      await files.resume(context.offset(sourcePartition) ?? {});
      while (!signal.aborted) {
        const steps = await files.next();
        if (steps) yield* batchesOf(steps, config["batch.size"], (step) => itemOf(step, sourcePartition, context));
        else await context.sleep(POLL_MS);
      }
    } finally {
      await files.close();
    }
  },
});

/** Opening the file reports any other error. */
function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    (error: NodeJS.ErrnoException) => error.code !== "ENOENT",
  );
}

function itemOf({ line, offset: sourceOffset }: Step, sourcePartition: Position, context: Context): SourceItem {
  const { topic, file } = context.config;
  if (line?.sent === "whole") return { sourcePartition, sourceOffset };
  if (line?.sent === "part") reportIncident(context.log, incident("split-line", { file, position: line.end }));
  if (line?.text !== undefined) return { topic, value: line.text, valueSchema, sourcePartition, sourceOffset };
  if (line) {
    const problem = `is not valid text, or has more than ${LINE_BYTES_MAX} bytes. Save the file as UTF-8 without a byte order mark, so that its earlier lines stay the same`;
    const error = new DataError(`The line of ${file} that ends at byte ${line.end} ${problem}.`);
    context.reject({ topic, value: line.bytes }, error);
  }
  return { sourcePartition, sourceOffset };
}

/** A line that cannot be read starts a batch, so that the lines before it are written even if it fails the task. */
function* batchesOf(steps: Step[], sizeMax: number, convert: (step: Step) => SourceItem): Generator<SourceItem[]> {
  let batch: SourceItem[] = [];
  for (const step of steps) {
    if (batch.length === sizeMax || (step.line?.text === undefined && batch.length > 0)) {
      yield batch;
      batch = [];
    }
    batch.push(convert(step));
  }
  if (batch.length > 0) yield batch;
}
