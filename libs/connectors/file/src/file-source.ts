import { type FileHandle, open, stat } from "node:fs/promises";
import {
  ConfigError,
  type ConfigOf,
  DataError,
  defineSource,
  Schemas,
  type SourceContext,
  type SourceItem,
} from "@moldau/connect";
import { type Line, LINE_BYTES_MAX, LineReader } from "./line-reader";

const POLL_MS = 250;
const PARTIAL_LINE_WARNING_POLLS = 20;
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
    let position = Number(context.offset({ filename: context.config.file })?.position ?? 0);
    for (let file = await openWhenPresent(context); file; file = await openWhenPresent(context)) {
      try {
        yield* follow(file, position, context);
      } finally {
        await file.close();
      }
      position = 0;
    }
  },
});

/** Undefined when the task stops. */
async function openWhenPresent(context: Context): Promise<FileHandle | undefined> {
  const { config, access, log, signal } = context;
  for (let attempt = 0; !signal.aborted; attempt++) {
    try {
      return await open(await access.path(config.file), "r");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      if (attempt === 0) log.warn(`${config.file} does not exist. The task waits for it.`);
      await context.sleep(POLL_MS);
    }
  }
  return undefined;
}

/** Returns when the task stops, or when the file has been truncated or replaced. */
async function* follow(file: FileHandle, position: number, context: Context): AsyncGenerator<SourceItem[]> {
  const { config, log, signal } = context;
  const sourcePartition = { filename: config.file };
  const reader = new LineReader(file, position);
  const itemOf = ({ end, text, bytes }: Line): SourceItem => {
    const sourceOffset = { position: end };
    if (text !== undefined) return { topic: config.topic, value: text, valueSchema, sourcePartition, sourceOffset };
    const problem = `is not valid text, or has more than ${LINE_BYTES_MAX} bytes. Save the file as UTF-8`;
    const error = new DataError(`The line of ${config.file} that ends at byte ${end} ${problem}.`);
    context.reject({ topic: config.topic, value: bytes }, error);
    return { sourcePartition, sourceOffset };
  };

  for (let idlePolls = 0, isReplaced = false; !signal.aborted;) {
    const lines = await reader.read();
    if (lines) {
      idlePolls = 0;
      yield* batchesOf(lines, config["batch.size"], itemOf);
      continue;
    }
    if (reader.hasPartialLine && (isReplaced || ++idlePolls === PARTIAL_LINE_WARNING_POLLS)) {
      log.warn(`The last line of ${config.file} has no line break, so it has not been read.`);
    }
    const opened = await file.stat({ bigint: true });
    if (isReplaced || opened.size < reader.position) {
      log.warn(`${config.file} was truncated or replaced. The task reads it from the start.`);
      yield [{ sourcePartition, sourceOffset: { position: 0 } }];
      return;
    }
    // After a rotation, the old file is read once more, for the lines that arrived meanwhile.
    const current = await stat(await context.access.path(config.file), { bigint: true }).catch(() => opened);
    isReplaced = current.ino !== opened.ino;
    await context.sleep(POLL_MS);
  }
}

/** A line that cannot be read starts a batch, so that the lines before it are written even if it fails the task. */
function* batchesOf(lines: Line[], sizeMax: number, itemOf: (line: Line) => SourceItem): Generator<SourceItem[]> {
  let batch: SourceItem[] = [];
  for (const line of lines) {
    if (batch.length === sizeMax || (line.text === undefined && batch.length > 0)) {
      yield batch;
      batch = [];
    }
    batch.push(itemOf(line));
  }
  if (batch.length > 0) yield batch;
}
