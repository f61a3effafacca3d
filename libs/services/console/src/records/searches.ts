import type { ServerResponse } from "node:http";
import { timerMs } from "@moldau/base";
import type { TopicDescription } from "@moldau/client";
import {
  type Failure,
  type Position,
  type Range,
  RECORD_ROWS_MAX,
  type RecordRow,
  type SearchProgress,
  type TailResponse,
} from "@moldau/console-api";
import { HttpError, validateInput } from "@moldau/services-kit";
import { integerLike, stringEnum, Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { httpErrorOf } from "../errors";
import { nonNegative } from "../input";
import { partitionOf, type Ranges, readerOf, selectedRanges, selectionFields, sizeOf } from "./log-reader";
import { matcherOf, rowOf } from "./matcher";
import { Scan } from "./scan";
import { readTail } from "./tail";

const SEARCHES_MAX = 4;
const PROGRESS_MS = 200;
/** The admin port closes responses after 30 s. The browser continues a longer search with another request. */
const RESPONSE_MS = 20_000;
/** A tail that needs longer than this for the new records skips the older ones among them. */
const TAIL_MS = 5_000;

const searchInput = Type.Object({
  ...selectionFields,
  order: stringEnum(["newest", "oldest"]),
  limit: integerLike({ minimum: 1, maximum: RECORD_ROWS_MAX }),
  rest: Type.Optional(Type.Array(Type.Tuple([nonNegative, nonNegative, nonNegative]))),
});

/** Runs searches and the requests of tails, a few at a time. Each stops when its connection closes. */
export class Searches {
  private running = 0;

  /** Responds with lines of `SearchProgress`. */
  stream(ctx: UserContext, input: unknown, response: ServerResponse): Promise<void> {
    return this.limited(response, RESPONSE_MS, async (signal) => {
      const { order, limit, rest, ...selection } = validateInput(searchInput, input);
      const matcher = matcherOf(ctx.registry, selection, rowOf);
      const description = await ctx.topic(selection.topic);
      const { ranges, offline } = rest
        ? remainingRanges(description, rest)
        : await selectedRanges(ctx, description, selection);
      const read = readerOf(ctx, selection.topic, signal);
      const scan = new Scan({ ranges, limit, newestFirst: order === "newest", read, rowOf: matcher, signal });
      const ends = rest ? undefined : ranges.map(([partition, , to]): Position => [partition, to]);
      await report(scan, response, { limit, offline, ends });
    });
  }

  tail(ctx: UserContext, input: unknown, response: ServerResponse): Promise<TailResponse> {
    return this.limited(response, TAIL_MS, (signal) => readTail(ctx, input, signal));
  }

  private async limited<T>(
    response: ServerResponse,
    durationMs: number,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    if (this.running >= SEARCHES_MAX)
      throw new HttpError(429, `${SEARCHES_MAX} searches are running in this process; try again when one has ended`);
    if (response.destroyed) throw new HttpError(400, "the connection was closed");
    this.running++;
    const ending = new AbortController();
    const late = setTimeout(() => ending.abort(), timerMs(durationMs));
    response.once("close", () => ending.abort());
    try {
      return await work(ending.signal);
    } finally {
      clearTimeout(late);
      this.running--;
    }
  }
}

async function report(
  scan: Scan<RecordRow>,
  response: ServerResponse,
  { limit, offline, ends }: Pick<SearchProgress, "offline" | "ends"> & { limit: number },
): Promise<void> {
  const write = (line: SearchProgress | Failure) => response.write(`${JSON.stringify(line)}\n`);
  const records: RecordRow[] = [];
  let left = sizeOf(scan.rest());
  const flush = () => {
    const rest = scan.rest();
    write({ records: records.splice(0), passed: left - sizeOf(rest), rest, offline, ends });
    left = sizeOf(rest);
    ends = undefined;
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

function remainingRanges(topic: TopicDescription, rest: readonly Range[]): Ranges {
  const ranges = rest.slice(0, topic.partitions.length);
  for (const [partition] of ranges) partitionOf(topic, partition);
  return { ranges, offline: [] };
}
