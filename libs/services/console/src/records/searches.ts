import type { ServerResponse } from "node:http";
import { KafkaError } from "@moldau/base";
import type { IncomingRecord } from "@moldau/client";
import type { Failure, Range, RecordRow, SearchProgress, SearchRequest } from "@moldau/console-api";
import { HttpError } from "@moldau/services-kit";
import { partitionName } from "@moldau/inspect";
import type { Visitor } from "../access/visitor";
import { hasCode, httpErrorOf } from "../errors";
import type { Given } from "../given";
import type { Readers } from "../pages/page";
import { type Decoded, Decoder, searchedText, show } from "./formats";
import { Scan, type ScanOptions } from "./scan";

const SEARCHES_MAX = 4;
const ROWS_MAX = 500;
const PROGRESS_MS = 200;
/** The admin port ends answers after 30 s. The browser continues a longer search with another request. */
const ANSWER_MS = 20_000;
const DECOMPRESSED_BYTES_MAX = 64 * 1024 * 1024;
const HEADERS_MAX = 100;
const TEXT_LENGTH_MAX = 1_000;
/** Characters. */
const lengthsMax = { row: 300, header: 2_000, detail: 256 * 1024 };

/** Runs searches, a few at a time. A search stops when its connection closes. */
export class Searches {
  private running = 0;

  /** Answers with lines of `SearchProgress`. */
  async stream(visitor: Visitor, given: Given<SearchRequest>, response: ServerResponse): Promise<void> {
    if (this.running >= SEARCHES_MAX)
      throw new HttpError(429, `${SEARCHES_MAX} searches are running in this process; try again when one has ended`);
    if (response.destroyed) return;
    this.running++;
    const ending = new AbortController();
    const late = setTimeout(() => ending.abort(), ANSWER_MS);
    response.once("close", () => ending.abort());
    try {
      const limit = given.whole("limit", { min: 1, max: ROWS_MAX });
      const newestFirst = given.oneOf("order", ["newest", "oldest"]) === "newest";
      const rowOf = matcherOf(visitor, given.text("text", ""));
      const { ranges, offline } = await rangesOf(visitor, given);
      const read = readerOf(visitor, given.text("topic"), ending.signal);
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

async function rangesOf(
  visitor: Visitor,
  given: Given<SearchRequest>,
): Promise<{ ranges: Range[]; offline: number[] }> {
  const { name: topic, partitions } = await visitor.topic(given.text("topic"));
  const existing = { max: partitions.length - 1 };
  if (given.has("rest")) {
    const rest = given.list<Range>("rest").slice(0, partitions.length);
    return { ranges: rest.map((range) => [range.whole(0, existing), range.whole(1), range.whole(2)]), offline: [] };
  }
  const wanted = given.has("partition") ? [partitions[given.whole("partition", existing)]!] : partitions;
  const led = wanted.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic, partition }));
  const first = given.whole("offset", { absent: 0 });
  const [starts, ends] = await Promise.all([
    visitor.admin.listOffsets(led, given.has("timestampMs") ? given.whole("timestampMs") : "earliest"),
    visitor.admin.listOffsets(led, "latest"),
  ]);
  return {
    offline: wanted.filter(({ leader }) => leader < 0).map(({ partition }) => partition),
    ranges: led.flatMap((at): Range[] => {
      const start = starts.get(partitionName(at)) ?? -1;
      return start < 0 ? [] : [[at.partition, Math.max(start, first), ends.get(partitionName(at)) ?? 0]];
    }),
  };
}

/** With `signal`, it waits for the user's quota until then. */
function readerOf({ admin }: Visitor, topic: string, signal?: AbortSignal): ScanOptions<RecordRow>["read"] {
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

function matcherOf({ registry }: Visitor, text: string): ScanOptions<RecordRow>["rowOf"] {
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
  async record(given, visitor) {
    const { name, partitions } = await visitor.topic(given.text("topic"));
    const at = { partition: given.whole("partition", { max: partitions.length - 1 }), offset: given.whole("offset") };
    const format = given.oneOf("format", ["auto", "text", "hex"], "auto");
    const [record] = (await readerOf(visitor, name)(at, 1)).records;
    if (record?.offset !== at.offset)
      throw new HttpError(
        404,
        `there is no record at offset ${at.offset}; retention or compaction may have removed it`,
      );
    const shown = async (part: "key" | "value") => {
      const decoded = format === "auto" ? await new Decoder(visitor.registry, part).decode(record) : undefined;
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
