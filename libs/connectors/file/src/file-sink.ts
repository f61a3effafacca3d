import { open, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { ConfigError, defineSink, formatJson, RetriableError, type SinkRecord } from "@moldau/connect";
import { logicalTypesKey, unavailableValueKeys, withJsonTypes, withoutPlaceholders } from "@moldau/connectors-kit";

export const fileSink = defineSink({
  name: "org.apache.kafka.connect.file.FileStreamSinkConnector",
  documentation: "Appends each record's value to a text file, as one line.",
  config: {
    file: {
      type: "string",
      importance: "high",
      documentation:
        "The file to append to. It must be in a folder of the worker's `connector.allowed.paths`. Without it, lines go to the worker's log.",
    },
    ...logicalTypesKey,
    ...unavailableValueKeys,
  },

  async validate({ config: { file }, access }) {
    if (!file) return;
    const folder = await stat(dirname(await access.path(file))).catch(() => undefined);
    if (!folder?.isDirectory())
      throw new ConfigError(`The folder of ${file} does not exist. Create it.`, { key: "file" });
  },

  async start({ config, access, log, taskCount, isReplay }) {
    const whole = withoutPlaceholders({ config, log });
    const typed = withJsonTypes(config);
    const complete = (record: SinkRecord) => typed(whole(record));
    if (!config.file) return { put: (records) => records.map(complete).forEach((record) => log.info(lineOf(record))) };
    const file = await open(await access.path(config.file), "a");
    return {
      async put(records) {
        const bytes = Buffer.from(records.map((record) => `${lineOf(complete(record))}\n`).join(""));
        const { size } = await file.stat();
        try {
          // One system call appends the batch, so that the lines of several tasks do not mix.
          const { bytesWritten } = await file.write(bytes);
          if (bytesWritten < bytes.length) throw new Error("the disk is full");
          await file.datasync();
        } catch (cause) {
          // The batch will be retried, so its partial write is removed. That is unsafe if other tasks may have appended lines
          // meanwhile.
          if (taskCount === 1 && !isReplay) await file.truncate(size).catch(() => undefined);
          throw new RetriableError(`${config.file} cannot be written: ${(cause as Error).message}.`, { cause });
        }
      },
      close: () => file.close(),
    };
  },
});

function lineOf({ value, valueSchema }: SinkRecord): string {
  return typeof value === "string" ? value : formatJson(value, valueSchema);
}
