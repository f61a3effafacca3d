// The response to a consumer's read.
import type { ServerResponse } from "node:http";
import type { IncomingRecord } from "@moldau/client";
import { HttpError } from "@moldau/services-kit";
import { partitionName } from "@moldau/inspect";
import { Code } from "../api/errors";
import type { RequestContext } from "../api/operation";
import { type Instance, READ_WAIT_MS_MAX } from "../consumers/instance";
import { asBase64, asJson, type Part } from "../records/formats";
import { accepts, type Format, mediaTypeOf } from "./media-types";

/** A caller that reads nothing of its response for this long is considered disconnected. */
const STALL_MS = 30_000;
/** JSON repeats the names of fields, so it can be much larger than the records. */
const EXPANSION_MAX = 4;

/** Responds with an instance's next records. They count as delivered only once the whole response has been written. */
export async function sendRecords(instance: Instance, ctx: RequestContext): Promise<void> {
  const { request, response, query, limits, clients } = ctx;
  const { format, waitMs = limits.readWaitMs } = instance.settings;
  if (request.method === "HEAD") throw new HttpError(405, "HEAD would skip records", { allow: "GET" });
  if (!accepts(request.headers.accept, format)) {
    throw new HttpError(Code.OTHER_FORMAT, `this instance has the format ${format}; accept ${mediaTypeOf(format)}`);
  }
  const { records, delivered } = await instance.read({
    waitMs: Math.min(numberOf(query, "timeout") ?? waitMs, READ_WAIT_MS_MAX),
    bytesMax: Math.min(numberOf(query, "max_bytes") || Infinity, limits.readBytesMax),
    isAbandoned: () => request.socket.destroyed,
    admin: clients.admin,
  });
  // The read may have waited for minutes.
  await ctx.caller.confirm();
  const texts: string[] = [];
  let length = 0;
  try {
    for (const record of records) {
      texts.push(await recordJson(record, format, ctx));
      length += texts.at(-1)!.length;
      if (length > EXPANSION_MAX * limits.readBytesMax) break;
    }
  } catch (error) {
    // The records before the unreadable one are delivered, and the next read reports the error.
    if (texts.length === 0) throw error;
  }
  response.setHeader("content-type", mediaTypeOf(format)).setHeader("cache-control", "no-store");
  if (await isSent(response, `[${texts.join(",")}]`)) delivered(texts.length);
}

/** Whether the whole response was written to an open connection. */
function isSent(response: ServerResponse, body: string): Promise<boolean> {
  const { socket } = response.req;
  if (!socket.writable) return Promise.resolve(false);
  return new Promise((resolve) => {
    const onClose = (): void => resolve(false);
    socket.once("close", onClose);
    response.setTimeout(STALL_MS).end(body, () => {
      socket.off("close", onClose);
      resolve(!socket.destroyed && socket.errored === null);
    });
  });
}

async function recordJson(record: IncomingRecord, format: Format, ctx: RequestContext): Promise<string> {
  const decoded = async (part: Part): Promise<string> => {
    const bytes = record[part];
    if (bytes === null) return "null";
    if (format === "binary") return asBase64(bytes);
    return format === "json" ? asJson(bytes) : ctx.clients.schemas.read(record, part, ctx);
  };
  const { topic, partition, offset, timestampMs } = record;
  const key = await decoded("key").catch((error: unknown) => {
    if (!isUnreadable(error)) throw error;
    // Many topics have plain keys beside values with a schema.
    return `${asBase64(record.key!)},"key_format":"binary"`;
  });
  const value = await decoded("value").catch((error: unknown) => {
    if (!isUnreadable(error)) throw error;
    const where = `offset ${offset} of ${partitionName(record)}`;
    const remedy = `seek to offset ${offset + 1} to skip it, or read it as binary`;
    const message = `value deserialization error for format ${format} at ${where}: ${error.message}; ${remedy}`;
    throw new HttpError(error.code, message);
  });
  const place = `"partition":${partition},"offset":${offset},"timestamp":${timestampMs}`;
  return `{"topic":${JSON.stringify(topic)},"key":${key},"value":${value},${place}}`;
}

function isUnreadable(error: unknown): error is HttpError {
  return error instanceof HttpError && error.code === Code.NOT_CONVERTIBLE;
}

function numberOf(query: URLSearchParams, name: string): number | undefined {
  const given = query.get(name) ?? "-1";
  if (!/^(?:-1|\d+)$/.test(given)) throw new HttpError(400, `${name} must be a whole number`);
  return given === "-1" ? undefined : Number(given);
}
