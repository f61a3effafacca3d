// The response to a consumer's read.
import type { ServerResponse } from "node:http";
import type { IncomingRecord } from "@moldau/client";
import { HttpError } from "@moldau/services-kit";
import { partitionName } from "@moldau/inspect";
import { Code } from "../api/errors";
import type { RequestContext } from "../api/operation";
import { type Instance, READ_WAIT_MS_MAX } from "../consumers/instance";
import { asBase64, isJson, type Part, Unreadable } from "../records/formats";
import { type Json, JsonBody } from "../records/json-body";
import { accepts, type Format, mediaTypeOf } from "./media-types";

/** A caller that reads nothing of its response for this long is considered disconnected. */
const STALL_MS = 30_000;
/** JSON repeats the names of fields, so it can be much larger than the records. */
const EXPANSION_MAX = 4;
/** About the size of what a record has besides its key and value. */
const ENVELOPE_BYTES = 128;
const NULL = Buffer.from("null");
const VALUE = Buffer.from(',"value":');
const PARTITION = Buffer.from(',"partition":');
const OFFSET = Buffer.from(',"offset":');
const TIMESTAMP = Buffer.from(',"timestamp":');
const NOT_JSON = new Unreadable("it is not JSON");

/** Converts a key or value that is not null. Only formats with a schema return promises. */
type Convert = (record: IncomingRecord, part: Part) => Json | Unreadable | Promise<Json | Unreadable>;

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
  const { body, count } = await bodyOf(records, format, ctx);
  response.setHeader("content-type", mediaTypeOf(format)).setHeader("cache-control", "no-store");
  if (await isSent(response, body)) delivered(count);
}

/** Whether the whole response was written to an open connection. */
function isSent(response: ServerResponse, body: Json): Promise<boolean> {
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

/** The JSON array of the first `count` records. */
async function bodyOf(records: readonly IncomingRecord[], format: Format, ctx: RequestContext) {
  if (records.length === 0) return { body: "[]", count: 0 };
  const convert = await converterOf(format, ctx);
  const body = new JsonBody(records.reduce((sum, { value }) => sum + (value?.length ?? 0) + ENVELOPE_BYTES, 0));
  /** For each topic, what ends the record before, and begins one of that topic. */
  const joints = new Map<string, Buffer>();
  let count = 0;
  try {
    for (const record of records) {
      let key = record.key === null ? NULL : convert(record, "key");
      if (key instanceof Promise) key = await key;
      let value = record.value === null ? NULL : convert(record, "value");
      if (value instanceof Promise) value = await value;
      if (value instanceof Unreadable) throw unreadableValue(record, format, value);
      // Many topics have plain keys beside values with a schema.
      if (key instanceof Unreadable) key = `${asBase64(record.key!)},"key_format":"binary"`;
      body.add(count++ === 0 ? `[${openingOf(record.topic)}` : joints.getOrInsertComputed(record.topic, jointOf));
      body.add(key);
      body.add(VALUE);
      body.add(value);
      body.add(PARTITION);
      body.addInteger(record.partition);
      body.add(OFFSET);
      body.addInteger(record.offset);
      body.add(TIMESTAMP);
      body.addInteger(record.timestampMs);
      if (body.length > EXPANSION_MAX * ctx.limits.readBytesMax) break;
    }
  } catch (error) {
    // The records before the unreadable one are delivered, and the next read reports the error.
    if (count === 0) throw error;
  }
  body.add("}]");
  return { body: body.written(), count };
}

const openingOf = (topic: string) => `{"topic":${JSON.stringify(topic)},"key":`;
const jointOf = (topic: string) => Buffer.from(`},${openingOf(topic)}`);

function converterOf(format: Format, ctx: RequestContext): Convert | Promise<Convert> {
  if (format === "binary") return (record, part) => asBase64(record[part]!);
  if (format === "json") return (record, part) => (isJson(record[part]!) ? record[part]! : NOT_JSON);
  return ctx.clients.schemas.reader(ctx);
}

function unreadableValue(record: IncomingRecord, format: Format, { reason }: Unreadable): HttpError {
  const where = `offset ${record.offset} of ${partitionName(record)}`;
  const remedy = `seek to offset ${record.offset + 1} to skip it, or read it as binary`;
  const message = `value deserialization error for format ${format} at ${where}: ${reason}; ${remedy}`;
  return new HttpError(Code.NOT_CONVERTIBLE, message);
}

function numberOf(query: URLSearchParams, name: string): number | undefined {
  const given = query.get(name) ?? "-1";
  if (!/^(?:-1|\d+)$/.test(given)) throw new HttpError(400, `${name} must be a whole number`);
  return given === "-1" ? undefined : Number(given);
}
