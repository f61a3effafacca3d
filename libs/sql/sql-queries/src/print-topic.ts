// PRINT: the records of a topic as lines of text, in the format that each key and value appears to have.
import type { IncomingRecord } from "@moldau/client";
import { jsonWriter } from "@moldau/row-formats";
import { formatTimestamp, Types, ValueError } from "@moldau/rows";
import { nearest, type Source, SqlError, type StatementOf } from "@moldau/sql";
import { inferSource, type Session, sourceCodec } from "@moldau/sql-engine";
import type { PreparedQuery, Services } from "./prepared-query";

interface Shown {
  readonly format: string;
  readonly text: string;
}

const PARTS = [
  ["key", "Key"],
  ["value", "Value"],
] as const;

/** The topic that the statement means, among those that the caller may describe. */
export async function printedTopic({ topic }: StatementOf<"print">, { ports }: Session): Promise<string> {
  if (await ports.topics.describe(topic.text)) return topic.text;
  throw new SqlError(`Topic ${topic.text} does not exist.`, topic.at, nearest(topic.text, await ports.topics.list()));
}

export function preparePrint(statement: StatementOf<"print">, session: Session, { reader }: Services): PreparedQuery {
  const { topic, fromBeginning, interval = 1 } = statement;
  return {
    kind: "push",
    idPrefix: "PRINT",
    columns: [{ name: "LINE", type: Types.STRING }],
    hasFinalMessage: false,
    async execute(run) {
      const spans = await reader.spansOf(topic.text, { start: fromBeginning ? "earliest" : "latest" });
      const withSchema = schemaReader(topic.text, session);
      const formats = { key: "", value: "" };
      let count = 0;
      await reader.follow(spans, run, async (record) => {
        if (count++ % interval !== 0) return;
        const lines: string[] = [];
        const texts = { key: "<null>", value: "<null>" };
        for (const [part, label] of PARTS) {
          const bytes = record[part];
          if (bytes === null) continue;
          const { format, text } = (await withSchema(record, part)) ?? guess(bytes);
          if (format !== formats[part]) lines.push(`${label} format: ${format}`);
          formats[part] = format;
          texts[part] = text;
        }
        const time = `${formatTimestamp(record.timestampMs).replaceAll("-", "/").replace("T", " ")} Z`;
        lines.push(`rowtime: ${time}, key: ${texts.key}, value: ${texts.value}, partition: ${record.partition}`);
        run.emit([lines.join("\n")]);
      });
    },
  };
}

/** Decodes a key or a value that begins with a schema id. The result is undefined for any other. */
function schemaReader(topic: string, { ports }: Session) {
  const readerOf = (source: Source | undefined, role: "key" | "value") => {
    const format = source?.[`${role}Format`].name;
    if (source === undefined || !["AVRO", "PROTOBUF", "JSON_SR"].includes(format!)) return undefined;
    const indexes = source.columns.flatMap((column, index) => (column.role === role ? [index] : []));
    const write = jsonWriter(Types.struct(indexes.map((index) => source.columns[index]!)), { isoTimes: true });
    // A time that has lost digits is more useful here than the raw bytes.
    const codec = sourceCodec(
      { ...source, [`${role}Format`]: { ...source[`${role}Format`], rejectsMicros: false } },
      ports.registry,
    );
    return async (record: IncomingRecord): Promise<Shown> => {
      const { row } = await codec.read({ ...record, [role === "key" ? "value" : "key"]: null });
      return { format: format!, text: write(indexes.map((index) => row[index]!)) };
    };
  };
  const load = async () => {
    // A topic that SQL cannot read can still be printed.
    const source = await inferSource(topic, ports, { keepsCase: true }).catch(() => undefined);
    return { key: readerOf(source, "key"), value: readerOf(source, "value") };
  };
  let readers: ReturnType<typeof load> | undefined;
  return async (record: IncomingRecord, part: "key" | "value"): Promise<Shown | undefined> => {
    // The registry's framing is a zero byte and a schema id of four bytes.
    if (record[part]![0] !== 0 || record[part]!.length < 5) return undefined;
    try {
      return await (await (readers ??= load()))[part]?.(record);
    } catch (error) {
      if (error instanceof ValueError) return undefined;
      throw error;
    }
  };
}

/** Shows bytes without a schema as text if they have no control characters, and otherwise as a number or in hexadecimal. */
function guess(bytes: Uint8Array): Shown {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const text = buffer.toString();
  if (!/(?![\t\r\n])\p{Cc}|\ufffd/u.test(text)) {
    if (/^\s*[[{]/.test(text) && isJson(text)) return { format: "JSON", text: text.replace(/\s*[\r\n]\s*/g, " ") };
    return { format: "KAFKA_STRING", text: text.replaceAll("\r", "\\r").replaceAll("\n", "\\n") };
  }
  if (buffer.length === 4) return { format: "KAFKA_INT", text: `${buffer.readInt32BE()}` };
  if (buffer.length === 8) return { format: "KAFKA_BIGINT", text: `${buffer.readBigInt64BE()}` };
  return { format: "BYTES", text: `0x${buffer.toString("hex")}` };
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
