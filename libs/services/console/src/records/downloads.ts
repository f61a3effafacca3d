import { randomUUID } from "node:crypto";
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { setImmediate as nextIteration } from "node:timers/promises";
import type { IncomingRecord } from "@moldau/client";
import { PROLONG_EVENT, type Range } from "@moldau/console-api";
import { envelopeOf } from "@moldau/inspect";
import { HttpError, validateInput } from "@moldau/services-kit";
import { Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import type { DecodedRecord } from "./formats";
import { readerOf, selectedRanges, selectionFields } from "./log-reader";
import { matcherOf } from "./matcher";
import { STRETCH_MS } from "./scan";

const DOWNLOADS_MAX = 4;
const TICKET_MS = 15_000;
const FETCH_BYTES = 1024 * 1024;

const downloadInput = Type.Object(selectionFields);

interface Download {
  topic: string;
  criteria: Parameters<typeof matcherOf>[1];
  ranges: Range[];
  /** Rejects once the user's session has ended. */
  session: () => Promise<UserContext>;
}

/**
 * Sends all matches of a search as JSON lines, at the pace of the browser, which writes them to disk. A browser cannot
 * send the session's header with such a request, so it first obtains a ticket that is valid once, for a few seconds.
 */
export class Downloads {
  private readonly waiting = new Map<string, Download>();
  private running = 0;

  /** Rejects whatever would fail at once, because a browser does not show why a download has failed. */
  async prepare(ctx: UserContext, input: unknown, session: Download["session"]): Promise<{ ticket: string }> {
    const selection = validateInput(downloadInput, input);
    const { topic } = selection;
    // The matcher is only created to validate the filter.
    matcherOf(ctx.registry, selection, lineOf);
    const { ranges, offline } = await selectedRanges(ctx, await ctx.topic(topic), selection);
    if (offline.length > 0)
      throw new HttpError(503, `the file would be incomplete, because partition ${offline[0]} has no leader`);
    // One small read checks the permission to read the topic.
    for (const [partition, , end] of ranges.slice(0, 1)) await readerOf(ctx, topic)({ partition, offset: end }, 1);
    if (this.running + this.waiting.size >= DOWNLOADS_MAX)
      throw new HttpError(429, `${DOWNLOADS_MAX} downloads are running in this process; try again when one has ended`);
    const ticket = randomUUID();
    this.waiting.set(ticket, { topic, criteria: selection, ranges, session });
    setTimeout(() => this.waiting.delete(ticket), TICKET_MS).unref();
    return { ticket };
  }

  /** A failure aborts the response, so that an incomplete file cannot be mistaken for a complete one. */
  async send(ticket: string, response: ServerResponse): Promise<void> {
    const download = this.waiting.get(ticket);
    if (download === undefined) throw new HttpError(404, "this download has expired; start it again in the console");
    this.waiting.delete(ticket);
    const ending = new AbortController();
    response.once("close", () => ending.abort());
    response.writeHead(200, {
      "content-type": "application/x-ndjson",
      "content-disposition": `attachment; filename="${download.topic}.jsonl"`,
      "x-accel-buffering": "no",
    });
    response.flushHeaders();
    this.running++;
    try {
      await writeLines(download, response, ending.signal);
      response.end();
    } catch (error) {
      if (!ending.signal.aborted) throw error;
    } finally {
      this.running--;
    }
  }
}

/** Writes the matches of one partition after another, so that only one fetch is in memory. */
async function writeLines(download: Download, response: ServerResponse, signal: AbortSignal): Promise<void> {
  for (const [partition, from, to] of download.ranges) {
    for (let offset = from; offset < to && !response.destroyed;) {
      const ctx = await download.session();
      const matcher = matcherOf(ctx.registry, download.criteria, lineOf);
      const { records, nextOffset } = await readerOf(ctx, download.topic, signal)({ partition, offset }, FETCH_BYTES);
      let lines = "";
      const flush = async (): Promise<void> => {
        if (lines !== "" && !response.write(lines)) await once(response, "drain", { signal });
        lines = "";
        response.emit(PROLONG_EVENT);
        await nextIteration(undefined, { signal });
      };
      let sinceMs = performance.now();
      for (const record of records) {
        if (record.offset >= to) break;
        const matching = matcher(record);
        if (matching !== undefined) lines += (await matching) ?? "";
        if (performance.now() - sinceMs < STRETCH_MS) continue;
        await flush();
        sinceMs = performance.now();
      }
      await flush();
      offset = nextOffset > offset ? nextOffset : to;
    }
  }
}

/** The format of `moldau consume --output json`. Data with a schema is added in decoded form, with all its digits. */
function lineOf(record: IncomingRecord, { key, value }: DecodedRecord): string {
  const added = Object.entries({ key, payload: value }).map(([name, decoded]) => {
    if (decoded === undefined) return "";
    return "text" in decoded
      ? `,"${name}_decoded":${decoded.text}`
      : `,"${name}_error":${JSON.stringify(decoded.problem)}`;
  });
  return `${JSON.stringify(envelopeOf(record)).slice(0, -1)}${added.join("")}}\n`;
}
