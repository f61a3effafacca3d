import type { ServerResponse } from "node:http";
import { KafkaError } from "@moldau/base";
import type { IncomingRecord, TopicDescription } from "@moldau/client";
import type { Failure, Range, RecordRow, SearchProgress } from "@moldau/console-api";
import { HttpError, validateInput } from "@moldau/services-kit";
import { partitionName } from "@moldau/inspect";
import { integerLike, nullish, stringEnum, Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { hasCode, httpErrorOf } from "../errors";
import { nonNegative, text } from "../input";
import type { Readers } from "../pages/page";
import { type Decoded, Decoder, searchedText, show } from "./formats";
import { Scan, type ScanOptions } from "./scan";

const SEARCHES_MAX = 4;
const ROWS_MAX = 500;
const PROGRESS_MS = 200;
/** The admin port closes responses after 30 s. The browser continues a longer search with another request. */
const RESPONSE_MS = 20_000;
const DECOMPRESSED_BYTES_MAX = 64 * 1024 * 1024;
const HEADERS_MAX = 100;
const TEXT_LENGTH_MAX = 1_000;
/** Characters. */
const lengthsMax = { row: 300, header: 2_000, detail: 256 * 1024 };

const searchInput = Type.Object({
  topic: text,
  text: nullish(text),
  order: stringEnum(["newest", "oldest"]),
  limit: integerLike({ minimum: 1, maximum: ROWS_MAX }),
  rest: Type.Optional(Type.Array(Type.Tuple([nonNegative, nonNegative, nonNegative]))),
});
/** Ignored when a search is continued. */
const startInput = Type.Object({
  partition: Type.Optional(nonNegative),
  offset: Type.Optional(nonNegative),
  timestampMs: Type.Optional(nonNegative),
});
const recordInput = Type.Object({
  topic: text,
  partition: nonNegative,
  offset: nonNegative,
  format: Type.Optional(stringEnum(["auto", "text", "hex"])),
});

/** Runs searches, a few at a time. A search stops when its connection closes. */
export class Searches {
  private running = 0;

  /** Responds with lines of `SearchProgress`. */
  async stream(ctx: UserContext, input: unknown, response: ServerResponse): Promise<void> {
    if (this.running >= SEARCHES_MAX)
      throw new HttpError(429, `${SEARCHES_MAX} searches are running in this process; try again when one has ended`);
    if (response.destroyed) return;
    this.running++;
    const ending = new AbortController();
    const late = setTimeout(() => ending.abort(), RESPONSE_MS);
    response.once("close", () => ending.abort());
    try {
      const { topic, text: searched, order, limit, rest } = validateInput(searchInput, input);
      const newestFirst = order === "newest";
      const rowOf = matcherOf(ctx, searched ?? "");
      const description = await ctx.topic(topic);
      const { ranges, offline } = rest
        ? remainingRanges(description, rest)
        : await initialRanges(ctx, description, input);
      const read = readerOf(ctx, topic, ending.signal);
      await report(new Scan({ ranges, limit, newestFirst, read, rowOf, signal: ending.signal }), response, {
        limit,
        offline,
      });
    } finally {
      clearTimeout(late);
      this.running--;
    }
  }
}

async function report(
  scan: Scan<RecordRow>,
  response: ServerResponse,
  { limit, offline }: { limit: number; offline: number[] },
): Promise<void> {
  const sizeOf = (ranges: Range[]) => ranges.reduce((sum, [, from, to]) => sum + to - from, 0);
  const write = (line: SearchProgress | Failure) => response.write(`${JSON.stringify(line)}\n`);
  const records: RecordRow[] = [];
  let left = sizeOf(scan.rest());
  const flush = () => {
    const rest = scan.rest();
    write({ records: records.splice(0), passed: left - sizeOf(rest), rest, offline });
    left = sizeOf(rest);
  };
  // The second header keeps nginx from collecting the lines.
  response.writeHead(200, { "content-type": "application/x-ndjson", "x-accel-buffering": "no" });
  const timer = setInterval(() => response.writableNeedDrain || flush(), PROGRESS_MS);
  try {
    for (let count = 0; count < limit; count++) {
      const row = await scan.next();
      if (row === undefined) break;
      records.push(row);
    }
    flush();
  } catch (error) {
    flush();
    write({ message: (httpErrorOf(error) ?? (error as Error)).message });
  } finally {
    clearInterval(timer);
    response.end();
  }
}

interface Ranges {
  ranges: Range[];
  offline: number[];
}

function remainingRanges(topic: TopicDescription, rest: readonly Range[]): Ranges {
  const ranges = rest.slice(0, topic.partitions.length);
  for (const [partition] of ranges) partitionOf(topic, partition);
  return { ranges, offline: [] };
}

function partitionOf({ partitions }: TopicDescription, partition: number): TopicDescription["partitions"][number] {
  const found = partitions[partition];
  if (found === undefined) throw new HttpError(400, `partition must be an integer from 0 to ${partitions.length - 1}`);
  return found;
}

async function initialRanges(ctx: UserContext, description: TopicDescription, input: unknown): Promise<Ranges> {
  const { partition: only, offset: first = 0, timestampMs } = validateInput(startInput, input);
  const { name: topic, partitions } = description;
  const wanted = only === undefined ? partitions : [partitionOf(description, only)];
  const led = wanted.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic, partition }));
  const [starts, ends] = await Promise.all([
    ctx.admin.listOffsets(led, timestampMs ?? "earliest"),
    ctx.admin.listOffsets(led, "latest"),
  ]);
  return {
    offline: wanted.filter(({ leader }) => leader < 0).map(({ partition }) => partition),
    ranges: led.flatMap((at): Range[] => {
      const start = starts.get(partitionName(at)) ?? -1;
      return start < 0 ? [] : [[at.partition, Math.max(start, first), ends.get(partitionName(at)) ?? 0]];
    }),
  };
}

/** If the user is throttled, it retries until `signal` is aborted. */
function readerOf({ admin }: UserContext, topic: string, signal?: AbortSignal): ScanOptions<RecordRow>["read"] {
  return async function read(position, bytesMax) {
    const at = { topic, ...position };
    try {
      return await admin.readRecords(at, { bytesMax, decompressedBytesMax: DECOMPRESSED_BYTES_MAX });
    } catch (error) {
      // The scan drops a window that was interrupted.
      if (signal?.aborted) return { records: [], nextOffset: at.offset };
      if (signal !== undefined && hasCode(error, KafkaError.THROTTLING_QUOTA_EXCEEDED)) return read(position, bytesMax);
      if (!hasCode(error, KafkaError.OFFSET_OUT_OF_RANGE)) throw error;
      // Retention has deleted them meanwhile.
      return { records: [], nextOffset: (await admin.listOffsets([at], "earliest")).get(partitionName(at)) ?? 0 };
    }
  };
}

function matcherOf({ registry }: UserContext, text: string): ScanOptions<RecordRow>["rowOf"] {
  if (text.length > TEXT_LENGTH_MAX) throw new HttpError(400, `search for at most ${TEXT_LENGTH_MAX} characters`);
  const wanted = text.toLowerCase();
  const isIn = (searched: string) => searched.toLowerCase().includes(wanted);
  const [keys, values] = [new Decoder(registry, "key"), new Decoder(registry, "value")];
  const match = (record: IncomingRecord, key?: Decoded, value?: Decoded): RecordRow | undefined => {
    const matches =
      isIn(searchedText(record.key, key)) ||
      isIn(searchedText(record.value, value)) ||
      record.headers.some((header) => isIn(`${header.name}=${searchedText(header.value)}`));
    if (!matches) return undefined;
    const { partition, offset, timestampMs } = record;
    const lengthMax = lengthsMax.row;
    return {
      partition,
      offset,
      timestampMs,
      key: show(record.key, { lengthMax, decoded: key }),
      value: show(record.value, { lengthMax, decoded: value }),
    };
  };
  return (record) => {
    const key = keys.decode(record);
    const value = values.decode(record);
    if (key !== undefined || value !== undefined)
      return Promise.all([key, value]).then((decoded) => match(record, ...decoded));
    const row = match(record);
    return row && Promise.resolve(row);
  };
}

export const recordReads: Readers<"record"> = {
  async record(input, ctx) {
    const { topic, partition, offset, format = "auto" } = validateInput(recordInput, input);
    partitionOf(await ctx.topic(topic), partition);
    const at = { partition, offset };
    const [record] = (await readerOf(ctx, topic)(at, 1)).records;
    if (record?.offset !== at.offset)
      throw new HttpError(
        404,
        `there is no record at offset ${at.offset}; retention or compaction may have removed it`,
      );
    const shown = async (part: "key" | "value") => {
      const decoded = format === "auto" ? await new Decoder(ctx.registry, part).decode(record) : undefined;
      return show(record[part], { lengthMax: lengthsMax.detail, format, decoded });
    };
    const lengthMax = lengthsMax.header;
    return {
      ...at,
      timestampMs: record.timestampMs,
      key: await shown("key"),
      value: await shown("value"),
      headers: record.headers
        .slice(0, HEADERS_MAX)
        .map(({ name, value }) => ({ name: name.slice(0, lengthMax), value: show(value, { lengthMax, format }) })),
      headerCount: record.headers.length,
    };
  },
};
